internal import ClusterStore
internal import Core
internal import Game
internal import Store

/// Reads and writes the rooms of a `store.db`: the table `rooms` together with its `RoomChanges`.
struct RoomTable {
    let tables: StoreTables

    func room(_ code: RoomCode) throws(StoreProblem) -> SavedRoom? {
        guard let room = try present(Int64(code.number)) else { return nil }
        return try SavedRoom(plain: room.bytes)
    }

    /// It also verifies the rows of the rooms that have changes.
    func rooms(after id: Int64, limit: Database.Value) throws(StoreProblem) -> [StoreRow] {
        try loadChanges()
        return try tables.read(
            "SELECT * FROM rooms WHERE id > ? ORDER BY id LIMIT ?", [.integer(id), limit]
        ) {
            row throws(StoreProblem) in
            let stored = try tables.unseal(row)
            let bytes = tables.changes?.rooms[row.integer(0)]?.bytes ?? stored
            return try StoreRow.room(RoomCode(row: row), SavedRoom(plain: bytes))
        }
    }

    private func present(_ id: Int64) throws(StoreProblem) -> RoomChanges.Room? {
        try loadChanges()
        if let room = tables.changes?.rooms[id] { return room }
        return try tables.read("SELECT * FROM rooms WHERE id = ?", [.integer(id)], open).first
    }

    private func open(_ row: Database.Row) throws(StoreProblem) -> RoomChanges.Room {
        try RoomChanges.Room(row, seal: tables.requireSeal())
    }

    private func loadChanges() throws(StoreProblem) {
        guard tables.changes == nil else { return }
        var (changes, stored) = (RoomChanges(), [Int64: RoomChanges.Room]())
        let summary = tables.summary.changes
        guard !summary.isEmpty else { return tables.changes = changes }
        _ = try tables.read("SELECT * FROM rooms") { row throws(StoreProblem) in
            stored[row.integer(0)] = try open(row)
        }
        for number in summary.rows {
            let id = ChangesSummary.id(ofRow: number)
            let found = try tables.read(
                "SELECT * FROM changes WHERE id = ?", [.integer(id)], tables.unseal)
            guard let bytes = found.first else { throw .damaged }
            try changes.replay(bytes, ofRow: number, over: stored)
        }
        changes.tail.raw(try Self.tail(of: summary, seal: tables.requireSeal()))
        try changes.replay(changes.tail.bytes, ofRow: summary.rows.upperBound, over: stored)
        tables.changes = changes
    }

    private static func tail(of summary: ChangesSummary, seal: RecordSeal) throws(StoreProblem)
        -> [UInt8]
    {
        guard !summary.tail.isEmpty else { return [] }
        let id = ChangesSummary.id(ofRow: summary.rows.upperBound)
        guard let bytes = summary.tail.withUnsafeBytes({ try? seal.open($0, row: id) }) else {
            throw .damaged
        }
        return bytes
    }

    // MARK: Writing, in the caller's transaction

    /// Rewrites or deletes a room.
    func put(_ room: SavedRoom?, at code: RoomCode) throws(StoreProblem) {
        try loadChanges()
        let id = Int64(code.number)
        let former: [Void] = try tables.read("SELECT 1 FROM rooms WHERE id = ?", [.integer(id)]) {
            _ in
        }
        tables.summary.usage.rooms += (room == nil ? 0 : 1) - former.count
        tables.changes?.rooms[id] = nil
        guard let room else {
            return try tables.run("DELETE FROM rooms WHERE id = ?", [.integer(id)])
        }
        try tables.seal(room.plainBytes, id: id, into: "rooms")
    }

    /// Stores only what has changed in a room, if it can.
    func update(_ room: SavedRoom, at code: RoomCode) throws(StoreProblem) {
        let (id, bytes) = (Int64(code.number), room.plainBytes)
        guard let former = try present(id),
            try SavedRoom(plain: former.bytes).instance == room.instance,
            let change = tables.changes?.change(of: id, from: former, to: bytes),
            change.count <= RoomChanges.tailBytesMax
        else { return try put(room, at: code) }
        let rows = tables.summary.changes.rows
        if let tail = tables.changes?.tail.bytes,
            tail.count + change.count > RoomChanges.tailBytesMax
        {
            try tables.seal(tail, id: ChangesSummary.id(ofRow: rows.upperBound), into: "changes")
            tables.summary.changes.rows = rows.lowerBound..<rows.upperBound + 1
            tables.changes?.tail.removeAll()
        }
        tables.changes?.tail.raw(change)
        tables.changes?.advance(
            id, from: former, to: bytes, inRow: tables.summary.changes.rows.upperBound)
    }

    /// Removes the changes that exceed their limit, and puts the tail into the summary. Call it before each commit.
    func finishChanges() throws(StoreProblem) {
        guard tables.changes != nil else { return }
        let rowsMax = RoomChanges.rowsMax(rooms: tables.summary.usage.rooms)
        let rows = tables.summary.changes.rows
        if rows.count > rowsMax { try removeChanges(before: rows.upperBound - rowsMax) }
        // A file without rooms must need no key.
        guard tables.changes?.rooms.isEmpty == false, let tail = tables.changes?.tail.bytes else {
            return try removeAllChanges()
        }
        tables.summary.changes.tail = try tables.sealed(
            tail, id: ChangesSummary.id(ofRow: rows.upperBound))
    }

    /// Brings the table `rooms` up to date.
    func removeAllChanges() throws(StoreProblem) {
        try loadChanges()
        let end = tables.summary.changes.rows.upperBound
        if !tables.summary.changes.isEmpty || tables.changes?.rooms.isEmpty == false {
            try removeChanges(before: end + 1)
        }
        tables.summary.changes.tail = []
        tables.changes?.tail.removeAll()
    }

    private func removeChanges(before number: Int) throws(StoreProblem) {
        for (id, room) in tables.changes?.rooms.filter({ $1.firstRow < number }) ?? [:] {
            try tables.seal(room.bytes, id: id, into: "rooms")
            tables.changes?.rooms[id] = nil
        }
        try tables.run(
            "DELETE FROM changes WHERE id < ?", [.integer(ChangesSummary.id(ofRow: number))])
        tables.summary.changes.rows = tables.summary.changes.rows.clamped(
            to: min(number, tables.summary.changes.rows.upperBound)..<Int.max)
    }

    // MARK: Damaged files

    /// Copies the intact rooms of a damaged file. If changes may be missing, no room counts as exact.
    ///
    /// - Parameter summary: nil unless it is that of the last commit.
    /// - Returns: the number of rooms that no seal opens.
    func salvage(_ old: Database, summary: ChangesSummary?, seals: [RecordSeal])
        throws(StoreProblem) -> Int
    {
        var (changes, stored, unreadable) = (RoomChanges(), [Int64: RoomChanges.Room](), 0)
        try Salvage.read("rooms", of: old) { row in
            guard let room = seals.compactMap({ try? RoomChanges.Room(row, seal: $0) }).first
            else { return unreadable += 1 }
            stored[row.integer(0)] = room
        }
        var rows: [Int64] = []
        try Salvage.read("changes", of: old) { row throws(StoreProblem) in
            let opened = seals.compactMap { try? $0.open(row.bytes(1), row: row.integer(0)) }
            guard let bytes = opened.first else { return }
            try changes.replay(bytes, ofRow: 0, over: stored)
            rows.append(row.integer(0))
        }
        let tail = seals.compactMap { seal in summary.flatMap { try? Self.tail(of: $0, seal: seal) }
        }.first
        try changes.replay(tail ?? [], ofRow: 0, over: stored)
        let isComplete = tail != nil && rows == summary?.rows.map(ChangesSummary.id)
        for (id, former) in stored {
            guard let code = UInt32(exactly: id).flatMap(RoomCode.init(number:)) else { continue }
            var room = try SavedRoom(plain: (changes.rooms[id] ?? former).bytes)
            room.isExact = room.isExact && isComplete
            try put(room, at: code)
        }
        return unreadable
    }
}
