package import Core
package import Game
internal import Platform
package import Store

/// A ledger's entries in `results.db`. Every method blocks, and each query has an index.
package final class StoredLedger: LedgerStorage {
    /// A place in the order of events. It is valid in every ledger.
    package struct Position: Equatable, Sendable {
        /// In seconds since 1970.
        package let time: UInt64
        package let key: String

        /// Without a key, it is before all events of that second.
        package init(time: UInt64, key: String = "") { (self.time, self.key) = (time, key) }

        fileprivate var values: [Database.Value] { [.bits(time), .text(key)] }
    }

    let file: LedgerFile
    /// The size up to which the file may grow. The rest of `sizeMax` is left for the write-ahead log
    /// and for one more transaction.
    let fileBytesMax: Int
    /// Whether a node of the cluster posts events to a site.
    var hasWebhook = false
    /// Makes the next commit fail.
    var nextFailure: StoreFailure?
    var readClocks = { NodeClock.now }
    private let began = (instant: ContinuousClock.now, milliseconds: SystemClock.milliseconds)
    private var skipped: Milliseconds = 0

    /// - Parameter sizeMax: in bytes, for the file with its log.
    package init(folder: String, sizeMax: Int) {
        let reserve = min(sizeMax / 4, 8 << 20)
        (file, fileBytesMax) = (
            LedgerFile(folder: folder, logBytesMax: reserve / 4), sizeMax - reserve
        )
    }

    package var identity: UInt64 { file.state.identity }
    package var head: UInt64 { file.state.head }

    /// The monotonic time of the schedule. It starts after all times that earlier processes have
    /// stored, so their entries are due at once, whatever their clocks showed.
    package var now: Milliseconds {
        let time = began.milliseconds + Milliseconds((.now - began.instant) / .milliseconds(1))
        skipped = max(skipped, max(0, file.latestDue ?? 0) - time)
        return time + skipped
    }

    /// Returns false while another process has the file. Other failures recur at the first use.
    func open() -> Bool {
        do { try file.open() } catch { return error != .locked }
        return true
    }

    package func entry(_ key: String) throws(StoreFailure) -> SiteEntry? {
        try rows("key = ?", [.text(key)]).first?.entry
    }

    package func put(_ entry: SiteEntry, due: Milliseconds?) throws(StoreFailure) {
        try attempt(file.open)
        // With the clock, the numbers also rise after a backup was restored.
        let change = max(head + 1, UInt64(clamping: SystemClock.nanoseconds / 1_000))
        var row = LedgerRow(change: change, entry: entry, due: due, stored: readClocks().latest)
        // The history that a new ledger copies keeps its age.
        if entry.isDelivered,
            try read("SELECT 1 FROM entries WHERE key = ?", [.text(entry.key)], { _ in }).isEmpty
        {
            row.stored = nil
        }
        if hasWebhook { row.owed = row.debt }
        try write(LedgerRow.put, row.values)
        file.state.head = change
    }

    package func changes(after: UInt64, limit: Int) throws(StoreFailure) -> [(UInt64, SiteEntry)] {
        try rows(after: after, limit: limit).map { ($0.change, $0.entry) }
    }

    package func orders(after key: String, limit: Int) throws(StoreFailure) -> [SiteEntry] {
        try rows("event IS NULL AND key > ? ORDER BY key LIMIT ?", [.text(key), .count(limit)])
            .map(\.entry)
    }

    package func schedule(limit: Int) throws(StoreFailure) -> [(key: String, due: Milliseconds)] {
        try read(
            "SELECT key, due FROM entries WHERE due IS NOT NULL ORDER BY due, key LIMIT ?",
            [.count(limit)]
        ) { ($0.text(0), $0.integer(1)) }
    }

    package func reschedule(_ key: String, due: Milliseconds?, waited: Milliseconds = 0)
        throws(StoreFailure)
    {
        try write(
            "UPDATE entries SET due = ?1, waited = ?2, owed = iif(?1 IS NULL, NULL, owed) WHERE key = ?3",
            [.optional(due), .integer(waited), .text(key)])
    }

    package func waited(_ key: String) throws(StoreFailure) -> Milliseconds {
        try read("SELECT waited FROM entries WHERE key = ?", [.text(key)]) { $0.integer(0) }.first
            ?? 0
    }

    package func cursor(of node: NodeID, identity: UInt64) throws(StoreFailure) -> UInt64 {
        try read(
            "SELECT change FROM cursors WHERE node = ? AND identity = ?",
            [.bits(node.rawValue), .bits(identity)]
        ) { $0.bits(0) }.first ?? 0
    }

    package func setCursor(_ change: UInt64, of node: NodeID, identity: UInt64)
        throws(StoreFailure)
    {
        try write(
            "REPLACE INTO cursors VALUES (?, ?, ?)",
            [.bits(node.rawValue), .bits(identity), .bits(change)])
    }

    package func commit() throws(StoreFailure) {
        if let failure = nextFailure.take() {
            file.rollBack()
            throw failure
        }
        try attempt(file.commit)
    }

    package func putAside() throws(StoreFailure) { try attempt(file.putAside) }

    // MARK: Queries between turns

    /// The results that follow a position.
    package func results(after start: Position, limit: Int) throws(StoreFailure) -> [SiteEntry] {
        try rows(
            "event = 'match.ended' AND (time, key) > (?, ?) ORDER BY time, key LIMIT ?",
            start.values + [.count(limit)]
        ).map(\.entry)
    }

    /// The events that follow a position, results included.
    package func events(after start: Position, undeliveredOnly: Bool, limit: Int)
        throws(StoreFailure) -> [Position]
    {
        try read(
            """
            SELECT time, key FROM entries WHERE event IS NOT NULL \
            \(undeliveredOnly ? "AND delivered = 0" : "") AND (time, key) > (?, ?) \
            ORDER BY time, key LIMIT ?
            """, start.values + [.count(limit)]
        ) { Position(time: $0.bits(0), key: $0.text(1)) }
    }

    /// Nil if the site has accepted all events.
    func backlog() throws(StoreFailure) -> LedgerTotals.Backlog? {
        try read(
            """
            SELECT (SELECT undelivered FROM state), min(time, coalesce(stored, time)), due FROM entries \
            WHERE event IS NOT NULL AND delivered = 0 ORDER BY time LIMIT 1
            """, []
        ) {
            LedgerTotals.Backlog(
                count: Int($0.integer(0)), oldest: $0.integer(1), isRetried: !$0.isNull(2))
        }
        .first
    }

    /// Ends the delivery of an event on an operator's order. It then counts as delivered, also in the
    /// other ledgers.
    ///
    /// - Returns: false if there is no such undelivered event.
    package func giveUp(_ key: String) throws(StoreFailure) -> Bool {
        guard var entry = try entry(key), !entry.isOrder, !entry.isDelivered else { return false }
        entry.isDelivered = true
        try put(entry, due: nil)
        return true
    }

    // MARK: Statements

    package func read<Value>(
        _ text: String, _ values: [Database.Value],
        _ decode: (Database.Row) throws(StoreProblem) -> Value
    ) throws(StoreFailure) -> [Value] {
        do { return try file.read(text, values, decode) } catch { throw StoreFailure(error) }
    }

    func write(_ text: String, _ values: [Database.Value]) throws(StoreFailure) {
        do { try file.write(text, values) } catch { throw StoreFailure(error) }
    }

    func attempt(_ body: () throws(StoreProblem) -> Void) throws(StoreFailure) {
        do { try body() } catch { throw StoreFailure(error) }
    }

    func rows(after change: UInt64, limit: Int) throws(StoreFailure) -> [LedgerRow] {
        try rows(
            "change > ? ORDER BY change LIMIT ?",
            [.integer(Int64(clamping: change)), .count(limit)])
    }

    func rows(_ condition: String, _ values: [Database.Value]) throws(StoreFailure) -> [LedgerRow] {
        do { return try file.rows(condition, values) } catch { throw StoreFailure(error) }
    }
}

extension StoreFailure {
    init(_ problem: StoreProblem) { self.init(problem.description(for: LedgerFile.name)) }
}
