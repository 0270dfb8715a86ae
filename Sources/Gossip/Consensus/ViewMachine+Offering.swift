internal import Core

/// Whether this node offers its vote. It does so by putting its disk id into its metadata.
///
/// A server that a scaler launched decides this itself instead of leaving it to the voters. So all
/// nodes see the same candidates, even if they run different versions.
extension ViewMachine {
    /// The disk id that the node's metadata must contain; 0 while the node does not offer its vote.
    public var offeredDisk: UInt64 { isOffering && !isVotingDisabled ? disk : 0 }

    mutating func updateOffer(by plan: ViewPlan) {
        guard configuration.isLaunched, let view else { return }
        let isWanted = plan.wantsLaunchedVoter(configuration.id, in: view)
        guard isWanted != isOffering else { return }
        isOffering = isWanted
        effects.append(.offer(disk: offeredDisk))
    }
}

extension ViewPlan {
    /// Whether a launched server should offer its vote. It should if the nodes that no scaler
    /// launched are too few to survive the loss of one, but are still a majority of the voters
    /// without this server.
    func wantsLaunchedVoter(_ id: NodeID, in view: View) -> Bool {
        let isVoter = view.voters.contains(id)
        let candidates = evidence.present.filter { member in
            member.metadata.state != .draining && isOurs(member, view)
        }
        let others = candidates.count { !$0.isLaunched && $0.metadata.disk != 0 }
        guard others > 0 else { return isVoter }
        let launched = candidates.filter(\.isLaunched).map(\.id)
        let size = Voters.count(among: others, launched: launched.count)
        // Current voters come first, then the lowest ids.
        let ranked =
            launched.filter { view.voters.contains($0) }
            + launched.filter { !view.voters.contains($0) }
        if ranked.prefix(max(0, size - others)).contains(id) { return true }
        // While another voter is missing, this server may be needed to replace it.
        return isVoter && view.voters.members.contains { !evidence.isPresent($0.node) }
    }
}
