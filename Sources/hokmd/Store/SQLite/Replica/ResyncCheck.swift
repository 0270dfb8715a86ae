internal import StoreMessages

/// Checks whether a resync lacks orders or results that the former file has committed. Every method blocks.
///
/// That happens if the store has continued from older disks while this one was away. Both files are equal up
/// to some batch, so the former's newest entries show it. An entry is rightly missing in two cases: its batch
/// has never committed, or the store has pruned it since.
struct ResyncCheck {
    /// The newest orders and results that the former file has committed.
    private let committed: [StoredEntry]

    private static let stages: [StoredEntry.Stage] = [.order, .scheduled, .settled, .pruned]
    /// Of each stage. The store may have got some of the lost entries again, from matches that it has restored.
    private static let comparedMax = 64

    /// A primary prepares commands only after its earlier batches have committed, and sends only committed
    /// events. So the entries of the last batch alone are in doubt, until they are sent.
    init(former: StoreTables) throws(StoreProblem) {
        let last = try Self.newest(in: former, before: .never, limit: 1)
        let sent = last.filter { $0.entry.isDelivered || $0.waited > .zero }
        let earlier = try Self.newest(
            in: former, before: last.map(\.storedAt).max() ?? .longAgo, limit: Self.comparedMax)
        committed = (sent + earlier).filter { $0.entry.isOrder || $0.entry.isResult }
    }

    func findsLoss(in resync: StoreTables, entryBytesMax: Int) throws(StoreProblem) -> Bool {
        let expiry = resync.summary.header.time - StoredEntry.keptTime
        let prunedUntil = try Self.prunedUntil(in: resync, entryBytesMax: entryBytesMax)
        for stored in committed where stored.storedAt >= expiry {
            let old = stored.entry
            if let new = try resync.entry(old.key)?.entry {
                let isKept = old.isOrder || new.isResult && new.fingerprint == old.fingerprint
                if !isKept || !new.continues(old) { return true }
            } else if old.digest != 0 || stored.storedAt > prunedUntil {
                return true
            }
        }
        return false
    }

    private static func newest(in former: StoreTables, before time: StoreTime, limit: Int)
        throws(StoreProblem) -> [StoredEntry]
    {
        var found: [StoredEntry] = []
        for stage in stages {
            found += try former.entries(
                "INDEXED BY ages WHERE stage = ? AND stored_at < ? ORDER BY stored_at DESC LIMIT ?",
                [.number(stage.rawValue), .integer(time.milliseconds), .number(limit)])
        }
        return found
    }

    /// The time up to which results may have been deleted for space. The IDs of ordered matches remain after such a
    /// deletion.
    private static func prunedUntil(in resync: StoreTables, entryBytesMax: Int) throws(StoreProblem)
        -> StoreTime
    {
        guard resync.summary.usage.excessBytes > entryBytesMax / 2 else { return .longAgo }
        return try resync.oldest(.settled, before: .never, limit: 1).first?.storedAt ?? .never
    }
}
