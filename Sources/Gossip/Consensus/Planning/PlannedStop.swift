internal import Core

/// Keeps a quorum on disks while nodes stop in order, so that the cluster continues when they start
/// again (docs/decisions/voters.md).
///
/// No node can tell whether the others will stop a moment later. So the rule holds for each step: if
/// the voters with a state directory are a quorum, they are one in the next view too.
struct PlannedStop {
    let evidence: Evidence

    /// Whether the node will be the same voter after a restart.
    func isDurable(_ voter: VoterID) -> Bool {
        // The time is `origin` if the node has another disk by now, or was declared gone.
        !voter.isVolatile && !evidence.isLaunched(voter.node) && evidence.gone(voter) != .origin
    }

    /// Whether the node is draining, or has left after that.
    func isStopping(_ voter: VoterID) -> Bool {
        evidence.member(voter.node)?.metadata.state == .draining
    }

    /// Whether this is a durable node, and no other one stays.
    func isLastDurable(_ voter: VoterID, of present: [Member]) -> Bool {
        isDurable(voter)
            && !present.contains { member in
                let other = VoterID(node: member.id, disk: member.metadata.disk)
                return other.disk != 0 && isDurable(other) && !isStopping(other)
            }
    }

    /// The stopping nodes that must have the votes, because none of the candidates can carry the
    /// cluster. Nil if one can, or if no stopping node has a state directory.
    func keepers(after view: View, of present: [Member], candidates: [VoterID]) -> [VoterID]? {
        guard !candidates.contains(where: carriesCluster) else { return nil }
        let durable = view.voters.members.filter(isDurable)
        if durable.contains(where: isStopping) { return durable }
        return present.lazy.filter { $0.metadata.disk != 0 && evidence.mayTakePart($0, in: view) }
            .map { VoterID(node: $0.id, disk: $0.metadata.disk) }
            .first { isDurable($0) && isStopping($0) }.map { [$0] }
    }

    /// A node without a state directory counts only if it has a player port: it may still have
    /// players, whose games need failovers.
    private func carriesCluster(_ voter: VoterID) -> Bool {
        if isDurable(voter) { return true }
        guard let member = evidence.member(voter.node), !member.isLaunched else { return false }
        return member.metadata.facesPlayers
    }

    /// Whether a node should not get the casting vote on the way to `target`.
    func avoids(_ id: NodeID, of voters: Voters, towards target: [VoterID]) -> Bool {
        evidence.isLaunched(id)
            || target.contains(where: isDurable)
                && voters.members.contains { $0.node == id && $0.isVolatile }
    }

    /// A step towards `target` on a path where the durable voters are always a quorum. Nil if the
    /// usual step is as good, or if there is no such path.
    ///
    /// A failed voter is removed by the usual steps, since they survive a second failure that no
    /// node has noticed yet.
    func step(
        from voters: Voters, towards target: [VoterID], adding added: VoterID?,
        isGone: (VoterID) -> Bool
    ) -> Voters? {
        let removed = voters.members.filter { !target.contains($0) }
        guard !removed.isEmpty, !voters.members.allSatisfy(isDurable), voters.isQuorum(isDurable),
            Voters(target).isQuorum(isDurable),
            !removed.contains(where: {
                isDurable($0) && evidence.member($0.node)?.status == .failed
            })
        else { return nil }
        let running = removed.filter { !isGone($0) }
        let order =
            removed.filter(isGone) + running.filter { !isDurable($0) } + running.filter(isDurable)
        for voter in order {
            let next = voters.step(
                adding: added, removing: voter,
                avoiding: { id in !target.contains { $0.node == id && isDurable($0) } },
                over: { option in
                    option.members.count <= GossipLimits.votersMax && option.isQuorum(isDurable)
                        && option.isQuorum { evidence.isPresent($0.node) }
                })
            if let next { return next }
        }
        return nil
    }
}
