internal import Core
internal import Game
internal import Gossip

/// Decides from which disk a new primary continues.
///
/// Each listed replica has all commits, unless its disk was damaged or rolled back. A rollback needs
/// a restart, and shows only beside another disk or by the view's `floor`. So these answers are enough:
///
/// | intact disks | enough |
/// |---|---|
/// | one whose process has synced a batch | yes |
/// | two | yes |
/// | one | if all others have answered or are declared gone |
/// | none, but a damaged one | only if the store has never had another disk |
/// | none | only while the store is founded |
///
/// Except in the first case, the unlisted disks are asked too, since the floor misses a rollback of the
/// latest batches. One of them may be ahead by batches that have never committed: one for each view. The
/// store then continues from it, which is right in either case. A greater lead, also of a damaged disk,
/// proves that all intact replicas were rolled back. The store then waits for `hokmd recover`, which
/// continues from the newest intact disk.
enum Settlement {
    /// A founder whose disk does not answer must not keep the store from starting.
    static let foundersAwaitedMax: Milliseconds = 5_000

    /// The node with the newest disk, of equal ones the first; nil if the primary has to wait.
    static func newest(
        of list: StoreView, in view: View, answers: [NodeID: DiskState], roster: StoreRoster,
        after waited: Milliseconds
    ) -> NodeID? {
        let lineage = view.lineage
        let silent = list.replicas.map(\.node).filter {
            answers[$0] == nil && !roster.dismissed.contains($0)
        }
        // A replica that is one batch ahead would otherwise need a refill.
        guard waited >= Follower.patience || !silent.contains(where: roster.isPresent) else {
            return nil
        }
        func position(of node: NodeID) -> StorePosition? {
            answers[node]?.position.flatMap {
                $0.reaches(list.floor, in: lineage) ? $0 : nil
            }
        }
        func newest(among nodes: [NodeID]) -> NodeID? {
            let filled = nodes.filter { position(of: $0) != nil }
            let intact = filled.filter { answers[$0]?.isDamaged == false }
            return (intact.isEmpty ? filled : intact).min {
                position(of: $0)?.isNewer(than: position(of: $1)) == true
            }
        }
        let filled = list.replicas.filter { position(of: $0.node) != nil }
        let intact = filled.filter { answers[$0.node]?.isDamaged == false }
        let isFounding = list.replicas.allSatisfy { $0.state == .founding }
        let isEnough =
            isFounding
            ? waited >= foundersAwaitedMax
            : intact.count >= 2 || intact.contains { $0.state == .current }
        guard isEnough || silent.isEmpty else { return nil }
        let hasOtherDisks = list.hasHadBackups || roster.disks(in: view).count > 1
        guard !intact.isEmpty || isFounding || !hasOtherDisks else { return nil }
        // What a current primary lacks has never committed, so it need not yield to an excluded server.
        let own = intact.first { $0 == list.replicas[0] && $0.state == .current }
        let eligible = filled.filter {
            own == nil || $0 == own || !roster.isExcluded($0.node, from: view)
        }.map(\.node)
        guard !intact.contains(where: { $0.state == .current }) else {
            return newest(among: eligible)
        }
        let unlisted = roster.disks(in: view).filter {
            list.replica($0) == nil && roster.isPresent($0)
        }
        guard waited >= Follower.patience || unlisted.allSatisfy({ answers[$0] != nil }) else {
            return nil
        }
        if !isFounding {
            guard let listed = newest(among: eligible).flatMap(position) else { return nil }
            let isRolledBack = (eligible + unlisted).compactMap(position).contains {
                $0.isNewer(than: listed) && $0.number > listed.number
                    && $0.number - listed.number - 1 > $0.view - min($0.view, listed.view)
            }
            guard !isRolledBack else { return nil }
        }
        return newest(among: eligible + unlisted)
            ?? list.replicas.first { answers[$0.node] != nil }?.node
    }
}
