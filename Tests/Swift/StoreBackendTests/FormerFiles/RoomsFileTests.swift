import Keys
import Platform
import StoreMessages
import Testing

@testable import StoreSQLite

@Suite struct RoomsFileTests {
    private let name = FormerFiles.roomsName
    private let folder: FormerFolder
    private let keyring: Keyring

    init() throws {
        folder = try FormerFolder(with: [name, "instance"])
        try folder.put([], as: "rooms.moved")
        var key = try File.read(FormerFolder.released + "/cluster.key", bytesMax: 4_096)
        keyring = try Keyring(wiping: &key)
    }

    private func read() throws(StoreProblem) -> RoomsFile {
        try RoomsFile(folder.files, keyring: keyring)
    }

    @Test func `the file of release 0_3_0 is read, and stays as it is`() throws {
        let before = try folder.bytes(of: name)
        let file = try read()
        #expect(file.loss == nil && !file.rooms.records.isEmpty)
        #expect(
            MergedRooms([file.rooms], lineage: file.rooms.header.lineage).rooms.count
                == file.rooms.records.count)
        #expect(try folder.bytes(of: name) == before)
    }

    @Test(arguments: ["DELETE FROM records", "UPDATE records SET value = x'00' || value"])
    func `a lost row costs one room, and voids no room of another file`(change: String) throws {
        let whole = try read().rooms
        try folder.edit(name, change + " WHERE key = (SELECT max(key) FROM records)")
        let file = try read()
        #expect(file.loss == .damaged && file.rooms.records.count == whole.records.count - 1)
        #expect(
            MergedRooms([file.rooms, whole], lineage: whole.header.lineage).rooms.count
                == whole.records.count)
    }

    @Test func `a truncated file is damaged`() throws {
        try folder.put(Array(folder.bytes(of: name).prefix(5_000)), as: name)
        #expect(try read().loss == .damaged)
    }

    @Test func `a restored backup has no rooms, unless the operator has moved the folder`() throws {
        MoveMarker(in: folder.path).remove()
        let file = try read()
        #expect(file.loss == .copy && file.rooms.records.isEmpty)
    }

    @Test func `a run of release 0_2_0 outdates the file`() throws {
        try folder.put(Array("17\n".utf8), as: "instance")
        let file = try read()
        #expect(file.loss == .outdated && file.rooms.records.isEmpty)
    }

    @Test func `a file of another program has no rooms`() throws {
        try folder.edit(name, "PRAGMA application_id = 7")
        #expect(try read().loss == .foreign)
    }

    @Test func `another key, a newer format and another process are for the operator to correct`()
        throws
    {
        let other = Keyring(primary: try #require(Key(bytes: [UInt8](repeating: 2, count: 32))))
        #expect(throws: StoreProblem.otherKey) { try RoomsFile(folder.files, keyring: other) }
        try folder.edit(name, "PRAGMA user_version = 2")
        #expect(throws: StoreProblem.newer) { try read() }
        let database = try Database(path: folder.files.rooms.path)
        try database.execute("PRAGMA user_version = 1")
        withExtendedLifetime(database) { _ = #expect(throws: StoreProblem.locked) { try read() } }
    }
}
