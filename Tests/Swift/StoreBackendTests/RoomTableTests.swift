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

    private func bases(in file: ReplicaFile) throws -> Int64? {
        try file.read("SELECT count(*) FROM bases", []) { $0.integer(0) }.first
    }

    @Test func `a move writes little more than two small pages, also with its new bases`() throws {
        let file = disk.open()
        try file.append((1...200).map { room($0, after: 0) }, keepsLog: false)
        let before = file.bytes
        for moves in 1...200 { try file.append([room(50, after: moves)], keepsLog: false) }
        #expect((file.bytes - before) / 200 < 2_500)
    }

    @Test func `each move is there after a kill`() throws {
        for moves in 0...120 {
            try disk.open().append([room(1, after: moves)], keepsLog: false)
            #expect(try disk.open().all.last == room(1, after: moves))
        }
    }

    @Test func `a checkpoint and the end of a room remove its base`() throws {
        let file = disk.open()
        try file.append([room(1, after: 0), room(2, after: 0)])
        #expect(try bases(in: file) == 2)
        let checkpoint = room(1, after: 1, isExact: false)
        try file.append([checkpoint, .room(RoomID(number: 2)!, nil)])
        #expect(try bases(in: file) == 0 && file.all.dropFirst() == [checkpoint])
    }

    @Test func `another key seals the bases too`() throws {
        var file = disk.open()
        try file.append([room(1, after: 0), room(1, after: 1)])
        file.use(Keyring(primary: Disk.otherKey))
        file.close()
        file = disk.open(Disk.otherKey)
        #expect(try file.all.last == room(1, after: 1) && file.loss == nil)
    }

    @Test(arguments: [
        "DELETE FROM rooms WHERE id = 1", "UPDATE rooms SET value = value || 'x' WHERE id = 1",
        "DELETE FROM bases WHERE id % 2", "UPDATE bases SET value = value || 'x' WHERE id % 2",
        "REPLACE INTO bases SELECT * FROM former WHERE id % 2",
    ])
    func `damage costs one room, and brings no older state back`(edit: String) throws {
        var file = disk.open()
        try file.append([room(1, after: 0), room(2, after: 0)])
        file.close()
        try disk.edit("CREATE TABLE former AS SELECT * FROM bases")
        file = disk.open()
        try file.append([room(1, after: 100), room(1, after: 101), room(2, after: 1)])
        file.close()
        try disk.edit(edit)
        file = disk.open()
        #expect(try file.state().isDamaged && file.all.dropFirst() == [room(2, after: 1)])
    }

    @Test func `a whole room of format 2 continues with differences`() throws {
        try disk.put(File.read(Checkout.fixtures + "/Formats/store-2.db", bytesMax: 1 << 20))
        for moves in 0...1 { try disk.open().append([room(9, after: moves)]) }
        #expect(try disk.open().all.contains(room(9, after: 1)))
    }

    /// `UPDATE=1` writes a missing file.
    @Test func `the golden file of format 3 has a room as a difference`() throws {
        let path = Checkout.fixtures + "/Formats/store-3.db"
        if getenv("UPDATE") != nil, access(path, F_OK) != 0 {
            let file = disk.open()
            try file.append([room(1, after: 0), room(1, after: 5), .room(2)], keepsLog: false)
            file.close()
            try AtomicFile.write(disk.bytes(), to: path)
        }
        let copy = try Disk()
        try copy.put(File.read(path, bytesMax: 1 << 20))
        #expect(try copy.open().all.dropFirst() == [room(1, after: 5), .room(2)])
    }
}
