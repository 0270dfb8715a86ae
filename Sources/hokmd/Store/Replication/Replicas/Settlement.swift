internal import Core
internal import Gossip
internal import StoreMessages

/// Decides from which disk a new primary continues.
///
/// Each listed replica has all commits, unless its disk was damaged or rolled back. A rollback needs
/// a restart, and shows only beside another disk or by the view's `floor`. So the less the listed disks
/// prove, the more disks the primary waits for:
///
/// | intact listed disks | absent replicas | unlisted disks |
/// |---|---|---|
/// | one whose process has synced a batch | not awaited | not asked |
/// | two, at most one batch apart | for `othersAwaitedMax` | the present ones, as long |
/// | any other case | until they are declared gone | all known ones, until they are declared gone |
/// | any, while the store is founded | for `othersAwaitedMax` | the present ones, for a call's time |
///
/// An unlisted disk may be ahead by batches that have never committed: one for each view. The store then
/// continues from it, which is right in either case. A greater lead proves that all intact replicas were
/// rolled back. The store continues from a damaged disk only if the cluster has never had another one, so
/// such a disk may lead by only one batch. Otherwise the store waits for `hokmd recover`, which continues from
/// the newest intact disk.
struct Settlement {
    /// What the answers of the listed replicas prove about a rollback.
    private enum Proof {
        case current
        case confirmed
        case none
        case founding
    }

    let list: StoreView
    let view: View
    let answers: [NodeID: DiskState]
    let roster: StoreRoster

    /// A machine that does not return must not keep the store from starting. After a restart, gossip and
    /// the links take longer than a call to reach those that do.
    static let othersAwaitedMax = Duration.seconds(5)
    private static let forever = Duration.milliseconds(Int64.max)

    /// The nodes whose answers the primary still waits for.
    func awaited(after waited: Duration) -> [NodeID] {
        let proof = proof
        let patience: (listed: Duration, unlisted: Duration) =
            switch proof {
            case .current: (.zero, .zero)
            case .confirmed: (Self.othersAwaitedMax, Self.othersAwaitedMax)
            case .none: (Self.forever, Self.forever)
            case .founding: (Self.othersAwaitedMax, Follower.patience)
            }
        let replicas = list.replicas.map(\.node).filter {
            // A present replica that is one batch ahead would otherwise need a refill.
            !roster.dismissed.contains($0)
                && waited < max(patience.listed, roster.isPresent($0) ? Follower.patience : .zero)
        }
        let others = unlisted.filter {
            waited < patience.unlisted
                && (roster.isPresent($0) || proof == .none && !roster.isLeaving($0))
        }
        return (replicas + others).filter { answers[$0] == nil }
    }

    /// The node with the newest disk, of equal ones the first; nil if the primary has to wait.
    func newest(after waited: Duration) -> NodeID? {
        guard awaited(after: waited).isEmpty, let chosen = choose() else { return nil }
        precondition(answers[chosen] != nil, "the store continues from a disk that has answered")
        precondition(
            proof == .founding || position(of: chosen) != nil,
            "the store continues from a disk that has the floor")
        invariant(
            isIntact(chosen) || intact.isEmpty, "a damaged disk never wins over an intact replica")
        return chosen
    }

    private func choose() -> NodeID? {
        let listed = list.replicas.map(\.node)
        let all = listed + unlisted.filter(roster.isPresent)
        switch proof {
        case .current:
            // What a current primary lacks has never committed, so it need not yield to an excluded server.
            let isOwnCurrent = intact.first == list.replicas[0] && intact[0].state == .current
            return newest(
                among: listed.filter {
                    !isOwnCurrent || $0 == listed[0] || !roster.isExcluded($0, from: view)
                })
        case .confirmed, .none:
            guard !intact.isEmpty || !list.hasHadTwoDisks && unlisted.isEmpty,
                let best = newest(among: listed).flatMap(position),
                !all.contains(where: { showsRollback($0, of: best) })
            else { return nil }
            return newest(among: all)
        case .founding: return newest(among: all) ?? listed.first { answers[$0] != nil }
        }
    }

    /// A batch that has committed and that no listed replica has; nil unless a disk shows such a rollback.
    var lostFloor: StoreView.Floor? {
        guard proof == .confirmed || proof == .none,
            let best = newest(among: list.replicas.map(\.node)).flatMap(position),
            best.lineage == view.lineage,
            answers.keys.contains(where: { showsRollback($0, of: best) })
        else { return nil }
        return StoreView.Floor(view: best.view, number: best.number + 1)
    }

    /// Whether the floor is a batch that neither the primary's disk nor any other that has answered has.
    var isFloorMissing: Bool {
        list.floor.number > 0 && answers[list.replicas[0].node] != nil
            && answers.keys.allSatisfy { position(of: $0) == nil }
    }

    private var proof: Proof {
        if list.replicas.allSatisfy({ $0.state == .founding }) { return .founding }
        if intact.contains(where: { $0.state == .current }) { return .current }
        let numbers = intact.compactMap { position(of: $0.node)?.number }.sorted(by: >)
        return numbers.count >= 2 && numbers[0] - numbers[1] <= 1 ? .confirmed : .none
    }

    private var intact: [StoreView.Replica] {
        list.replicas.filter { position(of: $0.node) != nil && isIntact($0.node) }
    }

    /// Gossip forgets absent nodes at a restart, but the view names each disk that may be ahead of the floor.
    private var unlisted: [NodeID] {
        (roster.disks(in: view) + list.unlisted.filter { roster.nodes[$0] == nil })
            .filter { list.replica($0) == nil }
    }

    private func isIntact(_ node: NodeID) -> Bool { answers[node]?.isDamaged == false }

    /// Nil for a disk that has not answered, is empty, or lacks the floor.
    private func position(of node: NodeID) -> StorePosition? {
        answers[node]?.position.flatMap { $0.reaches(list.floor, in: view.lineage) ? $0 : nil }
    }

    /// A damaged disk counts only if none is intact.
    private func newest(among nodes: [NodeID]) -> NodeID? {
        let filled = nodes.filter { position(of: $0) != nil }
        return (filled.contains(where: isIntact) ? filled.filter(isIntact) : filled).min {
            position(of: $0)?.isNewer(than: position(of: $1)) == true
        }
    }

    /// Whether this node's disk leads by more than batches that have never committed.
    private func showsRollback(_ node: NodeID, of listed: StorePosition) -> Bool {
        guard let other = position(of: node), other.isNewer(than: listed),
            other.number > listed.number
        else { return false }
        let views = other.view - min(other.view, listed.view)
        return other.number - listed.number - 1 > (isIntact(node) ? views : 0)
    }
}
