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
    private let sizeMax: Int
    /// The part of `sizeMax` that is left for the write-ahead log and for one more transaction.
    private let reserve: Int
    /// The latest loss of the contents.
    private(set) var loss: (problem: StoreProblem, at: ContinuousClock.Instant)?
    /// Makes the next commit fail.
    var nextFailure: LedgerFailure?

    static let keptSeconds: Int64 = 30 * 86_400
    /// In this time the other ledgers copy an entry.
    private static let keptSecondsMin: Int64 = 10
    /// Deleting so many entries takes a few milliseconds.
    private static let prunedMax = 256
    private static let columns = """
        key, event, webhook_id, room, digest, fingerprint, time, timestamp, delivered, checksum, \
        ref, data, change
        """

    /// - Parameter sizeMax: in bytes, for the file with its log.
    package init(folder: String, sizeMax: Int) {
        (self.sizeMax, reserve) = (sizeMax, min(sizeMax / 4, 8 << 20))
        file = LedgerFile(folder: folder, logBytesMax: reserve / 4)
    }

    package var identity: UInt64 { file.identity }
    package var head: UInt64 { file.head }

    /// Returns false while another process has the file. Other failures recur at the first use.
    func open() -> Bool {
        defer { noteLoss() }
        do { try file.open() } catch { return error != .locked }
        return true
    }

    package func entry(_ key: String) throws(LedgerFailure) -> LedgerEntry? {
        try entries("key = ?", [.text(key)]).first?.1
    }

    package func put(_ entry: LedgerEntry, due: Milliseconds?) throws(LedgerFailure) {
        try attempt(file.open)
        // With the clock, the numbers also rise after a backup was restored.
        let change = max(head + 1, UInt64(clamping: SystemClock.nanoseconds / 1_000))
        try write(
            "REPLACE INTO entries (\(Self.columns), due) VALUES (?,?,?,?,?,?,?,?,?,?,?,?,?,?)",
            [
                .text(entry.key), entry.event.map { .text($0.rawValue) } ?? .null,
                .text(entry.webhookID), entry.room.map { .text($0.description) } ?? .null,
                .bits(entry.digest), .bits(entry.fingerprint), .bits(entry.time),
                .bits(entry.timestamp), .integer(entry.isDelivered ? 1 : 0), .bits(entry.checksum),
                .blob(entry.ref), .blob(entry.data), .bits(change),
                due.map { .integer($0) } ?? .null,
            ])
        file.head = change
    }

    package func changes(after: UInt64, limit: Int) throws(LedgerFailure) -> [(UInt64, LedgerEntry)]
    {
        try entries(
            "change > ? ORDER BY change LIMIT ?", [.integer(Int64(clamping: after)), .count(limit)])
    }

    package func orders(after key: String, limit: Int) throws(LedgerFailure) -> [LedgerEntry] {
        try entries("event IS NULL AND key > ? ORDER BY key LIMIT ?", [.text(key), .count(limit)])
            .map(\.1)
    }

    package func schedule(limit: Int) throws(LedgerFailure) -> [(key: String, due: Milliseconds)] {
        try read(
            "SELECT key, due FROM entries WHERE due IS NOT NULL ORDER BY due, key LIMIT ?",
            [.count(limit)]
        ) { ($0.text(0), $0.integer(1)) }
    }

    package func reschedule(_ key: String, due: Milliseconds?) throws(LedgerFailure) {
        try write(
            "UPDATE entries SET due = ? WHERE key = ?",
            [due.map { .integer($0) } ?? .null, .text(key)])
    }

    package func cursor(of node: NodeID, identity: UInt64) throws(LedgerFailure) -> UInt64 {
        try read(
            "SELECT change FROM cursors WHERE node = ? AND identity = ?",
            [.bits(node.rawValue), .bits(identity)]
        ) { $0.bits(0) }.first ?? 0
    }

    package func setCursor(_ change: UInt64, of node: NodeID, identity: UInt64)
        throws(LedgerFailure)
    {
        try write(
            "REPLACE INTO cursors VALUES (?, ?, ?)",
            [.bits(node.rawValue), .bits(identity), .bits(change)])
    }

    /// After a loss it fails once, whichever query has met the damage. So the ledger copies the
    /// entries of the others again.
    package func commit() throws(LedgerFailure) {
        if let failure = noteLoss().map({ LedgerFailure($0) }) ?? nextFailure.take() {
            file.rollBack()
            throw failure
        }
        try attempt(file.commit)
    }

    @discardableResult
    private func noteLoss() -> StoreProblem? {
        let problem = file.loss.take()
        if let problem { loss = (problem, .now) }
        return problem
    }

    // MARK: Queries between turns

    /// The results that follow a position.
    package func results(after start: Position, limit: Int) throws(LedgerFailure) -> [LedgerEntry] {
        try entries(
            "event = 'match.ended' AND (time, key) > (?, ?) ORDER BY time, key LIMIT ?",
            start.values + [.count(limit)]
        ).map(\.1)
    }

    /// The events that follow a position, results included.
    package func events(after start: Position, undeliveredOnly: Bool, limit: Int)
        throws(LedgerFailure) -> [Position]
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
    func backlog() throws(LedgerFailure) -> LedgerTotals.Backlog? {
        try read(
            """
            SELECT (SELECT undelivered FROM state), time, due FROM entries \
            WHERE event IS NOT NULL AND delivered = 0 ORDER BY time LIMIT 1
            """, []
        ) {
            LedgerTotals.Backlog(
                count: Int($0.integer(0)), oldest: $0.integer(1), isRetried: !$0.isNull(2))
        }
        .first
    }

    /// Deletes some of the oldest events if they have expired or the file is too large.
    ///
    /// - Parameters:
    ///   - now: in seconds since 1970.
    ///   - retriedSince: events from this time on stay while they are due.
    /// - Returns: how many it has deleted. The caller repeats it until that is 0.
    func prune(now: Int64, retriedSince: Int64) throws(LedgerFailure) -> Int {
        let pages = try read("PRAGMA page_count", []) { Int($0.integer(0)) }.first ?? 0
        let excess = pages - (sizeMax - reserve) / LedgerFile.pageBytes
        let before = now - (excess > 0 ? Self.keptSecondsMin : Self.keptSeconds)
        let changes = try read(
            """
            SELECT time, change FROM entries WHERE event IS NOT NULL AND due IS NULL AND time < ? \
            UNION ALL SELECT time, change FROM entries WHERE event IS NOT NULL AND time < ? \
            ORDER BY time LIMIT ?
            """,
            [
                .integer(before), .integer(min(before, retriedSince)),
                .count(excess > 0 ? min(4 * excess, Self.prunedMax) : Self.prunedMax),
            ]
        ) { $0.integer(1) }
        for change in changes {
            try write("DELETE FROM entries WHERE change = ?", [.integer(change)])
        }
        try attempt(file.commit)
        return Set(changes).count
    }

    // MARK: Statements

    package func read<Value>(
        _ text: String, _ values: [Database.Value],
        _ decode: (Database.Row) throws(StoreProblem) -> Value
    ) throws(LedgerFailure) -> [Value] {
        do { return try file.read(text, values, decode) } catch { throw LedgerFailure(error) }
    }

    private func write(_ text: String, _ values: [Database.Value]) throws(LedgerFailure) {
        do { try file.write(text, values) } catch { throw LedgerFailure(error) }
    }

    func attempt(_ body: () throws(StoreProblem) -> Void) throws(LedgerFailure) {
        do { try body() } catch { throw LedgerFailure(error) }
    }

    private func entries(_ condition: String, _ values: [Database.Value]) throws(LedgerFailure)
        -> [(UInt64, LedgerEntry)]
    {
        try read("SELECT \(Self.columns) FROM entries WHERE \(condition)", values) {
            row throws(StoreProblem) in
            var entry = LedgerEntry(
                key: row.text(0), event: WebhookEvent(rawValue: row.text(1)),
                webhookID: row.text(2),
                room: RoomCode(row.text(3)), digest: row.bits(4), fingerprint: row.bits(5),
                time: row.bits(6), ref: row.blob(10), data: row.blob(11))
            (entry.timestamp, entry.isDelivered) = (row.bits(7), row.integer(8) != 0)
            guard entry.checksum == row.bits(9), entry.isOrder == row.isNull(1),
                max(entry.time, entry.timestamp) < 1 << 37
            else { throw .damaged }
            return (row.bits(12), entry)
        }
    }
}

extension LedgerEntry {
    fileprivate var checksum: UInt64 { ShortHash.number(of: ref + data) }
}

extension LedgerFailure {
    init(_ problem: StoreProblem) { self.init(problem.description(for: LedgerFile.name)) }
}

extension Database.Value {
    fileprivate static func bits(_ number: UInt64) -> Self { .integer(Int64(bitPattern: number)) }
    fileprivate static func count(_ number: Int) -> Self { .integer(Int64(number)) }
}

extension Database.Row {
    fileprivate func bits(_ column: CInt) -> UInt64 { UInt64(bitPattern: integer(column)) }
}
