internal import Core
internal import Gossip
internal import Text

/// Finds the alarms about failed nodes. They exclude nodes that an operator has removed, and stopped
/// ones that have no vote.
struct FailedNodes {
    let snapshot: ClusterSnapshot
    /// Failed servers whose places the scaler has filled.
    let replaced: Set<NodeID>
    /// Whether the scaler is switched off, or in a dry run.
    var isScalerPaused = false

    var causes: [AlarmCause] {
        let failed = snapshot.members.filter(snapshot.hasFailed)
        return [
            missing(failed.filter { !replaced.contains($0.id) }),
            notice(failed.filter { replaced.contains($0.id) }.map(\.name)),
        ].compactMap { $0 }
    }

    /// After a restart of all nodes, gossip does not know a voter that has not returned.
    private var stoppedVoters: [String] {
        let voters = snapshot.view?.voters.members.map(\.node) ?? []
        return voters.filter { snapshot[$0].map { $0.status == .left } ?? true }
            .map(snapshot.name).filter { !LaunchedNode.isName($0) }.sorted()
    }

    private func missing(_ failed: [ClusterMember]) -> AlarmCause? {
        let stopped = stoppedVoters
        guard !failed.isEmpty || !stopped.isEmpty else { return nil }
        let zone = failed.first?.zone ?? ""
        let started = failed.filter { !$0.isLaunched }.map(\.name)
        let launched = failed.filter(\.isLaunched).map(\.name)
        var facts: [String] = []
        var advice: [String] = []
        if failed.count > 1, !zone.isEmpty, failed.allSatisfy({ $0.zone == zone }),
            !snapshot.present.contains(where: { $0.zone == zone })
        {
            advice.append("No node of zone \(zone) answers: check its network first.")
        }
        if !started.isEmpty {
            facts.append(
                "\(Quantities.counted(started.count, "node")) failed: "
                    + "\(started.joined(separator: ", ")).")
        }
        if !stopped.isEmpty {
            facts.append(
                "\(Quantities.counted(stopped.count, "voter")) stopped: \(stopped.joined(separator: ", "))."
            )
        }
        let absent = started + stopped
        if !absent.isEmpty {
            let (each, name) = absent.count == 1 ? ("it", absent[0]) : ("each one", "NODE")
            advice.append("Restart \(each), or remove it with `hokmd forget \(name)`.")
        }
        if !launched.isEmpty {
            facts.append(
                "\(Quantities.counted(launched.count, "node")) that the scaler launched failed: "
                    + "\(launched.joined(separator: ", ")).")
            advice.append(
                isScalerPaused
                    ? "The scaler does not act, so it neither replaces nor deletes them unless you give them back."
                    : "The scaler replaces the nodes that it launched.")
        }
        return .advising(
            .nodeFailed, facts.joined(separator: " "), todo: advice.joined(separator: " "),
            about: absent + launched)
    }

    private func notice(_ names: [String]) -> AlarmCause? {
        guard !names.isEmpty else { return nil }
        return .advising(
            .serverReplaced,
            "\(names.joined(separator: ", ")) failed. The scaler deletes it, and runs as many nodes as needed.",
            about: names)
    }
}
