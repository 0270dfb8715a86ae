internal import ClusterModel
internal import Core
internal import StoreMessages

/// Applies batches to a `store.db`, and keeps the latest ones in its table `log` (docs/decisions/store.md#files).
///
/// An exact room is stored with each move, which changes some tens of its bytes. Such a room is *open*: its row keeps
/// an earlier record, the *base*, and a batch's row in the log has only the difference to that. So a commit writes one
/// row for all its moves. To *fold* a room is to write its present record into its own row, which closes it.
///
/// Invariant: the log has every batch from the start of the oldest open room to the file's position.
struct BatchLog {
    let tables: StoreTables

    /// A longer difference causes a new base, about once in a hand.
    private static let differenceBytesMax = 200

    // MARK: Reading

    /// The present state of an open room.
    func openRoom(_ code: RoomID) throws(StoreProblem) -> SavedRoom? {
        try loadOpenRooms()
        return tables.openRooms[code]?.latest
    }

    /// Nil if the log lacks the first of them, or a base that it needs.
    func batches(after position: StorePosition, bytesMax: Int) throws(StoreProblem) -> [StoreBatch]?
    {
        try loadOpenRooms()
        var batches = [StoreBatch]()
        var starts: [UInt64: LoggedBatch] = [:]
        var last = position
        var bytes = 0
        repeat {
            guard let logged = try row(last.number + 1), logged.batch.base == last else { break }
            var batch = logged.batch
            for move in logged.moves {
                guard let base = try base(of: move, &starts) else {
                    return batches.isEmpty ? nil : batches
                }
                guard let room = move.room(over: base), move.index <= batch.rows.count else {
                    throw .damaged
                }
                batch.rows.insert(.room(move.code, room), at: move.index)
            }
            batches.append(batch)
            last = batch.position
            bytes += batch.byteCount
        } while bytes < bytesMax
        return batches.isEmpty ? nil : batches
    }

    private func base(of move: LoggedBatch.Move, _ starts: inout [UInt64: LoggedBatch])
        throws(StoreProblem) -> [UInt8]?
    {
        if let open = tables.openRooms[move.code], open.start == move.start { return open.base }
        if starts[move.start] == nil { starts[move.start] = try row(move.start) }
        return starts[move.start]?.wholeRoom(move.code)?.record
    }

    private func row(_ number: UInt64) throws(StoreProblem) -> LoggedBatch? {
        try tables.read("SELECT * FROM log WHERE id = ?", [Self.id(number)], tables.unseal).first
            .map(LoggedBatch.init(plain:))
    }

    /// Reads the moves that a crash has left in the log. It waits for the first use, because it needs the key.
    func loadOpenRooms() throws(StoreProblem) {
        guard tables.hasUnreadMoves else { return }
        let bases = try tables.rooms.openBases()
        var replay = LogReplay()
        _ = try tables.read(
            "SELECT * FROM log WHERE id >= ? ORDER BY id",
            [Self.id(bases.map(\.start).min() ?? 0)]
        ) { row throws(StoreProblem) in replay.add(try LoggedBatch(plain: tables.unseal(row))) }
        let end = tables.summary.state.position?.number ?? 0
        var rooms: [RoomID: OpenRoom] = [:]
        for (code, base, start) in bases {
            guard let latest = replay.room(code, base: base, start: start, end: end) else {
                throw .damaged
            }
            rooms[code] = OpenRoom(
                start: start, base: base.record, isBaseLogged: replay.lastWhole[code] == start,
                latest: latest)
        }
        tables.openRooms = OpenRooms(rooms)
        tables.hasUnreadMoves = false
    }

    // MARK: Writing, in the caller's transaction

    /// - Parameter isForOthers: whether other replicas may catch up from this log. Otherwise it has only moves.
    func apply(_ batch: StoreBatch, isForOthers: Bool, bytesMax: Int) throws(StoreProblem) {
        try loadOpenRooms()
        let number = batch.position.number
        let wasForOthers = exchange(&tables.isLogForOthers, with: isForOthers)
        if wasForOthers, !isForOthers { try empty() }
        var startMin: UInt64 = 0
        if let numbers = try numbers() {
            if numbers.upperBound + 1 != number { try empty() }
            // The later half of a full log needs no base that has left it.
            if tables.summary.logBytes > bytesMax / 2 {
                startMin = (numbers.lowerBound + numbers.upperBound) / 2
            }
        }
        var logged = LoggedBatch(StoreBatch(base: batch.base, position: batch.position, rows: []))
        for (index, row) in batch.rows.enumerated() {
            if case .room(let code, let room?) = row, let open = tables.openRooms[code],
                room.isExact, !isForOthers || open.isBaseLogged && open.start >= startMin
            {
                let move = LoggedBatch.Move(code, room, at: index, in: open, codec: tables.codec)
                if move.difference.record.count <= Self.differenceBytesMax {
                    logged.moves.append(move)
                    tables.openRooms[code]?.latest = room
                    continue
                }
            }
            try putWhole(row, start: number, isLogged: isForOthers)
            if isForOthers { logged.batch.rows.append(row) }
        }
        guard isForOthers || !tables.openRooms.isEmpty else { return try empty() }
        if !isForOthers { logged.batch.base = nil }
        let id = StoreSchema.logStart + Int64(number)
        let added = try tables.seal(logged.plainBytes, id: id, into: "log")
        tables.summary.logBytes += added
        guard tables.summary.logBytes > bytesMax else { return }
        // With some more, most commits need not write the first pages of the log.
        try trim(to: max(added, bytesMax - bytesMax / 64))
    }

    private func putWhole(_ row: StoreRow, start: UInt64, isLogged: Bool) throws(StoreProblem) {
        guard case .room(let code, let room) = row else { return try tables.put(row) }
        guard let room, room.isExact, room.record.count > Self.differenceBytesMax else {
            tables.openRooms[code] = nil
            return try tables.put(row)
        }
        try tables.rooms.put(room, at: code, openSince: start)
        tables.openRooms[code] = OpenRoom(
            start: start, base: room.record, isBaseLogged: isLogged, latest: room)
    }

    /// Removes the oldest batches until the rest has at most so many bytes.
    func trim(to bytes: Int) throws(StoreProblem) {
        var last: UInt64?
        while tables.summary.logBytes > bytes {
            let rows = try tables.read(
                "SELECT id, length(value) FROM log WHERE id >= ? ORDER BY id LIMIT 256",
                [Self.id(last.map { $0 + 1 } ?? 0)]
            ) { (number: Self.number(of: $0.integer(0)), bytes: Int($0.integer(1))) }
            guard !rows.isEmpty, rows.allSatisfy({ $0.bytes > 0 }) else { throw .damaged }
            for row in rows where tables.summary.logBytes > bytes {
                tables.summary.logBytes -= row.bytes
                last = row.number
            }
        }
        guard let last else { return }
        try foldRooms(openedUpTo: last)
        try tables.run("DELETE FROM log WHERE id <= ?", [Self.id(last)])
    }

    func empty() throws(StoreProblem) {
        try foldRooms()
        if tables.summary.logBytes > 0 { try tables.run("DELETE FROM log") }
        tables.summary.logBytes = 0
    }

    func foldRooms(openedUpTo number: UInt64 = .max) throws(StoreProblem) {
        try loadOpenRooms()
        for (code, room) in tables.openRooms.opened(upTo: number) {
            try tables.rooms.put(room, at: code)
            tables.openRooms[code] = nil
        }
    }

    /// The numbers of the first and the last batch; nil if the log is empty.
    private func numbers() throws(StoreProblem) -> ClosedRange<UInt64>? {
        guard tables.summary.logBytes > 0 else { return nil }
        let ends = try tables.read("SELECT (SELECT min(id) FROM log), (SELECT max(id) FROM log)") {
            (first: Self.number(of: $0.integer(0)), last: Self.number(of: $0.integer(1)))
        }
        guard let (first, last) = ends.first, first <= last else { throw .damaged }
        return first...last
    }

    private static func id(_ number: UInt64) -> Database.Value {
        .integer(StoreSchema.logStart + Int64(number))
    }

    /// The result is in the range of batch numbers, also for a damaged ID.
    private static func number(of id: Int64) -> UInt64 {
        min(UInt64(max(id, StoreSchema.logStart) - StoreSchema.logStart), 1 << 60)
    }
}
