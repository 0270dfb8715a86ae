internal import Core

/// Chooses the disks of a new or recovered store.
enum FoundingReplicas {
    /// A store on up to three of these present members. It has no replica if none has a disk.
    ///
    /// - Parameter isPreferred: whether a disk is likely to have data. This outranks the spread.
    static func store(
        among members: [Member], preferring isPreferred: (NodeID) -> Bool = { _ in true }
    )
        -> StoreView
    {
        var candidates = members.filter {
            $0.metadata.hasStoreDisk && $0.metadata.mayEnterView && !$0.isLaunched
        }
        var chosen: [Member] = []
        func rank(_ member: Member) -> (Int, Int, Int, Int, Int, NodeID) {
            (
                isPreferred(member.id) ? 0 : 1, count(chosen, sharing: .machine, with: member),
                count(chosen, sharing: .region, with: member),
                count(chosen, sharing: .zone, with: member),
                member.metadata.deliversResults ? 0 : 1, member.id
            )
        }
        while chosen.count < StoreView.replicasMax,
            let best = candidates.min(by: { rank($0) < rank($1) })
        {
            chosen.append(best)
            candidates.removeAll { $0.id == best.id }
        }
        if let index = chosen.firstIndex(where: \.metadata.deliversResults) {
            chosen.swapAt(0, index)
        }
        return StoreView(
            replicas: chosen.map {
                .init(node: $0.id, instance: $0.incarnation.instance, state: .founding)
            },
            minimum: FailureDomain.machine.count(among: chosen) == StoreView.replicasMax
                ? StoreView.minimumMax : 1)
    }

    private static func count(
        _ chosen: [Member], sharing domain: FailureDomain, with member: Member
    )
        -> Int
    {
        guard let name = domain.name(of: member.metadata) else { return 0 }
        return chosen.count { domain.name(of: $0.metadata) == name }
    }
}
