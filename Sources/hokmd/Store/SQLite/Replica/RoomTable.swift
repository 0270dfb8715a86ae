internal import Core
internal import StoreMessages

/// Reads and writes the table `rooms` of a `store.db`. The `BatchLog` has the later moves of open rooms.
struct RoomTable {
    let tables: StoreTables

    func room(_ code: RoomID) throws(StoreProblem) -> SavedRoom? {
        if let open = try tables.log.openRoom(code) { return open }
        return try tables.read(
            "SELECT * FROM rooms WHERE id = ?", [.number(code.number)], room(in:)
        ).first
    }

    func room(in row: Database.Row) throws(StoreProblem) -> SavedRoom {
        let stored = try RoomRow(plain: tables.unseal(row))
        let room =
            switch stored.form {
            case .whole: stored.saved
            case .open: tables.openRooms[try RoomID(row: row)]?.latest
            case .difference: stored.room(over: try base(of: row.integer(0)))
            }
        guard let room else { throw .damaged }
        return room
    }

    /// The rows of the open rooms.
    func openBases() throws(StoreProblem) -> [(code: RoomID, base: SavedRoom, start: UInt64)] {
        var bases: [(code: RoomID, base: SavedRoom, start: UInt64)] = []
        _ = try tables.read("SELECT * FROM rooms") { row throws(StoreProblem) in
            let stored = try RoomRow(plain: tables.unseal(row))
            guard case .open(let start) = stored.form else { return }
            bases.append((try RoomID(row: row), stored.saved, start))
        }
        return bases
    }

    private func base(of id: Int64) throws(StoreProblem) -> [UInt8]? {
        try tables.read(
            "SELECT * FROM bases WHERE id = ?", [.integer(StoreSchema.basesStart + id)],
            tables.unseal
        ).first
    }

    /// Writes or deletes a room, in the caller's transaction.
    ///
    /// - Parameter start: the number of the batch, if this record becomes the base of an open room.
    func put(_ room: SavedRoom?, at code: RoomID, openSince start: UInt64? = nil)
        throws(StoreProblem)
    {
        let id = Int64(code.number)
        let former: [Void] = try tables.read("SELECT 1 FROM rooms WHERE id = ?", [.integer(id)]) {
            _ in
        }
        tables.summary.usage.rooms += (room == nil ? 0 : 1) - former.count
        try tables.run("DELETE FROM bases WHERE id = ?", [.integer(StoreSchema.basesStart + id)])
        guard let room else {
            return try tables.run("DELETE FROM rooms WHERE id = ?", [.integer(id)])
        }
        try tables.seal(RoomRow(room, openSince: start).plainBytes, id: id, into: "rooms")
    }

    /// Writes each room whole that release 0.6.0 has stored as a difference, in the caller's transaction.
    func removeBases() throws(StoreProblem) {
        let codes = try tables.read(
            "SELECT id - ? FROM bases", [.integer(StoreSchema.basesStart)], RoomID.init(row:))
        for code in codes { try put(room(code), at: code) }
    }

    /// Passes the intact rooms of a damaged file to `keep`.
    ///
    /// - Parameter end: the number of the file's latest batch.
    /// - Returns: the number of rooms that are lost.
    static func salvage(
        _ old: Database, end: UInt64, ciphers: [RecordCipher],
        keep: (StoreRow) throws(StoreProblem) -> Void
    ) throws(StoreProblem) -> Int {
        func open(_ row: Database.Row) -> [UInt8]? {
            ciphers.compactMap { try? $0.open(row.bytes(1), row: row.integer(0)) }.first
        }
        var bases = [Int64: [UInt8]]()
        var replay = LogReplay()
        var lost = 0
        try Salvage.read("bases", of: old) { row in
            if let base = open(row) { bases[row.integer(0) - StoreSchema.basesStart] = base }
        }
        try Salvage.read("log", of: old) { row in
            if let logged = try? open(row).map(LoggedBatch.init(plain:)) { replay.add(logged) }
        }
        func room(in row: Database.Row) throws(StoreProblem) -> SavedRoom? {
            guard let stored = try open(row).map(RoomRow.init(plain:)) else { return nil }
            guard case .open(let start) = stored.form else {
                return stored.room(over: bases[row.integer(0)])
            }
            return replay.room(try RoomID(row: row), base: stored.saved, start: start, end: end)
        }
        try Salvage.read("rooms", of: old) { row throws(StoreProblem) in
            if let room = try room(in: row) {
                try keep(.room(RoomID(row: row), room))
            } else {
                lost += 1
            }
        }
        return lost
    }
}

/// A value of the table `rooms`: a `SavedRoom`, and then its `Form`, which its length identifies.
private struct RoomRow: WireValue {
    enum Form {
        /// No bytes.
        case whole
        /// 8 bytes: the number of the batch that has made it the base of an open room.
        case open(start: UInt64)
        /// More bytes, which only release 0.6.0 writes. The `record` is an LZ4 block, and its dictionary is the row of
        /// the table `bases` that has this `ShortHash`.
        case difference(base: UInt64, recordBytes: Int)
    }

    let saved: SavedRoom
    let form: Form

    init(_ room: SavedRoom, openSince start: UInt64?) {
        saved = room
        form = start.map(Form.open) ?? .whole
    }

    /// Nil if the row needs another base.
    func room(over base: [UInt8]?) -> SavedRoom? {
        guard case .difference(let hash, let recordBytes) = form else { return saved }
        guard let base, ShortHash.number(of: base) == hash else { return nil }
        return saved.expanded(over: base, to: recordBytes)
    }

    func write(to writer: inout WireWriter) {
        saved.write(to: &writer)
        if case .open(let start) = form { writer.fixed(start) }
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        saved = try SavedRoom(from: &reader)
        form =
            switch reader.remaining {
            case 0: .whole
            case 8: .open(start: try reader.fixed())
            default:
                .difference(
                    base: try reader.fixed(), recordBytes: try reader.count(max: Int(Int32.max)))
            }
    }
}
