internal import Core

/// Keeps a quorum on disks while nodes stop or fail, so that the cluster continues when they start
/// again (docs/decisions/membership.md#planned-stops).
///
/// No node can tell whether the others will stop or lose power a moment later. So the rule holds for
/// each step: if the voters with a state directory are a quorum, they are one in the next view too.
struct PlannedStop {
    let evidence: Evidence

    /// Whether the node will be the same voter after a restart.
    func isDurable(_ voter: VoterID) -> Bool {
        // The time is `origin` if the node has another disk by now, or was declared gone.
        !voter.isVolatile && !evidence.isLaunched(voter.node) && evidence.gone(voter) != .origin
    }

    /// Whether the voter is durable, or will be again once its failed disk is repaired.
    private func mayReturn(_ voter: VoterID) -> Bool {
        isDurable(voter)
            || !voter.isVolatile && !evidence.isLaunched(voter.node)
                && evidence.member(voter.node)?.metadata.disk == 0
    }

    /// Whether the voter takes part in the next decision. A launched server that has withdrawn its
    /// offer votes until it is removed.
    func canVote(_ voter: VoterID) -> Bool {
        guard evidence.isPresent(voter.node), let disk = evidence.member(voter.node)?.metadata.disk
        else { return false }
        return disk == voter.disk || disk == 0 && evidence.isLaunched(voter.node)
    }

    /// Whether the node is draining, or has left. A node without a vote leaves at once, so its record may
    /// never show the drain.
    func isStopping(_ voter: VoterID) -> Bool {
        guard let member = evidence.member(voter.node) else { return false }
        return member.metadata.state == .draining || member.status == .left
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
    func lastVoters(after view: View, of present: [Member], candidates: [VoterID]) -> [VoterID]? {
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
        evidence.isLaunched(id) || evidence.isDiskLate(id)
            || target.contains(where: isDurable)
                && voters.members.contains { $0.node == id && $0.isVolatile }
    }

    /// A step towards `target` on a path where the durable voters are always a quorum. Nil if the
    /// usual step is as good, or if there is no such path.
    ///
    /// With durable a, b, c and launched x, y, the usual step after a failure of c is {a, b, x, y}.
    /// A power cut would end that view's quorum for good. This path first gives a the casting vote,
    /// and a keeps it until c is back among the voters. If c has lost its disk, the durable voters are no
    /// quorum at present, and the first step makes them one.
    func step(
        from voters: Voters, towards target: [VoterID], adding added: VoterID?,
        isGone: (VoterID) -> Bool
    ) -> Voters? {
        let removed = voters.members.filter { !target.contains($0) }
        guard !removed.isEmpty || added != nil, !voters.members.allSatisfy(mayReturn),
            Voters(target).isQuorum(isDurable)
        else { return nil }
        let byDisk = removed.filter { !mayReturn($0) } + removed.filter(mayReturn)
        let gone = byDisk.filter(isGone)
        let order =
            gone.filter { !canVote($0) } + gone.filter(canVote) + byDisk.filter { !isGone($0) }
        for voter in order.isEmpty ? [nil] : order.map(Optional.some) {
            let next = voters.step(
                adding: added, removing: voter,
                avoiding: { id in
                    evidence.isDiskLate(id) || !target.contains { $0.node == id && isDurable($0) }
                },
                over: { option in
                    option.members.count <= GossipLimits.votersMax && option.isQuorum(mayReturn)
                        && option.isQuorum(canVote)
                })
            if let next { return next }
        }
        return nil
    }
}
