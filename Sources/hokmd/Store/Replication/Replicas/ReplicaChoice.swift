internal import ClusterModel
internal import Core

/// Decides which disks a primary wants as replicas, and which list of replicas it requests next to get there.
struct ReplicaChoice {
    private let list: StoreView
    private let roster: StoreRoster
    /// The best usable disks that stay, in different regions, zones and machines where possible.
    private(set) var desired: [NodeID] = []
    /// The number of machines that a commit needs, unless the next list raises it.
    private let minimum: Int
    /// The disks that the voters would replace as the primary.
    private let excluded: Set<NodeID>

    /// - Parameter isUsable: false for a disk that is out of reach, or has failed lately.
    init(_ list: StoreView, in view: View, _ roster: StoreRoster, isUsable: (NodeID) -> Bool) {
        self.list = list
        self.roster = roster
        let listed = list.replicas.map(\.node)
        let disks = listed + roster.disks(in: view).filter { !listed.contains($0) }
        excluded = Set(disks.filter { roster.isExcluded($0, from: view) })
        let staying = disks.filter { !roster.isLeaving($0) }
        // Only an operator lowers the number. The voters may have dropped founders, though.
        minimum = roster.hasShrunk(in: view) ? 1 : min(list.minimum, listed.count)
        var candidates = staying.filter { roster.isPresent($0) && isUsable($0) }
        while desired.count < StoreView.replicasMax,
            let best = candidates.min(by: { cost(of: $0).lexicographicallyPrecedes(cost(of: $1)) })
        {
            desired.append(best)
            candidates.removeAll { $0 == best }
        }
    }

    /// Compares candidates: first by how many desired disks share their machine, then their region, then their
    /// zone, and last by whether they can send webhooks. Of equal ones the earlier wins, so that a listed disk stays.
    private func cost(of id: NodeID) -> [Int] {
        let node = roster.nodes[id]
        let shared = [StoreRoster.Domain.machine, .region, .zone].map { domain in
            desired.count { roster.nodes[$0]?.name(of: domain) == node?.name(of: domain) }
        }
        return shared + [node?.hasWebhook == true ? 0 : 1]
    }

    /// The next list on the way to `desired`; nil if the present one is right, or no better one is safe.
    ///
    /// Every listed disk must sync every commit. So a disk is added only when it has caught up, and removed only
    /// if enough others remain that have all commits. One list may do both.
    ///
    /// For example, the list is `[a, b, c]`, the primary `a` drains, and `d` is desired in its place:
    ///
    /// 1. While `d` catches up, the list stays as it is, or only `b` becomes the primary.
    /// 2. When `d` has synced the latest batch, the list becomes `[b, c, d]`.
    ///
    /// - Parameters:
    ///   - synced: the instances of the nodes that have synced the primary's latest batch.
    ///   - blocking: the replicas for which commits should not wait any longer.
    ///   - isAvoided: whether a disk has failed lately. Two slow disks would take turns as the primary.
    func next(synced: [NodeID: UInt64], blocking: Set<NodeID>, isAvoided: (NodeID) -> Bool)
        -> StoreView?
    {
        guard !synced.isEmpty else { return nil }
        var next = list
        next.minimum = minimum
        updateStates(in: &next, synced: synced)
        addCaughtUpDisks(to: &next, synced: synced)
        let ready = next.replicas.map(\.node).filter { desired.contains($0) && synced[$0] != nil }
        next.promote(nextPrimary(among: ready, isAvoided: isAvoided))
        let hasAllDesired = !desired.isEmpty && ready.count == desired.count
        removeDisks(from: &next, synced: synced, blocking: blocking, hasAllDesired: hasAllDesired)
        // A higher minimum before the third disk has caught up would let commits wait for a resync.
        if roster.machineCount(of: ready) >= 3 { next.minimum = 2 }
        // A list is too long if a disk was added, but none could be removed for it.
        guard next != list, next.replicas.count <= StoreView.replicasMax else { return nil }
        precondition(
            next.replicas.allSatisfy { list.replica($0.node) != nil || synced[$0.node] != nil },
            "a disk is listed only when it has the latest batch")
        precondition(
            next.replicas.count >= min(list.replicas.count, minimum),
            "a removal leaves the disks that a commit needs")
        return next
    }

    /// The node that makes this choice.
    private var primary: NodeID { list.replicas[0].node }

    /// A founding or restarted replica becomes `current` once it has synced the latest batch. Until then, the
    /// voters must not assume that it has every commit.
    private func updateStates(in next: inout StoreView, synced: [NodeID: UInt64]) {
        for (index, replica) in list.replicas.enumerated() where replica.state != .current {
            next.replicas[index].state = synced[replica.node] == nil ? .restarted : .current
        }
    }

    private func addCaughtUpDisks(to next: inout StoreView, synced: [NodeID: UInt64]) {
        for node in desired where next.replica(node) == nil {
            guard let instance = synced[node] else { continue }
            next.replicas.append(.init(node: node, instance: instance, state: .current))
        }
    }

    /// The first of the ready disks that can send webhooks, or else the first of them. The present primary is the
    /// first in the list, so it stays unless another one is better.
    ///
    /// A disk that has failed lately takes over only from a primary that leaves.
    private func nextPrimary(among ready: [NodeID], isAvoided: (NodeID) -> Bool) -> NodeID {
        let candidates = ready.filter {
            $0 == primary || !excluded.contains($0) && (!isAvoided($0) || roster.isLeaving(primary))
        }
        return candidates.first { roster.nodes[$0]?.hasWebhook == true } ?? candidates.first
            ?? primary
    }

    /// Removes the disks that block commits, and then those that are no longer desired, each from the end.
    ///
    /// A disk that is not desired but still works is one more copy. So it stays until all desired disks are listed,
    /// or until its place is needed.
    private func removeDisks(
        from next: inout StoreView, synced: [NodeID: UInt64], blocking: Set<NodeID>,
        hasAllDesired: Bool
    ) {
        var isTooLong: Bool { next.replicas.count > StoreView.replicasMax }
        // A primary that hands its role over stays listed as a secondary, and its successor removes it one view later.
        // The successor may have died just after it synced the latest batch. A list without this disk would then
        // lack a running replica, whereas a request from the successor proves that it runs. The primary goes at
        // once only if its own disk blocks commits, or if the list has no room for it.
        let mayRemovePrimary = blocking.contains(primary) || isTooLong
        let secondaries = next.replicas.dropFirst().map(\.node).reversed().filter {
            $0 != primary || mayRemovePrimary
        }
        let unwanted =
            secondaries.filter(blocking.contains) + secondaries.filter { !desired.contains($0) }
        for node in unwanted where blocking.contains(node) || hasAllDesired || isTooLong {
            if canSpare(node, in: next, synced: synced) {
                next.replicas.removeAll { $0.node == node }
            }
        }
    }

    /// Whether the other replicas that have the latest batch are enough for a commit.
    private func canSpare(_ node: NodeID, in next: StoreView, synced: [NodeID: UInt64]) -> Bool {
        let listed = next.replicas.map(\.node)
        let working = listed.filter { $0 != node && synced[$0] != nil }
        // The list may have fewer machines than the minimum, because the disks of other machines have failed before
        // they had caught up. A removal must then only not lower that number.
        let machinesMin = min(minimum, roster.machineCount(of: listed))
        return working.count >= minimum && roster.machineCount(of: working) >= machinesMin
    }
}

extension StoreView {
    func replica(_ node: NodeID) -> Replica? { replicas.first { $0.node == node } }

    mutating func promote(_ node: NodeID) {
        replicas = replicas.filter { $0.node == node } + replicas.filter { $0.node != node }
    }
}
