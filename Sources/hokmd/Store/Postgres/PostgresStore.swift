package import Core
package import Keys
package import StoreMessages

/// The store in PostgreSQL, as its primary uses it. Every method blocks.
package final class PostgresStore: SharedStorage {
    package let session: PostgresSession
    /// The size of all tables and indexes at the latest `inspect`.
    package private(set) var bytes = 0
    /// As it was last read or written.
    private(set) var record = StoreRecord()
    private(set) var ciphers = RoomCiphers()
    private var isOwner = false
    private var cache = RowCache()
    /// Whether a room may be sealed with another key than the primary one.
    private var needsReseal = true
    private let sizeMax: Int

    /// More than `Deliveries` asks for with its least window, so that one read serves its growing limits.
    private static let scheduleReadMin = 32
    /// About a batch.
    private static let roomsPerReseal = 200

    /// - Parameter sizeMax: in bytes, for the entries.
    package init(_ session: PostgresSession, sizeMax: Int, keyring: Keyring) {
        self.session = session
        self.sizeMax = sizeMax
        ciphers.use(keyring)
    }

    // MARK: Ownership

    package var owned: DatabaseState? { isOwner ? record.state : nil }
    /// Whether a `store.db` had the same rows, and no node has committed since.
    package var isCopy: Bool { record.summary.isCopy }

    package func inspect() throws(StoreFailure) -> DatabaseState {
        guard try session.findSchema(mayCreate: false) else {
            isOwner = false
            record = StoreRecord()
            return record.state
        }
        let rows = try session.query(
            """
            SELECT \(StoreRecord.columns), hokmd.size(), current_setting('transaction_read_only')
            FROM hokmd.store WHERE id
            """)
        let found = try StoreRecord(rows)
        isOwner = isOwner && found.token == record.token
        record = found
        bytes = Int(rows[0].integer(5))
        guard rows[0].text(6) == "off" else {
            session.close()
            throw StoreFailure("it is read-only")
        }
        return record.state
    }

    package func acquire(for owner: DatabaseOwner, from former: DatabaseOwner) throws(StoreFailure)
        -> DatabaseState
    {
        isOwner = false
        cache = RowCache()
        needsReseal = true
        _ = try session.findSchema(mayCreate: true)
        let numbers = [
            former.lineage, former.view, owner.lineage, owner.view, .random(in: 1..<1 << 62),
        ]
        record = try StoreRecord(
            session.query(
                "SELECT \(StoreRecord.columns) FROM hokmd.claim($1, $2, $3, $4, $5)",
                numbers.map(PostgresValue.bits)))
        isOwner = true
        return record.state
    }

    package func confirm() throws(StoreFailure) { try fenced("SELECT hokmd.holds($1)") }

    /// Runs a statement whose first parameter is the fencing token. If it fails, this node no longer owns the database.
    @discardableResult
    private func fenced(_ statement: String, _ values: [PostgresValue] = []) throws(StoreFailure)
        -> [PostgresRow]
    {
        try requireOwnership()
        isOwner = false
        let rows = try session.query(statement, [.integer(record.token)] + values)
        isOwner = true
        return rows
    }

    private func requireOwnership() throws(StoreFailure) {
        guard isOwner else { throw StoreFailure("this node has not acquired the database") }
    }

    // MARK: Reading

    package func header() -> StoreHeader { record.summary.header }

    package func usage() -> StoreUsage {
        var usage = record.summary.usage
        usage.excessBytes -= sizeMax
        return usage
    }

    package func prefetch(_ keys: [StoreRow.Key]) throws(StoreFailure) {
        try requireOwnership()
        cache.trim()
        var codes = [Int64]()
        var texts = [String]()
        var users = [Int64]()
        var found = [StoreRow.Key: RowCache.Value]()
        for key in keys where cache[key] == nil {
            switch key {
            case .room(let code): codes.append(Int64(code))
            case .entry(let text): texts.append(text)
            case .revocation(let user): users.append(Int64(clamping: user))
            case .header: continue
            }
            found[key] = .absent
        }
        guard !found.isEmpty else { return }
        var statement = "SELECT * FROM hokmd.read($1, $2, $3)"
        var values: [PostgresValue] = [.array(codes), .array(texts)]
        if !users.isEmpty {
            statement +=
                " UNION ALL SELECT NULL, value, NULL, NULL, -1 FROM hokmd.revocations WHERE id = ANY ($4)"
            values.append(.array(users))
        }
        for row in try fenced(statement, values) {
            if row.bytes(4).isEmpty {
                found[.entry(row.text(0))] = .entry(try StoredEntry(row))
            } else if row.integer(4) < 0 {
                let revocation = try Revocation(row.bytes(1), in: "revocations")
                found[.revocation(revocation.user)] = .revocation(revocation)
            } else {
                found[.room(UInt32(clamping: row.bits(4)))] = .room(sealed: row.bytes(2))
            }
        }
        for (key, value) in found { cache.put(value, for: key) }
    }

    private func value(_ key: StoreRow.Key) throws(StoreFailure) -> RowCache.Value? {
        if isOwner, let known = cache[key] { return known }
        try prefetch([key])
        return cache[key]
    }

    package func room(_ code: RoomID) throws(StoreFailure) -> SavedRoom? {
        guard case .room(let sealed)? = try value(.room(code.number)) else { return nil }
        return try ciphers.open(sealed, of: code)
    }

    package func entry(_ key: String) throws(StoreFailure) -> StoredEntry? {
        if case .entry(let stored)? = try value(.entry(key)) { stored } else { nil }
    }

    package func roomCodes() throws(StoreFailure) -> [RoomID] {
        try fenced("SELECT code FROM hokmd.rooms WHERE hokmd.holds($1) ORDER BY code")
            .map(RoomID.init(_:))
    }

    package func revocation(of user: UInt64) throws(StoreFailure) -> Revocation? {
        if case .revocation(let revocation)? = try value(.revocation(user)) {
            revocation
        } else {
            nil
        }
    }

    /// The caller reads their rooms next.
    package func orders(after key: String, limit: Int) throws(StoreFailure) -> [SiteEntry] {
        let orders = try entries(
            "stage = 0 AND key > $2 ORDER BY key LIMIT $3", [.text(key), .integer(limit)]
        ).map(\.entry)
        try prefetch(orders.compactMap { $0.room.map { .room($0.number) } })
        return orders
    }

    package func schedule(limit: Int) throws(StoreFailure) -> [(key: String, due: ScheduleTime)] {
        if isOwner, let known = cache.schedule, limit <= known.limit {
            return Array(known.items.prefix(limit))
        }
        let count = max(limit, Self.scheduleReadMin)
        let items = try fenced(
            """
            SELECT key, due FROM hokmd.entries WHERE hokmd.holds($1) AND due IS NOT NULL
            ORDER BY due, key LIMIT $2
            """, [.integer(count)]
        ).map { (key: $0.text(0), due: ScheduleTime(milliseconds: $0.integer(1))) }
        cache.schedule = (items, count)
        try prefetch(items.map { .entry($0.key) })
        return Array(items.prefix(limit))
    }

    package func oldest(_ stage: StoredEntry.Stage, before: StoreTime, limit: Int)
        throws(StoreFailure) -> [StoredEntry]
    {
        try entries(
            "stage = $2 AND stored_at < $3 ORDER BY stored_at, key LIMIT $4",
            [.integer(stage.rawValue), .integer(before.milliseconds), .integer(limit)])
    }

    private func entries(_ clauses: String, _ values: [PostgresValue]) throws(StoreFailure)
        -> [StoredEntry]
    {
        try fenced(
            "SELECT \(StoredEntry.columns) FROM hokmd.entries WHERE hokmd.holds($1) AND \(clauses)",
            values
        ).map(StoredEntry.init(_:))
    }

    // MARK: Writing

    package func write(_ batch: StoreBatch) throws(StoreFailure) {
        try DiskState(position: record.summary.position).requireBase(of: [batch])
        try write(batch.rows, at: batch.position, isCopy: false)
    }

    package func write(_ rows: [StoreRow], at position: StorePosition?, isCopy: Bool)
        throws(StoreFailure)
    {
        var summary = record.summary
        var changes = RowChanges()
        var written = [StoreRow.Key: RowCache.Value]()
        var changesSchedule = false
        summary.position = position
        summary.isCopy = isCopy
        let last = Dictionary(zip(rows.map(\.key), rows.indices)) { $1 }
        try prefetch(Array(last.keys))
        for row in last.values.sorted().map({ rows[$0] }) {
            switch row {
            case .header(let header): summary.header = header
            case .revocation(let revocation):
                changes.put(revocation)
                written[row.key] = .revocation(revocation)
            case .room(let code, let room):
                let sealed = try room.map { room throws(StoreFailure) in
                    try ciphers.seal(room, of: code)
                }
                if case .room? = try value(row.key) { summary.usage.rooms -= 1 }
                if room != nil { summary.usage.rooms += 1 }
                changes.put(room: code.number, sealed: sealed)
                written[row.key] = sealed.map { .room(sealed: $0) } ?? .absent
            case .entry(let key, let new):
                let former = try entry(key)
                if let former { summary.usage.count(former, times: -1) }
                if let new { summary.usage.count(new, times: 1) }
                changes.replace(former, by: new)
                changesSchedule = changesSchedule || former?.due != nil || new?.due != nil
                written[row.key] = new.map { .entry($0) } ?? .absent
            }
        }
        let arguments = [.bytes(summary.checkedBytes)] + changes.arguments
        let numbers = (0...arguments.count).map { "$\($0 + 1)" }.joined(separator: ",")
        try fenced("SELECT hokmd.write(\(numbers))", arguments)
        record.token += 1
        record.summary = summary
        for (key, value) in written { cache.put(value, for: key) }
        if changesSchedule { cache.schedule = nil }
    }

    /// Replaces all rows in one transaction, which commits only if `fill` returns. The caller must own the database.
    package func replaceAll(by fill: () throws -> Void) throws {
        defer {
            session.close()
            isOwner = false
        }
        try session.execute(
            """
            BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL statement_timeout = 0;
            SET LOCAL lock_timeout = '10s'
            """)
        record.summary = PostgresSummary()
        cache = RowCache()
        // From this write on, the transaction holds the lock on the fencing token.
        try write([], at: nil, isCopy: true)
        try session.execute("TRUNCATE \(PostgresSchema1.dataTables)")
        try fill()
        try confirm()
        try session.execute("ANALYZE \(PostgresSchema1.dataTables); COMMIT")
    }

    // MARK: Keys

    package func use(_ keyring: Keyring) {
        ciphers.use(keyring)
        needsReseal = true
    }

    package func unreadableRooms() throws(StoreFailure) -> [RoomID] {
        try rooms(notSealedWith: ciphers.prefixes)
    }

    /// Encrypts all rooms with the active key, if this node owns the database.
    package func reseal() throws(StoreFailure) {
        guard needsReseal, isOwner else { return }
        var codes = try rooms(notSealedWith: Array(ciphers.prefixes.prefix(1)))[...]
        while case let page = codes.prefix(Self.roomsPerReseal), !page.isEmpty {
            try prefetch(page.map { .room($0.number) })
            let rows = try page.map { code throws(StoreFailure) in
                StoreRow.room(code, try room(code))
            }
            try write(rows, at: record.summary.position, isCopy: isCopy)
            codes.removeFirst(page.count)
        }
        needsReseal = false
    }

    /// Throws unless this node owns the database.
    package func isSealed(with key: Key) throws(StoreFailure) -> Bool {
        guard isOwner, let prefix = (try? RecordCipher(key))?.prefix else {
            throw StoreFailure("this node has not acquired the database")
        }
        guard ciphers.prefixes.first == prefix else { return false }
        return try rooms(notSealedWith: [prefix]).isEmpty
    }

    private func rooms(notSealedWith prefixes: [[UInt8]]) throws(StoreFailure) -> [RoomID] {
        try fenced(
            "SELECT code FROM hokmd.rooms WHERE hokmd.holds($1) AND substr(sealed, 1, 4) <> ALL ($2)",
            [.array(prefixes)]
        ).map(RoomID.init(_:))
    }
}

extension Revocation {
    init(_ row: PostgresRow) throws(StoreFailure) {
        try self.init(row.bytes(0), in: "revocations")
    }
}
