package import Core
package import Keys
package import StoreMessages

/// A replica's disk: `store.db` in the state directory. Every method blocks, opens the file if
/// necessary, and has an index for its query.
///
/// Without the key of the stored rooms, `state` and all writes fail, and entries stay readable.
package final class ReplicaFile: ReplicaStorage, StoreReader {
    package static let name = "store.db"

    private let folder: ReplicaFolder
    private let logBytesMax, entryBytesMax: Int
    private var resealAt = ContinuousClock.now
    /// The codes of the rooms at one position. Each view needs them, and the query reads all rooms.
    private var listed: (position: StorePosition?, codes: Set<RoomID>)?

    /// A resync has been abandoned if it has had no step for this time.
    private static let draftIdleMax = Duration.seconds(300)
    /// An attempt to change the key rewrites all rooms, so a full disk must not cause many.
    private static let resealInterval = Duration.seconds(5)

    /// - Parameter sizeMax: in bytes, for the entries and both logs. The rooms are extra.
    package init(folder: String, sizeMax: Int, keyring: Keyring) {
        let writeAhead = min(sizeMax / 16, 4 << 20)
        self.folder = ReplicaFolder(folder, keyring: keyring, writeAheadBytesMax: writeAhead)
        logBytesMax = min(sizeMax / 8, 16 << 20)
        // The usage is an estimate, and pruning leaves pages partly empty.
        entryBytesMax = sizeMax - logBytesMax - 2 * writeAhead - sizeMax / 10
    }

    /// The size of the file with its write-ahead log.
    package var bytes: Int { folder.files.bytes }
    /// Why this process has last discarded data, for operators.
    package var loss: String? { folder.loss }

    /// Fails as `state` does, for a caller that must tell the problems apart.
    package func open() throws(StoreProblem) {
        try folder.attempt { open throws(StoreProblem) in
            guard open.tables.hasRoomsKey else { throw .otherKey }
        }
    }

    /// Encrypts an open file with the active key. If that fails, `maintain` and writes try again.
    package func use(_ keyring: Keyring) {
        folder.keyring = keyring
        resealAt = .now
        maintain()
    }

    /// Continues as a damaged disk with only the entries. It needs no key.
    package func discardRooms(because reason: String) throws(StoreProblem) {
        try folder.discardRooms(because: reason)
    }

    /// Whether the files were copied since they were last used, and `acceptCopy` has not been called.
    package var isCopy: Bool { folder.isCopy }
    package func acceptCopy() { folder.acceptCopy() }

    /// Turns the file of another cluster into a `ForeignFile`.
    ///
    /// - Returns: false if a resync is about to do that.
    package func retire(unlessOf lineage: UInt64) throws(StoreProblem) -> Bool {
        guard try folder.isForeign(to: lineage) else { return true }
        guard folder.draft == nil else { return false }
        try folder.retireForeignFile()
        return true
    }

    /// Deletes the file of a former replica if it still has what that erasure has taken from the store.
    package func discard(ifBefore erasure: Revocation, lineage: UInt64, view: UInt64)
        throws(StoreFailure)
    {
        try translating { () throws(StoreProblem) in
            try folder.discard(ifBefore: erasure, lineage: lineage, view: view)
        }
    }

    /// Call it after jobs, and each second. It does not open the file.
    package func maintain() {
        if let time = folder.draft?.writtenAt, time + Self.draftIdleMax < .now {
            folder.draft = nil
        }
        guard folder.connection != nil else { return }
        if resealAt <= .now, (try? folder.attempt(reseal)) == nil {
            resealAt = .now + Self.resealInterval
        }
        // `attempt` records a failure, and the next second repeats the work.
        try? folder.attempt { open throws(StoreProblem) in try open.maintain() }
    }

    /// Leaves the file to the next process. A later read or write opens it again.
    package func close() { folder.close() }

    // MARK: Reading

    package func state() throws(StoreFailure) -> DiskState {
        try translating(open)
        return try reading { $0.summary.state }
    }

    package func header() throws(StoreFailure) -> StoreHeader { try reading { $0.summary.header } }

    package func usage() throws(StoreFailure) -> StoreUsage {
        var usage = try reading { $0.summary.usage }
        usage.excessBytes -= entryBytesMax
        return usage
    }

    package func room(_ code: RoomID) throws(StoreFailure) -> SavedRoom? {
        try reading { tables throws(StoreProblem) in try tables.rooms.room(code) }
    }

    package func roomCodes() throws(StoreFailure) -> [RoomID] {
        let summary = try reading { $0.summary }
        if let listed, listed.position == summary.state.position,
            listed.codes.count == summary.usage.rooms
        {
            return listed.codes.sorted { $0.number < $1.number }
        }
        let codes = try reading { tables throws(StoreProblem) in try tables.roomCodes() }
        listed = (summary.state.position, Set(codes))
        return codes
    }

    package func entry(_ key: String) throws(StoreFailure) -> StoredEntry? {
        try reading { tables throws(StoreProblem) in try tables.entry(key) }
    }

    package func revocation(of user: UInt64) throws(StoreFailure) -> Revocation? {
        try reading { tables throws(StoreProblem) in try tables.revocation(of: user) }
    }

    package func orders(after key: String, limit: Int) throws(StoreFailure) -> [SiteEntry] {
        try entries(
            "INDEXED BY orders WHERE stage = 0 AND key > ? ORDER BY key LIMIT ?",
            [.text(key), .number(limit)]
        ).map(\.entry)
    }

    package func schedule(limit: Int) throws(StoreFailure) -> [(key: String, due: ScheduleTime)] {
        try read(
            "SELECT key, due FROM entries WHERE due IS NOT NULL ORDER BY due, key LIMIT ?",
            [.number(limit)]
        ) { ($0.text(0), ScheduleTime(milliseconds: $0.integer(1))) }
    }

    package func oldest(_ stage: StoredEntry.Stage, before: StoreTime, limit: Int)
        throws(StoreFailure) -> [StoredEntry]
    {
        try reading { tables throws(StoreProblem) in
            try tables.oldest(stage, before: before, limit: limit)
        }
    }

    package func batches(after: StorePosition, bytesMax: Int) throws(StoreFailure) -> [StoreBatch]?
    {
        try reading { tables throws(StoreProblem) in
            try tables.log.batches(after: after, bytesMax: bytesMax)
        }
    }

    package func rows(after: StoreRow.Key?, bytesMax: Int) throws(StoreFailure) -> [StoreRow] {
        try reading { tables throws(StoreProblem) in
            try tables.rows(after: after, bytesMax: bytesMax)
        }
    }

    // MARK: Writing

    package func write(_ batches: [StoreBatch], keepsLog: Bool) throws(StoreFailure) {
        try state().requireBase(of: batches)
        folder.draft = nil
        func apply(to tables: StoreTables) throws(StoreProblem) {
            for batch in batches {
                try tables.log.apply(batch, isForOthers: keepsLog, bytesMax: logBytesMax)
                tables.summary.state = DiskState(position: batch.position)
            }
        }
        let erasure = StoreRow.revocation(.erasureRecord).key
        let erases = batches.contains { $0.rows.contains { $0.key == erasure } }
        if erases { folder.removeReplaced() }
        try translating { () throws(StoreProblem) in
            try folder.attempt(reseal)
            try folder.attempt { open throws(StoreProblem) in
                if erases {
                    try open.erasingTransaction(apply)
                } else {
                    try open.transaction(apply)
                }
            }
        }
        for batch in batches where listed?.position == batch.base {
            listed?.position = batch.position
            for case .room(let code, let room) in batch.rows {
                if room == nil { listed?.codes.remove(code) } else { listed?.codes.insert(code) }
            }
        }
    }

    package func writeDraft(_ rows: [StoreRow], begins: Bool) throws(StoreFailure) {
        try translating(open)
        if begins { try translating(folder.beginDraft) }
        guard let draft = folder.draft.take() else { throw .noDraft }
        try translating { () throws(StoreProblem) in for row in rows { try draft.put(row) } }
        folder.draft = draft
    }

    /// Fails if the disk could not take a resync now. It changes no data.
    package func probe() throws(StoreFailure) {
        try translating(open)
        guard folder.draft == nil else { return }
        try translating { () throws(StoreProblem) in
            _ = try StoreDraft(of: folder.files, key: folder.keyring.primary)
        }
    }

    package func installDraft(at position: StorePosition) throws(StoreFailure) {
        let former = try state().position
        guard folder.draft != nil else { throw .noDraft }
        try translating { () throws(StoreProblem) in
            try folder.installDraft(at: position, over: former, entryBytesMax: entryBytesMax)
        }
    }

    /// True also if there is no file. It encrypts the rooms anew if that is due.
    package func isSealed(with key: Key) throws(StoreFailure) -> Bool {
        try translating { () throws(StoreProblem) in
            if folder.connection == nil, try !folder.files.exists() { return true }
            return try folder.attempt { open throws(StoreProblem) in
                try reseal(open)
                return open.tables.summary.keyID == key.id
            }
        }
    }

    private func reseal(_ open: StoreConnection) throws(StoreProblem) {
        let key = folder.keyring.primary
        guard open.tables.summary.keyID != key.id else { return }
        try open.transaction { tables throws(StoreProblem) in try tables.reseal(with: key) }
    }

    // MARK: Queries for the site and the operator, without pruned results

    package func hasResult(_ id: String) throws(StoreFailure) -> Bool {
        try entry(id).map { $0.entry.isResult && !$0.entry.isPruned } ?? false
    }

    package func results(after start: EventPosition, limit: Int) throws(StoreFailure)
        -> [SiteEntry]
    {
        try entries(
            "WHERE event = 'match.ended' AND (time, key) > (?, ?) ORDER BY time, key LIMIT ?",
            [.number(start.time), .text(start.key), .number(limit)]
        ).map(\.entry)
    }

    package func events(
        of user: UInt64, after start: EventPosition, resultsOnly: Bool, limit: Int
    )
        throws(StoreFailure) -> [StoredEntry]
    {
        try reading { tables throws(StoreProblem) in
            try UserIndex(tables: tables).events(
                of: user, after: start, resultsOnly: resultsOnly, limit: limit)
        }
    }

    package func revocations(after start: Revocation, limit: Int) throws(StoreFailure)
        -> [Revocation]
    {
        try reading { tables throws(StoreProblem) in
            try tables.revocations(
                "WHERE (stored_at, id) > (?, ?) ORDER BY stored_at, id LIMIT ?",
                [.integer(start.storedAt.milliseconds), .number(start.user), .number(limit)])
        }
    }

    package func events(after start: EventPosition, undeliveredOnly: Bool, limit: Int)
        throws(StoreFailure) -> [EventPosition]
    {
        try read(
            """
            SELECT time, key FROM entries \
            \(undeliveredOnly ? "INDEXED BY undelivered WHERE delivered = 0 AND" : "WHERE") \
            event IS NOT NULL AND (time, key) > (?, ?) ORDER BY time, key LIMIT ?
            """, [.number(start.time), .text(start.key), .number(limit)]
        ) { EventPosition(time: UInt64(clamping: $0.integer(0)), key: $0.text(1)) }
    }

    package func backlog() throws(StoreFailure) -> Backlog? {
        let count = try usage().undelivered
        let now = try header().time
        return try entries(
            "INDEXED BY undelivered WHERE event IS NOT NULL AND delivered = 0 ORDER BY time LIMIT 1",
            []
        ).first?.backlog(of: count, at: now)
    }

    package func eventCounts(in seconds: Range<Int64>) throws(StoreFailure) -> [MinuteCount] {
        try read(
            """
            SELECT time / 60, count(*) FROM entries \
            WHERE event IS NOT NULL AND time >= ? AND time < ? GROUP BY 1
            """, [.integer(seconds.lowerBound), .integer(seconds.upperBound)]
        ) { ($0.integer(0), $0.integer(1)) }
    }

    /// Runs a query on the tables of `StoreSchema`.
    package func read<Value>(
        _ text: String, _ values: [Database.Value],
        _ decode: (Database.Row) throws(StoreProblem) -> Value
    ) throws(StoreFailure) -> [Value] {
        try reading { tables throws(StoreProblem) in try tables.read(text, values, decode) }
    }

    private func entries(_ clauses: String, _ values: [Database.Value]) throws(StoreFailure)
        -> [StoredEntry]
    {
        try reading { tables throws(StoreProblem) in try tables.entries(clauses, values) }
    }

    private func reading<Value>(_ body: (StoreTables) throws(StoreProblem) -> Value)
        throws(StoreFailure) -> Value
    {
        try translating { () throws(StoreProblem) in
            try folder.attempt { open throws(StoreProblem) in try body(open.tables) }
        }
    }

    private func translating<Value>(_ body: () throws(StoreProblem) -> Value) throws(StoreFailure)
        -> Value
    {
        do { return try body() } catch {
            let kind: StoreFailure.Kind =
                error == .full ? .full : error.isPermanent ? .damaged : .other
            throw StoreFailure(error.description(for: Self.name), kind: kind)
        }
    }
}
