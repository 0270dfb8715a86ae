internal import ClusterModel
internal import Core
internal import Keys
internal import StoreMessages

/// Reads and writes the rows of an open `store.db`, or of its draft. Every method blocks.
///
/// Invariant: `summary` counts the rows, and `key` has sealed all rooms, bases and batches.
final class StoreTables {
    let database: Database
    /// With the changes of the running transaction.
    var summary = Summary()
    /// Nil while this node lacks the key.
    var sealing: (key: Key, cipher: RecordCipher)?
    /// Whether every writer of the file has overwritten what it deleted. Release 0.4.0 does not.
    var isWiped = false
    var openRooms = OpenRooms()
    /// Whether the file has open rooms that `openRooms` still lacks.
    var hasUnreadMoves = false
    /// Whether the log may have whole batches, from which other replicas catch up.
    var isLogForOthers = true
    var userEvents = UserIndex.Recent()
    let codec = CopyCodec()
    private var statements: [String: Database.Statement] = [:]

    /// A scan holds at most so many rows more than it returns.
    private static let rowsPerQuery = 16

    init(_ database: Database) { self.database = database }

    var rooms: RoomTable { RoomTable(tables: self) }
    var log: BatchLog { BatchLog(tables: self) }
    var hasRoomsKey: Bool { sealing != nil || summary.usage.rooms == 0 }

    func use(_ key: Key) throws(StoreProblem) {
        sealing = (key, try RecordCipher(key))
        summary.keyID = key.id
    }

    // MARK: Reading

    func read<Value>(
        _ text: String, _ values: [Database.Value] = [],
        _ decode: (Database.Row) throws(StoreProblem) -> Value
    ) throws(StoreProblem) -> [Value] {
        let statement =
            if let known = statements[text] { known } else { try database.prepare(text) }
        statements[text] = statement
        var rows: [Value] = []
        try database.query(statement, values) { row throws(StoreProblem) in
            rows.append(try decode(row))
        }
        return rows
    }

    func entries(_ clauses: String, _ values: [Database.Value]) throws(StoreProblem)
        -> [StoredEntry]
    {
        try read("SELECT * FROM entries " + clauses, values, StoredEntry.init(row:))
    }

    func oldest(_ stage: StoredEntry.Stage, before: StoreTime, limit: Int) throws(StoreProblem)
        -> [StoredEntry]
    {
        try entries(
            "INDEXED BY ages WHERE stage = ? AND stored_at < ? ORDER BY stored_at, key LIMIT ?",
            [.number(stage.rawValue), .integer(before.milliseconds), .number(limit)])
    }

    func entry(_ key: String) throws(StoreProblem) -> StoredEntry? {
        try entries("WHERE key = ?", [.text(key)]).first
    }

    func revocations(_ clauses: String, _ values: [Database.Value]) throws(StoreProblem)
        -> [Revocation]
    {
        try read("SELECT value FROM revocations " + clauses, values) { row throws(StoreProblem) in
            try Revocation(checked: row.bytes(0))
        }
    }

    func revocation(of user: UInt64) throws(StoreProblem) -> Revocation? {
        try revocations("WHERE id = ?", [.number(user)]).first
    }

    func erasureRecord() throws(StoreProblem) -> Revocation? {
        try revocation(of: Revocation.erasureRecord.user)
    }

    func roomCodes() throws(StoreProblem) -> [RoomID] {
        let codes = try read("SELECT id FROM rooms ORDER BY id", [], RoomID.init(row:))
        guard codes.count == summary.usage.rooms else { throw .damaged }
        return codes
    }

    /// A damaged page can hide rows from a scan without an error. So the last step counts them.
    func rows(after start: StoreRow.Key?, bytesMax: Int) throws(StoreProblem) -> [StoreRow] {
        var page = [StoreRow]()
        var last = start
        var bytes = 0
        while case let found = try someRows(after: last), !found.isEmpty {
            for row in found {
                guard row.key != last else { throw .damaged }
                page.append(row)
                last = row.key
                bytes = bytes + row.byteCount
                if bytes >= bytesMax { return page }
            }
        }
        guard try database.integer("SELECT count(*) FROM rooms") == summary.usage.rooms,
            try database.integer("SELECT count(*) FROM entries WHERE key >= ''")
                == summary.entryRows
        else { throw .damaged }
        return page
    }

    private func someRows(after key: StoreRow.Key?) throws(StoreProblem) -> [StoreRow] {
        let limit = Database.Value.number(Self.rowsPerQuery)
        func rooms(after id: Int64) throws(StoreProblem) -> [StoreRow] {
            try log.loadOpenRooms()
            let rooms = try read(
                "SELECT * FROM rooms WHERE id > ? ORDER BY id LIMIT ?", [.integer(id), limit]
            ) {
                row throws(StoreProblem) in
                try StoreRow.room(RoomID(row: row), self.rooms.room(in: row))
            }
            return rooms.isEmpty ? try revoked(after: -1) : rooms
        }
        func revoked(after id: Int64) throws(StoreProblem) -> [StoreRow] {
            let found = try revocations("WHERE id > ? ORDER BY id LIMIT ?", [.integer(id), limit])
            return found.isEmpty ? try someRows(after: .entry("")) : found.map { .revocation($0) }
        }
        switch key {
        case nil: return [.header(summary.header)]
        case .header: return try rooms(after: -1)
        case .room(let number): return try rooms(after: Int64(number))
        case .revocation(let user): return try revoked(after: Int64(clamping: user))
        case .entry(let key):
            return try entries("WHERE key > ? ORDER BY key LIMIT ?", [.text(key), limit])
                .map { .entry($0.entry.key, $0) }
        }
    }

    /// Opens the seal of a row of `rooms`, `bases` or `log`.
    func unseal(_ row: Database.Row) throws(StoreProblem) -> [UInt8] {
        guard let sealing else { throw .otherKey }
        return try sealing.cipher.open(row.bytes(1), row: row.integer(0))
    }

    // MARK: Writing, in the caller's transaction

    func run(_ text: String, _ values: [Database.Value] = []) throws(StoreProblem) {
        _ = try read(text, values) { _ in }
    }

    func put(_ row: StoreRow) throws(StoreProblem) {
        switch row {
        case .header(let header): summary.header = header
        case .room(let code, let room): try rooms.put(room, at: code)
        case .revocation(let new):
            try run(
                "REPLACE INTO revocations VALUES (?, ?, ?)",
                [.number(new.user), .integer(new.storedAt.milliseconds), .blob(new.checkedBytes)])
        case .entry(let key, let new):
            let former = try entry(key)
            let index = UserIndex(tables: self)
            if let former { try index.update(former.entry, isAdded: false) }
            for case (let stored?, let sign) in [(former, -1), (new, 1)] {
                summary.usage.count(stored, times: sign)
                summary.entryRows += sign
            }
            guard let new else { return try run("DELETE FROM entries WHERE key = ?", [.text(key)]) }
            // The row moves to the end. If a pruned result stayed in place, it would free no page.
            try run(
                "REPLACE INTO entries VALUES (NULL,?,?,?,?,?,?,?,?)",
                new.indexed + [.blob(new.checkedBytes)])
            try index.update(new.entry, isAdded: true)
        }
    }

    /// Seals all rooms and batches with another key. A file without rooms does not need the former.
    func reseal(with key: Key) throws(StoreProblem) {
        let former = sealing?.cipher
        guard hasRoomsKey else { throw .otherKey }
        if former == nil { try log.empty() }
        try use(key)
        for table in ["rooms", "bases", "log"] {
            for id in try read("SELECT id FROM \(table)", [], { $0.integer(0) }) {
                guard let former else { throw .otherKey }
                let values = try read("SELECT value FROM \(table) WHERE id = ?", [.integer(id)]) {
                    row throws(StoreProblem) in try former.open(row.bytes(0), row: id)
                }
                for value in values { try seal(value, id: id, into: table) }
            }
        }
    }

    func commit(withSpare: Bool) throws(StoreProblem) {
        summary.commit += 1
        let value = Database.Value.blob(summary.checkedBytes)
        try run("REPLACE INTO summary VALUES (1, ?)", [value])
        if isWiped { try run("REPLACE INTO summary VALUES (2, ?)", [.number(summary.commit)]) }
        if withSpare { try run("REPLACE INTO spare VALUES (1, ?)", [value]) }
        if openRooms.changesFormat {
            let format = openRooms.isEmpty ? StoreSchema.version : StoreSchema.versionWithOpenRooms
            try database.execute("PRAGMA user_version = \(format)")
        }
        try run("COMMIT")
        openRooms.commit()
    }

    /// - Returns: the size with the seal.
    @discardableResult
    func seal(_ value: [UInt8], id: Int64, into table: String) throws(StoreProblem) -> Int {
        guard let sealed = sealing?.cipher.seal(value, row: id) else { throw .otherKey }
        try run("REPLACE INTO \(table) VALUES (?, ?)", [.integer(id), .blob(sealed)])
        return sealed.count
    }
}

extension RoomID {
    init(row: Database.Row) throws(StoreProblem) {
        guard let code = UInt32(exactly: row.integer(0)).flatMap(RoomID.init(number:)) else {
            throw .damaged
        }
        self = code
    }
}
