internal import ClusterModel
internal import Core
internal import StoreMessages

/// Reads and writes the rooms of a `store.db`: the table `rooms`, and the table `bases` behind it.
///
/// An exact room is written with each move, which changes some tens of its bytes. So its row has only the
/// difference to a *base*, an earlier record of that room. The row is useless without its base and the base without
/// its row, so damage to either costs that one room, and never brings back an older state.
struct RoomTable {
    let tables: StoreTables

    /// A longer difference causes a new base, about once in a hand. Several rows of this size share a page.
    private static let differenceBytesMax = 200

    func room(_ code: RoomID) throws(StoreProblem) -> SavedRoom? {
        try tables.read("SELECT * FROM rooms WHERE id = ?", [.number(code.number)], room(in:)).first
    }

    func room(in row: Database.Row) throws(StoreProblem) -> SavedRoom {
        let stored = try RoomRow(plain: tables.unseal(row))
        let base = stored.difference == nil ? nil : try base(of: row.integer(0))
        guard let room = stored.room(over: base) else { throw .damaged }
        return room
    }

    private func base(of id: Int64) throws(StoreProblem) -> [UInt8]? {
        try tables.read(
            "SELECT * FROM bases WHERE id = ?", [.integer(StoreSchema.basesStart + id)],
            tables.unseal
        ).first
    }

    /// Writes or deletes a room, in the caller's transaction.
    func put(_ room: SavedRoom?, at code: RoomID) throws(StoreProblem) {
        let id = Int64(code.number)
        let former: [Void] = try tables.read("SELECT 1 FROM rooms WHERE id = ?", [.integer(id)]) {
            _ in
        }
        tables.summary.usage.rooms += (room == nil ? 0 : 1) - former.count
        if let room, room.isExact, room.record.count > Self.differenceBytesMax {
            return try putDifference(of: room, id: id)
        }
        try tables.run("DELETE FROM bases WHERE id = ?", [.integer(StoreSchema.basesStart + id)])
        guard let room else {
            return try tables.run("DELETE FROM rooms WHERE id = ?", [.integer(id)])
        }
        try tables.seal(room.plainBytes, id: id, into: "rooms")
    }

    private func putDifference(of room: SavedRoom, id: Int64) throws(StoreProblem) {
        let short = try base(of: id).map { RoomRow(room, against: $0, codec: tables.codec) }
        if let short, short.saved.record.count <= Self.differenceBytesMax {
            try tables.seal(short.plainBytes, id: id, into: "rooms")
        } else {
            try tables.seal(room.record, id: StoreSchema.basesStart + id, into: "bases")
            let row = RoomRow(room, against: room.record, codec: tables.codec)
            try tables.seal(row.plainBytes, id: id, into: "rooms")
        }
    }

    /// Replaces each base by the present record of its room, in the caller's transaction.
    func renewBases() throws(StoreProblem) {
        let codes = try tables.read(
            "SELECT id - ? FROM bases", [.integer(StoreSchema.basesStart)], RoomID.init(row:))
        for code in codes {
            let present = try room(code)
            try put(nil, at: code)
            try put(present, at: code)
        }
    }

    /// Passes the intact rooms of a damaged file to `keep`.
    ///
    /// - Returns: the number of rooms that are lost.
    static func salvage(
        _ old: Database, ciphers: [RecordCipher], keep: (StoreRow) throws(StoreProblem) -> Void
    ) throws(StoreProblem) -> Int {
        func open(_ row: Database.Row) -> [UInt8]? {
            ciphers.compactMap { try? $0.open(row.bytes(1), row: row.integer(0)) }.first
        }
        var bases = [Int64: [UInt8]]()
        var lost = 0
        try Salvage.read("bases", of: old) { row in
            if let base = open(row) { bases[row.integer(0) - StoreSchema.basesStart] = base }
        }
        try Salvage.read("rooms", of: old) { row throws(StoreProblem) in
            guard let bytes = open(row),
                let room = try RoomRow(plain: bytes).room(over: bases[row.integer(0)])
            else {
                lost += 1
                return
            }
            try keep(.room(RoomID(row: row), room))
        }
        return lost
    }
}

/// A value of the table `rooms`: a `SavedRoom`, which a `Difference` may follow.
private struct RoomRow: WireValue {
    struct Difference {
        /// The `ShortHash` of the base.
        let base: UInt64
        let recordBytes: Int
    }

    /// With a difference, its `record` is an LZ4 block whose dictionary is the base.
    private(set) var saved: SavedRoom
    private(set) var difference: Difference?

    init(_ room: SavedRoom, against base: [UInt8], codec: CopyCodec) {
        saved = room
        saved.record = codec.compress(room.record, against: base)
        difference = Difference(base: ShortHash.number(of: base), recordBytes: room.record.count)
    }

    /// Nil if the row needs another base.
    func room(over base: [UInt8]?) -> SavedRoom? {
        guard let difference else { return saved }
        guard let base, ShortHash.number(of: base) == difference.base,
            let record = CopyCodec.decompress(
                saved.record, against: base, byteCount: difference.recordBytes)
        else { return nil }
        var room = saved
        room.record = record
        return room
    }

    func write(to writer: inout WireWriter) {
        saved.write(to: &writer)
        guard let difference else { return }
        writer.fixed(difference.base)
        writer.count(difference.recordBytes)
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        saved = try SavedRoom(from: &reader)
        guard reader.remaining > 0 else { return }
        difference = Difference(
            base: try reader.fixed(), recordBytes: try reader.count(max: Int(Int32.max)))
    }
}
