internal import Core
internal import Game
internal import Gossip

/// Decides from which disk a new primary continues.
///
/// Each listed replica has all commits, unless its disk was damaged or rolled back. A rollback needs
/// a restart, and shows only beside another disk. So these answers are enough:
///
/// | intact disks | enough |
/// |---|---|
/// | one whose process has synced a batch | yes |
/// | two | yes |
/// | one | if all others have answered or are declared gone |
/// | none, but a damaged one | the same |
/// | none | only while the store is founded |
///
/// Except in the first case, an unlisted disk may prove that all listed ones were rolled back. The
/// store then waits for `hokmd recover`. A disk that is only one batch ahead proves nothing, since that
/// batch may never have committed, and the store continues from it.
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
        let filled = list.replicas.filter {
            answers[$0.node]?.position?.isRelated(to: lineage) == true
        }
        let intact = filled.filter { answers[$0.node]?.isDamaged == false }
        let isFounding = list.replicas.allSatisfy { $0.state == .founding }
        let isEnough =
            isFounding
            ? waited >= foundersAwaitedMax
            : intact.count >= 2 || intact.contains { $0.state == .current }
        guard isEnough || silent.isEmpty else { return nil }
        // What a current primary lacks has never committed, so it need not yield to an excluded server.
        let own = intact.first { $0 == list.replicas[0] && $0.state == .current }
        let eligible = (intact.isEmpty ? filled : intact).filter {
            own == nil || $0 == own || !roster.isExcluded($0.node, from: view)
        }
        let newest = eligible.map(\.node).min {
            answers[$0]?.position?.isNewer(than: answers[$1]?.position) == true
        }
        if let position = newest.flatMap({ answers[$0]?.position }), !isFounding,
            !intact.contains(where: { $0.state == .current })
        {
            let unlisted = roster.disks(in: view).filter {
                list.replica($0) == nil && roster.isPresent($0)
            }
            guard waited >= Follower.patience || unlisted.allSatisfy({ answers[$0] != nil }) else {
                return nil
            }
            let ahead = unlisted.filter {
                answers[$0]?.position.map { $0.lineage == lineage && $0.isNewer(than: position) }
                    == true
            }
            guard ahead.allSatisfy({ answers[$0]?.position?.number == position.number + 1 }) else {
                return nil
            }
            if let node = ahead.first(where: { answers[$0]?.isDamaged == false }) { return node }
        }
        return newest ?? list.replicas.first { isFounding && answers[$0.node] != nil }?.node
    }
}
