import Core
import Glibc
import Keys
import Platform
import StoreMessages
import StoreSQLite
import TestSupport
import Testing

@Suite struct RoomTableTests {
    private let disk: Disk

    init() throws { disk = try Disk() }

    /// A record that does not compress by itself, and in which each move changes four bytes.
    private func room(_ number: UInt32, after moves: Int, isExact: Bool = true) -> StoreRow {
        var random = SplitMix64(seed: UInt64(number))
        var record = (0..<2_000).map { _ in UInt8(truncatingIfNeeded: random.next()) }
        for index in 0..<4 * moves { record[index] &+= 1 }
        return .room(
            RoomID(number: number)!,
            SavedRoom(
                instance: 1, revision: UInt64(moves), isExact: isExact, savedAt: 3, record: record))
    }

    private func format() throws -> Int64 {
        try Database(path: disk.path).integer("PRAGMA user_version")
    }

    @Test func `a commit of one move writes less than three small pages, also with its new bases`()
        throws
    {
        let file = disk.open()
        try file.append((1...200).map { room($0, after: 0) }, keepsLog: false)
        let before = file.bytes
        for moves in 1...200 { try file.append([room(50, after: moves)], keepsLog: false) }
        #expect((file.bytes - before) / 200 < 3 * 1_024)
    }

    @Test(arguments: [false, true]) func `each move is there after a kill`(keepsLog: Bool) throws {
        for moves in 1...120 {
            try disk.open().append(
                [room(1, after: moves - 1), room(1, after: moves)], keepsLog: keepsLog)
            #expect(try disk.open().all.last == room(1, after: moves))
        }
    }

    @Test(arguments: [false, true])
    func `ten moves in a commit write little more than one`(keepsLog: Bool) throws {
        let file = disk.open()
        try file.append((1...200).map { room($0, after: 0) }, keepsLog: keepsLog)
        let before = file.bytes
        for moves in 1...10 {
            try file.append((1...10).map { room(20 * $0, after: moves) }, keepsLog: keepsLog)
        }
        #expect((file.bytes - before) / 100 < 600)
    }

    @Test func `a checkpoint and the end of a room replace its moves`() throws {
        let checkpoint = room(1, after: 2, isExact: false)
        for moves in 0...1 {
            try disk.open().append([room(1, after: moves), room(2, after: moves)])
        }
        #expect(try format() == 4)
        try disk.open().append([checkpoint, .room(RoomID(number: 2)!, nil)])
        #expect(try format() == 3 && disk.open().all.dropFirst() == [checkpoint])
    }

    @Test func `a clean stop leaves the format of the previous release`() throws {
        let file = disk.open()
        for moves in 0...1 { try file.append([room(1, after: moves)]) }
        file.close()
        try disk.edit("DELETE FROM log")
        #expect(try format() == 3 && disk.open().all.last == room(1, after: 1))
    }

    @Test func `a replica catches up with whole records, also across restarts and a small log`()
        throws
    {
        var random = SplitMix64(seed: testSeed())
        var file = disk.open(sizeMax: 1 << 20)
        var written: [[StoreRow]] = []
        var latest: [UInt32: StoreRow] = [:]
        var moves: [UInt32: Int] = [:]
        for step in 1...600 {
            // The rooms with the higher numbers seldom move, so the log leaves them behind.
            let numbers = (1...8).filter { random.next() % UInt64($0 * $0 * $0) == 0 }.map(
                UInt32.init)
            for number in numbers {
                moves[number, default: 0] += 1
                latest[number] = room(number, after: moves[number]! % 400, isExact: step % 97 != 0)
            }
            written.append(numbers.map { latest[$0]! })
            try file.append(written[step - 1], keepsLog: step > 20)
            if step % 50 == 0 {
                if step % 100 == 0 { file.close() }
                file = disk.open(sizeMax: 1 << 20)
                #expect(try Array(file.all.dropFirst()) == latest.keys.sorted().map { latest[$0]! })
            }
            guard step > 30 else { continue }
            let batches = try file.batches(after: .at(UInt64(step - 10)), bytesMax: .max)
            #expect(batches?.map(\.rows) == written.suffix(10), "\(step)")
        }
        #expect(try file.logged(after: 21) == nil && file.loss == nil)
    }

    @Test func `another key seals the moves too`() throws {
        var file = disk.open()
        try file.append([room(1, after: 0), room(1, after: 1)])
        file.use(Keyring(primary: Disk.otherKey))
        file = disk.open(Disk.otherKey)
        #expect(try file.all.last == room(1, after: 1) && file.loss == nil)
    }

    @Test(arguments: [
        "DELETE FROM rooms WHERE id = 1", "UPDATE rooms SET value = value || 'x' WHERE id = 1",
        "DELETE FROM log WHERE id % 8 = 3", "UPDATE log SET value = value || 'x' WHERE id % 8 = 3",
        "REPLACE INTO rooms SELECT * FROM former WHERE id = 1",
    ])
    func `damage costs the rooms that it may have hit, and brings no older state back`(edit: String)
        throws
    {
        try disk.open().append([room(1, after: 0), room(2, after: 0)])
        try disk.edit("CREATE TABLE former AS SELECT * FROM rooms")
        for row in [room(1, after: 100), room(1, after: 101), room(2, after: 1)] {
            try disk.open().append([row])
        }
        try disk.edit(edit)
        let file = disk.open()
        #expect(try file.state().isDamaged && file.all.dropFirst() == [room(2, after: 1)])
    }

    @Test func `the loss of the last batch brings no older state back`() throws {
        try disk.open().append([room(1, after: 0), .room(2)])
        try disk.open().append([room(1, after: 1)])
        try disk.edit("DELETE FROM log WHERE id % 8 = 2")
        let file = disk.open()
        #expect(try file.state().isDamaged && file.all.dropFirst() == [.room(2)])
    }

    @Test func `a whole room of format 2 continues with differences`() throws {
        try disk.put(File.read(Checkout.fixtures + "/Formats/store-2.db", bytesMax: 1 << 20))
        for moves in 0...1 { try disk.open().append([room(9, after: moves)]) }
        #expect(try disk.open().all.contains(room(9, after: 1)))
    }

    /// `UPDATE=1` writes a missing file of the newest format.
    @Test(arguments: [3, 4])
    func `a golden file has a room as a difference`(format: Int) throws {
        let path = Checkout.fixtures + "/Formats/store-\(format).db"
        if getenv("UPDATE") != nil, access(path, F_OK) != 0 {
            try disk.open().append(
                [room(1, after: 0), room(1, after: 5), .room(2)], keepsLog: false)
            try disk.edit("PRAGMA wal_checkpoint")
            try AtomicFile.write(disk.bytes(), to: path)
        }
        let copy = try Disk()
        try copy.put(File.read(path, bytesMax: 1 << 20))
        #expect(try copy.open().all.dropFirst() == [room(1, after: 5), .room(2)])
        try copy.open().append([room(1, after: 6)])
        #expect(try copy.open().all.dropFirst() == [room(1, after: 6), .room(2)])
    }

    @Test func `an erasure removes the bases of format 3`() throws {
        try disk.put(File.read(Checkout.fixtures + "/Formats/store-3.db", bytesMax: 1 << 20))
        let file = disk.open()
        try file.append([.revocation(.erasureRecord)])
        #expect(try file.read("SELECT id FROM bases", []) { $0.integer(0) }.isEmpty)
        #expect(try file.all.contains(room(1, after: 5)))
    }
}
