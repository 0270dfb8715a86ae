internal import Gossip

// Checks invariant R6 for gossip and views: what must be true once there have been no faults for a
// while.
extension World {
    /// Describes the first disagreement between nodes; nil if all agree.
    package var disagreement: String? { disagreementBesideWeights ?? unfinishedRamp }

    /// Describes a server whose weight is still on its way (`WeightRamp`); nil if there is none.
    private var unfinishedRamp: String? {
        for server in viewCheck.latest?.servers ?? [] {
            guard let node = indexOf[server.id].map({ nodes[$0] }),
                server.weight != View.Server.clamped(node.swim.own.metadata.capacity)
            else { continue }
            return "\(node.name) still has the weight \(server.weight)"
        }
        return nil
    }

    var disagreementBesideWeights: String? {
        let live = nodes.filter { $0.isUp && $0.lifecycle == .staying }
        for node in live {
            if let text = disagreement(of: node, about: live) { return text }
        }
        return viewDisagreement(of: live)
    }

    private func disagreement(
        of node: SimulatedNode, about live: [SimulatedNode]
    ) -> String? {
        if node.isolated { return "\(node.name) considers itself isolated" }
        for entry in node.swim.table.entries.dropFirst() {
            guard let index = indexOf[entry.member.id] else {
                return "a member table contains an unknown node"
            }
            let subject = nodes[index]
            let isLive = subject.isUp && subject.lifecycle == .staying
            if isLive, entry.member != subject.swim.own {
                return "\(node.name) has \(subject.name) \(entry.member.status)"
            }
            if !isLive, entry.member.status.isPresent {
                return "\(node.name) has \(subject.name) \(entry.member.status), and it is gone"
            }
        }
        let known = node.swim.table.presentCount
        return known == live.count
            ? nil : "\(node.name) knows \(known) of \(live.count) members"
    }

    private func viewDisagreement(of members: [SimulatedNode]) -> String? {
        guard let latest = viewCheck.latest else { return "there is no view" }
        for node in members {
            guard let view = node.views.installed else { return "\(node.name) has no view" }
            if view != latest {
                return "\(node.name) is at view \(view.number) of \(latest.number)"
            }
            if !node.views.seesMajority { return "\(node.name) sees no majority" }
        }
        // The scalers are paused during this check. `ScalingOracle` then requires that they end these servers.
        let live = members.filter { latest.store?.cordoned.contains($0.id) != true }
        let servers = live.filter { $0.modes.contains(.server) }.sorted { $0.id < $1.id }
        guard latest.servers.map(\.id) == servers.map(\.id) else {
            let broken = members.flatMap { node in
                node.swim.own.metadata.brokenLinks.map { link in
                    "; \(node.name) reports its link to n\(indexOf[link.server] ?? -1)"
                }
            }
            return "view \(latest.number) has \(latest.servers.count) of \(servers.count) servers"
                + broken.joined()
        }
        for (server, node) in zip(latest.servers, servers) {
            if server.instance != node.swim.own.incarnation.instance {
                return "the view has another instance of \(node.name)"
            }
            if server.state != .serving { return "\(node.name) is \(server.state)" }
        }
        let ids = live.map { VoterID(node: $0.id, disk: $0.disk.id) }
        let voters = live.filter { latest.voters.contains(VoterID(node: $0.id, disk: $0.disk.id)) }
        let lasting = live.filter { $0.lifetime == live.map(\.lifetime).min() }
        guard voters.count == latest.voters.members.count else {
            // A missing voter stays if no node lasts as long, or if the spread needs its machine or zone.
            let missing = latest.voters.members.filter { !ids.contains($0) }
                .compactMap { indexOf[$0.node].map { nodes[$0] } }
            let spare = live.filter { !latest.voters.contains($0.id) }
            let isSpread = nodes.contains { !$0.zone.isEmpty || !machineOfNode($0.index).isEmpty }
            let isReplaceable = missing.contains { voter in
                voter.isAlive && voter.lifecycle == .staying && !latest.cordons(voter.id)
                    || !isSpread && spare.contains { $0.lifetime <= voter.lifetime }
            }
            return isReplaceable ? "a voter of view \(latest.number) is gone" : nil
        }
        let votes = Dictionary(grouping: voters) { machineOfNode($0.index) }.mapValues(\.count)
        if mustSurviveMachineLoss, let most = votes.values.max(), 2 * most >= voters.count {
            return "one machine has \(most) of \(voters.count) votes"
        }
        // Five voters can't be spread over every layout of machines, or of zones in a run without machines.
        let groups = votes[""] == nil ? votes.count : Set(voters.map(\.zone)).count
        if voters.count == 3, groups == 3 { return nil }
        let wanted = Voters.count(among: lasting.count, others: live.count - lasting.count)
        return voters.count == wanted ? nil : "\(voters.count) vote, of \(live.count)"
    }
}
