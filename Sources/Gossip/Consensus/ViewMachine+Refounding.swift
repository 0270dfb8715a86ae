internal import Core

/// The recovery of a cluster whose voters can't form a quorum any more because they were launched
/// by a scaler and have ended.
///
/// This applies to a cluster that consisted of this node and such servers only. Versions up to
/// 0.1.0 let launched servers vote like any other node.
extension ViewMachine {
    /// Founds the cluster again if it can't ever choose a view without the ended servers, and no
    /// other member is present.
    ///
    /// The new view gets a lineage of its own. If another node still has a later view of the old
    /// cluster, the two clusters stay separate, and no room runs in both.
    mutating func refound(
        without ended: Set<NodeID>, now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        guard let view, !isVotingDisabled, configuration.founders == 1,
            evidence.presentIDs == [configuration.id], !view.voters.isQuorum({ $0 == me }),
            view.voters.members.allSatisfy({ $0 == me || ended.contains($0.node) })
        else { return }
        let servers = ViewPlan(evidence: evidence, now: now).next(after: view)?.servers
        effects.append(.refounded(after: view.number))
        follow(
            View(
                number: view.number + 1,
                lineage: .random(in: GossipLimits.lineageMin...(.max), using: &generator),
                servers: servers ?? view.servers, voters: Voters([me])),
            now: now)
    }
}
