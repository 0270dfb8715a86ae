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
/// | two, at most one batch apart | yes |
/// | two that are further apart | as for one, since the older one may be rolled back |
/// | one | if all others have answered or are declared gone |
/// | none, but a damaged one | only if the store has never had another disk |
/// | none | only while the store is founded |
///
/// Except in the first case, the unlisted disks are asked too, since the floor misses a rollback of the
/// latest batches. One of them may be ahead by batches that have never committed: one for each view. The
/// store then continues from it, which is right in either case. A greater lead proves that all intact
/// replicas were rolled back. The store can't continue from a damaged disk, so that one may lead by only
/// one batch. Otherwise the store waits for `hokmd recover`, which continues from the newest intact disk.
enum Settlement {
    /// A founder or an unlisted disk that does not answer must not keep the store from starting. After a
    /// restart, the links to it take longer than a call.
    static let othersAwaitedMax: Milliseconds = 5_000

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
        let numbers = intact.compactMap { position(of: $0.node)?.number }.sorted(by: >)
        let isConfirmed = numbers.count >= 2 && numbers[0] - numbers[1] <= 1
        let isEnough =
            isFounding
            ? waited >= othersAwaitedMax
            : isConfirmed || intact.contains { $0.state == .current }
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
        // If the other replicas have lost data, the remaining one may have too.
        let isInDoubt = !isConfirmed && list.replicas.count > 1
        let patience = isFounding ? Follower.patience : isInDoubt ? .max : othersAwaitedMax
        guard waited >= patience || unlisted.allSatisfy({ answers[$0] != nil }) else { return nil }
        if !isFounding {
            guard let listed = newest(among: eligible).flatMap(position) else { return nil }
            let isRolledBack = (eligible + unlisted).contains { node in
                guard let other = position(of: node), other.isNewer(than: listed),
                    other.number > listed.number
                else { return false }
                let views = other.view - min(other.view, listed.view)
                return other.number - listed.number - 1
                    > (answers[node]?.isDamaged == true ? 0 : views)
            }
            guard !isRolledBack else { return nil }
        }
        return newest(among: eligible + unlisted)
            ?? list.replicas.first { answers[$0.node] != nil }?.node
    }
}
