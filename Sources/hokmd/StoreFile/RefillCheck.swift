internal import ClusterStore
internal import Game
internal import Ledger
internal import Store

/// Checks whether a refill lacks orders or results that the former file has committed. Every method blocks.
///
/// That happens if the store has continued from older disks while this one was away. Both files are equal up
/// to some batch, so the former's newest entries show it. An entry is rightly missing in two cases: its batch
/// has never committed, or the store has pruned it since.
struct RefillCheck {
    let former: StoreTables
    let refill: StoreTables
    let entryBytesMax: Int

    private static let stages: [StoredEntry.Stage] = [.order, .scheduled, .settled, .pruned]
    /// Of each stage. The store may have got some of the lost entries again, from matches that it has restored.
    private static let comparedMax = 64

    func findsLoss() throws(StoreProblem) -> Bool {
        let expiry = refill.summary.header.time - StoredEntry.keptTime
        let prunedUntil = try prunedUntil()
        for stored in try newestCommitted() where stored.storedAt >= expiry {
            let old = stored.entry
            if let new = try refill.entry(old.key)?.entry {
                let isKept = old.isOrder || new.isResult && new.fingerprint == old.fingerprint
                if !isKept || new.webhookID != old.webhookID { return true }
            } else if old.digest != 0 || stored.storedAt > prunedUntil {
                return true
            }
        }
        return false
    }

    /// A primary prepares commands only after its earlier batches have committed, and sends only committed
    /// events. So the entries of the last batch alone are in doubt, until they are sent.
    private func newestCommitted() throws(StoreProblem) -> [StoredEntry] {
        let last = try newest(before: .max, limit: 1)
        guard let time = last.map(\.storedAt).max() else { return [] }
        let sent = last.filter { $0.entry.isDelivered || $0.waited > 0 }
        return try (sent + newest(before: time, limit: Self.comparedMax)).filter {
            $0.entry.isOrder || $0.entry.isResult
        }
    }

    private func newest(before time: Milliseconds, limit: Int) throws(StoreProblem) -> [StoredEntry]
    {
        var found: [StoredEntry] = []
        for stage in Self.stages {
            found += try former.entries(
                "INDEXED BY ages WHERE stage = ? AND stored_at < ? ORDER BY stored_at DESC LIMIT ?",
                [.number(stage.rawValue), .integer(time), .number(limit)])
        }
        return found
    }

    /// The time up to which results may have been deleted for space. Those of orders leave their IDs.
    private func prunedUntil() throws(StoreProblem) -> Milliseconds {
        guard refill.summary.usage.excessBytes > entryBytesMax / 2 else { return .min }
        return try refill.entries(
            "INDEXED BY ages WHERE stage = ? ORDER BY stored_at LIMIT 1",
            [.number(StoredEntry.Stage.settled.rawValue)]
        ).first?.storedAt ?? .max
    }
}
