internal import ClusterStore
internal import Core
internal import Link
internal import Store

/// The moves of exact rooms that the table `rooms` lacks: a redo log of differences (docs/decisions/files.md).
///
/// Rewriting a room costs a page in the write-ahead log and another one in the file, but a move changes some tens of
/// bytes. So moves are appended to the `tail`, which shares its page with the summary that each commit writes
/// anyway. A full tail becomes a row of the table `changes`. Before the oldest row is deleted, the rooms that still
/// need it are rewritten.
///
/// Each change names its base by a *stamp*: the fingerprint of the seal in `rooms`, plus the number of changes since.
/// A rewritten room has a new seal, so its former changes fit no more. Nor does any change after a missing one.
struct RoomChanges {
    struct Room {
        /// The `plainBytes` of a `SavedRoom`.
        var bytes: [UInt8]
        var stamp: UInt64
        /// The number of the row that has, or will have, its first change.
        var firstRow = Int.max

        /// Opens a row of `rooms`.
        init(_ row: Database.Row, seal: RecordSeal) throws(StoreProblem) {
            bytes = try seal.open(row.bytes(1), row: row.integer(0))
            stamp = RecordSeal.fingerprint(of: row.bytes(1))
        }
    }

    /// The rooms that have changes, by their ID in `rooms`.
    var rooms: [Int64: Room] = [:]
    /// For each change: the room's ID (4 bytes), the stamp (8), the new size, and an LZ4 block with its length.
    var tail = WireWriter()
    private let codec = CopyCodec()

    /// With the summary and the seal, this fits into one page.
    static let tailBytesMax = StoreSchema.pageBytes - 700

    /// A room is rewritten after about 40 moves, and a start reads 4 KB of changes for it.
    static func rowsMax(rooms: Int) -> Int { (rooms + 1) / 2 }

    /// Returns the encoded change that turns a room into these bytes.
    func change(of id: Int64, from room: Room, to bytes: [UInt8]) -> [UInt8] {
        var writer = WireWriter(reserving: 128)
        writer.fixed(UInt32(id))
        writer.fixed(room.stamp)
        writer.count(bytes.count)
        writer.bytes(codec.compress(bytes, against: room.bytes))
        return writer.bytes
    }

    mutating func advance(_ id: Int64, from former: Room, to bytes: [UInt8], inRow number: Int) {
        var room = former
        (room.bytes, room.stamp, room.firstRow) = (
            bytes, room.stamp &+ 1, min(room.firstRow, number)
        )
        rooms[id] = room
    }

    /// Applies the changes of a row, or of the tail.
    ///
    /// - Parameter stored: the table `rooms`.
    mutating func replay(_ changes: [UInt8], ofRow number: Int, over stored: [Int64: Room])
        throws(StoreProblem)
    {
        var reader = WireReader(changes.span.bytes)
        do throws(WireError) {
            while reader.remaining > 0 {
                let (id, stamp) = try (Int64(reader.fixed(UInt32.self)), reader.fixed(UInt64.self))
                let size = try reader.count(max: Int(Int32.max))
                let block = try reader.bytes(max: changes.count)
                guard let room = rooms[id] ?? stored[id], room.stamp == stamp else { continue }
                guard let bytes = CopyCodec.decompress(block, against: room.bytes, byteCount: size)
                else { throw .badValue }
                advance(id, from: room, to: bytes, inRow: number)
            }
        } catch { throw .damaged }
    }
}

/// What a `Summary` has of the `RoomChanges`.
struct ChangesSummary: WireValue {
    /// The numbers of the rows in `changes`. The tail has the next one.
    var rows = 0..<0
    /// Sealed; empty if there is none.
    var tail: [UInt8] = []

    init() {}

    var isEmpty: Bool { rows.isEmpty && tail.isEmpty }

    static func id(ofRow number: Int) -> Int64 { StoreSchema.changesStart + Int64(number) }

    func write(to writer: inout WireWriter) {
        writer.count(rows.lowerBound)
        writer.count(rows.count)
        writer.bytes(tail)
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        let first = try reader.count(max: 1 << 50)
        rows = first..<first + (try reader.count(max: Int(Int32.max)))
        tail = try reader.bytes(max: StoreSchema.pageBytes)
    }
}
