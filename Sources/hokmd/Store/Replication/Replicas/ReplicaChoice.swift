internal import Core
internal import Gossip

/// Decides which disks a primary wants as replicas, and which list comes next on the way there.
struct ReplicaChoice {
    private let list: StoreView
    private let roster: StoreRoster
    /// The best usable disks that stay, in different regions, zones and machines where possible.
    private(set) var desired: [NodeID] = []
    /// The number of machines that a commit needs.
    let minimum: Int

    /// - Parameter isUsable: false for a disk that is out of reach, or has failed lately.
    init(_ list: StoreView, in view: View, _ roster: StoreRoster, isUsable: (NodeID) -> Bool) {
        self.list = list
        self.roster = roster
        let listed = list.replicas.map(\.node)
        let disks = listed + roster.disks(in: view).filter { !listed.contains($0) }
        let staying = disks.filter { !roster.isLeaving($0) }
        if roster.machineCount(of: staying.filter(roster.isPresent)) >= 3 {
            minimum = 2
        } else if listed.count < list.minimum, roster.machineCount(of: disks) < 3 {
            // The other disks were never listed, and gossip has forgotten them. No operator could name them.
            minimum = 1
        } else {
            // Only a decision lowers the number. A machine that has failed still counts.
            minimum = staying != disks && roster.machineCount(of: staying) < 3 ? 1 : list.minimum
        }
        var candidates = staying.filter { roster.isPresent($0) && isUsable($0) }
        while desired.count < StoreView.replicasMax,
            let best = candidates.min(by: { cost(of: $0).lexicographicallyPrecedes(cost(of: $1)) })
        {
            desired.append(best)
            candidates.removeAll { $0 == best }
        }
    }

    /// Of equal candidates the earlier one wins, so that a listed disk stays.
    private func cost(of id: NodeID) -> [Int] {
        let node = roster.nodes[id]
        let shared = [2, 0, 1].map { level in
            desired.count { roster.nodes[$0]?.domains[level] == node?.domains[level] }
        }
        return shared + [node?.hasWebhook == true ? 0 : 1]
    }

    /// The next list; nil if the present one is right, or no better one is safe.
    ///
    /// - Parameters:
    ///   - synced: the instances of the nodes that have synced the primary's latest batch.
    ///   - blocking: the replicas for which commits should not wait any longer.
    ///   - isAvoided: whether a disk has failed lately. Two slow disks would take turns as the primary.
    func next(synced: [NodeID: UInt64], blocking: Set<NodeID>, isAvoided: (NodeID) -> Bool)
        -> StoreView?
    {
        var next = list
        next.minimum = minimum
        for (index, replica) in list.replicas.enumerated() where replica.state != .current {
            next.replicas[index].state = synced[replica.node] == nil ? .restarted : .current
        }
        for node in desired where next.replica(node) == nil {
            guard let instance = synced[node] else { continue }
            next.replicas.append(.init(node: node, instance: instance, state: .current))
        }
        let able = next.replicas.map(\.node).filter { desired.contains($0) && synced[$0] != nil }
        let own = list.replicas[0].node
        let leaders = able.filter { $0 == own || !isAvoided($0) || roster.isLeaving(own) }
        next.promote(leaders.first { roster.nodes[$0]?.hasWebhook == true } ?? leaders.first ?? own)
        // A replica that still works stays until all others have their places.
        let isComplete = !desired.isEmpty && able.count == desired.count
        // Only the next primary removes this one. That shows that it has not died since its last batch.
        let backups = next.replicas.dropFirst().map(\.node).reversed().filter {
            $0 != own || blocking.contains(own) || next.replicas.count > StoreView.replicasMax
        }
        for node in backups.filter(blocking.contains) + backups.filter({ !desired.contains($0) })
        where blocking.contains(node) || isComplete || next.replicas.count > StoreView.replicasMax {
            let rest = next.replicas.filter { $0.node != node }
            let working = rest.map(\.node).filter { synced[$0] != nil }
            // The disks of other machines may have failed before they had caught up.
            let machines = min(minimum, roster.machineCount(of: next.replicas.map(\.node)))
            if working.count >= minimum, roster.machineCount(of: working) >= machines {
                next.replicas = rest
            }
        }
        guard next != list, next.replicas.count <= StoreView.replicasMax, !synced.isEmpty else {
            return nil
        }
        precondition(
            next.replicas.allSatisfy { list.replica($0.node) != nil || synced[$0.node] != nil },
            "a disk is listed only when it has the latest batch")
        precondition(
            next.replicas.count >= min(list.replicas.count, minimum),
            "a removal leaves the disks that a commit needs")
        return next
    }
}

extension StoreView {
    func replica(_ node: NodeID) -> Replica? { replicas.first { $0.node == node } }

    mutating func promote(_ node: NodeID) {
        replicas = replicas.filter { $0.node == node } + replicas.filter { $0.node != node }
    }
}
