internal import Core
internal import Store

/// Prunes and scrubs `results.db` in small steps, between the turns of the ledger. Every method
/// blocks.
///
/// Invariant: it never deletes an order, or an event that a webhook still has to deliver.
struct LedgerUpkeep {
    private let storage: StoredLedger
    /// The change up to which the running scrub has verified the rows, and the one at which it ends.
    private var scrubbed: (through: UInt64, end: UInt64)?
    private var nextScrub = ContinuousClock.now

    static let keptSeconds: Int64 = 30 * 86_400
    /// In this time the other ledgers copy a change.
    private static let keptSecondsMin: Int64 = 10
    /// Deleting or verifying so many entries takes a few milliseconds.
    private static let rowsPerStep = 256
    private static let scrubInterval = Duration.seconds(86_400)

    init(_ storage: StoredLedger) { self.storage = storage }

    /// Deletes some of the oldest events if they have expired or the file is too large.
    ///
    /// - Returns: how many it has deleted; nil if it had nothing to do.
    func prune() throws(StoreFailure) -> Int? {
        let (excess, time) = (try excessPages(), storage.readClocks())
        func oldest(from first: Int64, before end: Int64) throws(StoreFailure) -> [LedgerRow] {
            try storage.rows(
                """
                event IS NOT NULL AND owed IS NULL AND coalesce(stored, time) >= ? \
                AND coalesce(stored, time) < ? ORDER BY coalesce(stored, time) LIMIT ?
                """,
                [
                    .integer(first), .integer(end),
                    .count(excess > 0 ? min(4 * excess, Self.rowsPerStep) : Self.rowsPerStep),
                ])
        }
        let end = excess > 0 ? time.latest - Self.keptSecondsMin : time.earliest - Self.keptSeconds
        var rows = try oldest(from: .min, before: end)
        // These were stored while the clock was ahead.
        if rows.isEmpty, excess > 0 {
            rows = try oldest(from: time.latest + Self.keptSecondsMin, before: .max)
        }
        var count = 0
        for row in rows where try !recordDebt(of: row) {
            try storage.write("DELETE FROM entries WHERE change = ?", [.bits(row.change)])
            count += 1
        }
        try storage.attempt(storage.file.commit)
        return rows.isEmpty ? nil : count
    }

    /// Whether the file is too large, and most of it is undelivered results of orders and pools.
    /// Guests' results do not count, or guests could keep a site from ordering.
    func isFull() throws(StoreFailure) -> Bool {
        guard try excessPages() > 0 else { return false }
        let stakes = "SELECT count(*) FROM entries WHERE owed = \(LedgerRow.Debt.stake.rawValue)"
        return try 2 * number(stakes) > number("SELECT count(*) FROM entries")
    }

    /// Verifies the next rows and their keys' index: all of them after each start, and once a day.
    /// So damage is found while other ledgers still have the entry.
    mutating func scrub() throws(StoreFailure) {
        if scrubbed == nil, nextScrub <= .now {
            try storage.attempt(storage.file.open)
            (scrubbed, nextScrub) = ((0, storage.head), .now + Self.scrubInterval)
        }
        guard let (through, end) = scrubbed else { return }
        let rows = try storage.rows(after: through, limit: Self.rowsPerStep)
        for row in rows {
            let indexed = try storage.read(
                "SELECT change FROM entries WHERE key = ?", [.text(row.entry.key)]
            ) { $0.bits(0) }
            guard indexed == [row.change] else { return storage.file.scheduleRepair(of: .damaged) }
            _ = try recordDebt(of: row)
        }
        try storage.attempt(storage.file.commit)
        scrubbed = rows.last.flatMap { $0.change < end ? ($0.change, end) : nil }
    }

    /// Marks a row as owed that was stored without a webhook, or by release 0.3.0. That release
    /// gave any result up after three days.
    ///
    /// - Returns: whether a webhook owes it.
    private func recordDebt(of row: LedgerRow) throws(StoreFailure) -> Bool {
        guard storage.hasWebhook, let debt = row.debt else { return false }
        guard row.owed != debt || row.due == nil else { return true }
        try storage.write(
            "UPDATE entries SET owed = ?, due = ? WHERE change = ?",
            [.integer(debt.rawValue), .integer(row.due ?? storage.now), .bits(row.change)])
        return true
    }

    private func excessPages() throws(StoreFailure) -> Int {
        try number("PRAGMA page_count") - storage.fileBytesMax / LedgerSchema.pageBytes
    }

    private func number(_ query: String) throws(StoreFailure) -> Int {
        try storage.read(query, []) { Int($0.integer(0)) }.first ?? 0
    }
}
