import Admin
import Gossip

/// Finds the problems of a cluster, as one of its nodes sees it.
struct ClusterCauses {
    let snapshot: ClusterSnapshot
    let load: ClusterLoad
    let scaler: ScalerPresence
    /// How many nodes found the cluster together; 0 if this node only joins one.
    let founders: Int

    var all: [AlarmTracker.Cause] {
        membership + disks + rooms
    }

    private var membership: [AlarmTracker.Cause] {
        var causes: [AlarmTracker.Cause] = []
        if snapshot.isIsolated {
            causes.append(.init(.isolated, "No other node answers this one: check its network."))
        }
        if let reason = snapshot.refusal {
            causes.append(
                .init(
                    snapshot.nameTakenBy == nil ? .refused : .nameTaken,
                    "This node is not in the cluster: \(reason)."))
        } else if let reason = snapshot.noClusterReason(founders: founders) {
            causes.append(.init(.noCluster, "There is no cluster yet: \(reason)."))
        } else if !snapshot.seesMajority {
            causes.append(.init(.noQuorum, missingVoters))
        }
        if snapshot.view != nil, !snapshot.hasServers, snapshot.refusal == nil {
            let remedy =
                snapshot.seesMajority
                ? "start one" : "bring back those that are gone"
            causes.append(.init(.noServers, "No server takes players: \(remedy)."))
        }
        if let lack = scaler.lack { causes.append(.init(.noScaler, lack)) }
        if let failures { causes.append(.init(.nodeFailed, failures)) }
        return causes
    }

    private var missingVoters: String {
        let voters = snapshot.view?.voters.members.map(\.node) ?? []
        let missing = voters.filter { !(snapshot[$0]?.status.isPresent ?? false) }
        let names = missing.map { snapshot[$0]?.name ?? "\($0)" }.sorted().joined(separator: ", ")
        return "Too few voters are reachable"
            + (missing.isEmpty
                ? "" : " (\(missing.count) of \(voters.count) are missing: \(names))")
            + ", so no server is added or replaced."
    }

    /// The alarm about failed nodes. It excludes nodes that left in order, and failed ones that an
    /// operator has removed with `hokmd forget`.
    private var failures: String? {
        let failed = snapshot.members.filter { $0.status == .failed }
        let started = failed.filter { !$0.isLaunched }.map(\.name)
        let launched = failed.filter(\.isLaunched).map(\.name)
        var sentences: [String] = []
        if !started.isEmpty {
            let forgetting = started.count == 1 ? started[0] : "NODE"
            sentences.append(
                "\(Quantities.counted(started.count, "node")) failed: "
                    + "\(started.joined(separator: ", ")). Restart each one, or remove it with "
                    + "`hokmd forget \(forgetting)`.")
        }
        if !launched.isEmpty {
            sentences.append(
                "\(Quantities.counted(launched.count, "server")) that the scaler launched failed: "
                    + "\(launched.joined(separator: ", ")). The scaler launches others, and "
                    + "forgets the failed ones after an hour.")
        }
        return sentences.isEmpty ? nil : sentences.joined(separator: " ")
    }

    private var disks: [AlarmTracker.Cause] {
        var causes: [AlarmTracker.Cause] = []
        // Excludes servers that a scaler launched: they vote only when they are needed.
        let withoutDisk = snapshot.present.filter { $0.metadata.disk == 0 && !$0.isLaunched }.map(
            \.name)
        if !withoutDisk.isEmpty {
            causes.append(
                .init(
                    .votingDisabled,
                    "\(withoutDisk.joined(separator: ", ")) cannot write to its state-dir and no longer votes: "
                        + "repair the disk and start the node again."))
        }
        let apart = snapshot.present.filter(snapshot.isOfOtherCluster).map(\.name)
        if !apart.isEmpty {
            causes.append(
                .init(
                    .foundedApart,
                    "\(apart.joined(separator: ", ")) belongs to a cluster that was founded separately: "
                        + "to move it to this one, start it with an empty state-dir and join."))
        }
        return causes
    }

    private var rooms: [AlarmTracker.Cause] {
        var causes: [AlarmTracker.Cause] = []
        if load.unreplicatedRooms > 0 {
            causes.append(
                .init(
                    .roomsUnreplicated,
                    "\(Quantities.counted(load.unreplicatedRooms, "room")) without a copy on another "
                        + "server: they end if theirs fails. Start another server."))
        }
        if load.pausedRooms > 0 {
            causes.append(
                .init(
                    .roomsPaused,
                    "\(Quantities.counted(load.pausedRooms, "room")) cannot continue: the server with "
                        + "their copy is out of reach."))
        }
        return causes
    }
}
