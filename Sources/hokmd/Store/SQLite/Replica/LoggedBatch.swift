internal import ClusterModel
internal import Core
internal import StoreMessages

/// A value of the table `log`: a batch, in which the rows of open rooms are replaced by `moves`.
///
/// If it has moves, the batch is written without its base, which follows with them. Release 0.6.0 reads no moves, and
/// passes on no batch without a base.
struct LoggedBatch: WireValue {
    /// A later record of an open room.
    struct Move {
        let code: RoomID
        /// Its place among the batch's rows.
        let index: Int
        /// The number of the batch that has the base.
        let start: UInt64
        /// Its `record` is an LZ4 block whose dictionary is the base.
        let difference: SavedRoom
        let recordBytes: Int

        /// Nil if the difference is damaged.
        func room(over base: [UInt8]) -> SavedRoom? {
            difference.expanded(over: base, to: recordBytes)
        }
    }

    var batch: StoreBatch
    var moves: [Move] = []

    init(_ batch: StoreBatch) { self.batch = batch }

    func wholeRoom(_ code: RoomID) -> SavedRoom? {
        for case .room(code, let room) in batch.rows.reversed() { return room }
        return nil
    }

    func write(to writer: inout WireWriter) {
        guard !moves.isEmpty else { return batch.write(to: &writer) }
        let baseless = StoreBatch(base: nil, position: batch.position, rows: batch.rows)
        writer.put(baseless, batch.base, moves)
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        batch = try reader.next()
        guard reader.remaining > 0 else { return }
        batch.base = try reader.next()
        moves = try reader.next()
    }
}

extension LoggedBatch.Move: WireValue {
    init(_ code: RoomID, _ room: SavedRoom, at index: Int, in open: OpenRoom, codec: CopyCodec) {
        var difference = room
        difference.record = codec.compress(room.record, against: open.base)
        self.init(
            code: code, index: index, start: open.start, difference: difference,
            recordBytes: room.record.count)
    }

    func write(to writer: inout WireWriter) {
        writer.put(code, UInt64(index), start, difference, UInt64(recordBytes))
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        try self.init(
            code: reader.next(), index: reader.count(max: Int(Int32.max)), start: reader.next(),
            difference: reader.next(), recordBytes: reader.count(max: SavedRoom.recordBytesMax))
    }
}

extension SavedRoom {
    /// This room with its whole record, if its `record` is an LZ4 block for that dictionary.
    func expanded(over base: [UInt8], to byteCount: Int) -> SavedRoom? {
        CopyCodec.decompress(record, against: base, byteCount: byteCount).map { whole in
            var room = self
            room.record = whole
            return room
        }
    }
}

/// Finds the latest records of open rooms in the rows of a log, which may lack some.
struct LogReplay {
    /// For each room, the latest batch that has its whole record.
    private(set) var lastWhole: [RoomID: UInt64] = [:]
    private var lastMoves: [RoomID: (number: UInt64, move: LoggedBatch.Move)] = [:]
    /// The latest batches that follow each other without a gap.
    private var run: ClosedRange<UInt64>?

    /// Call it in the order of the batches.
    mutating func add(_ logged: LoggedBatch) {
        let number = logged.batch.position.number
        let first = run.flatMap { $0.upperBound + 1 == number ? $0.lowerBound : nil }
        run = (first ?? number)...number
        for case .room(let code, _?) in logged.batch.rows { lastWhole[code] = number }
        for move in logged.moves { lastMoves[move.code] = (number, move) }
    }

    /// Nil if a missing batch may have a later move of this room, so that no older state returns.
    ///
    /// - Parameter end: the number of the file's latest batch.
    func room(_ code: RoomID, base: SavedRoom, start: UInt64, end: UInt64) -> SavedRoom? {
        var known = (number: start, room: Optional(base))
        if let (number, move) = lastMoves[code], move.start >= start {
            known = (number, move.start == start ? move.room(over: base.record) : nil)
        }
        guard let run, run.upperBound >= end else { return known.number >= end ? known.room : nil }
        return known.number + 1 >= run.lowerBound ? known.room : nil
    }
}
