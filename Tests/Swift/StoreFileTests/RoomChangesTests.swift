import ClusterStore
import Core
import Game
import Glibc
import Gossip
import Platform
import Store
import StoreFile
import TestSupport
import Testing

/// Tests of exact rooms, of which a file stores the moves as differences.
@Suite final class RoomChangesTests {
    private let disk: Disk
    private var random = SplitMix64(seed: 1)
    /// Every state of each room, by its number.
    private var states: [UInt32: [SavedRoom]] = [:]

    init() throws { disk = try Disk() }

    private var latest: [StoreRow] {
        states.keys.sorted().map { .room(RoomCode(number: $0)!, states[$0]?.last) }
    }

    private func move(in number: UInt32, bytes: Int = 20) -> StoreRow {
        func noise(_ count: Int) -> [UInt8] {
            (0..<count).map { _ in UInt8(truncatingIfNeeded: random.next()) }
        }
        var room =
            states[number]?.last
            ?? SavedRoom(instance: 1, revision: 0, isExact: true, savedAt: 3, record: noise(1_000))
        room.revision += 1
        room.record = noise(bytes) + room.record.suffix(980)
        states[number, default: []].append(room)
        return .room(RoomCode(number: number)!, room)
    }

    /// Leaves three rows of changes and a tail.
    private func play() throws {
        let file = disk.open()
        for _ in 0..<12 {
            try file.append((1...10).map { move(in: $0, bytes: 200) }, keepsLog: false)
        }
        file.close()
    }

    private func rooms(of file: ReplicaFile) throws -> [StoreRow] {
        try file.all.filter { $0.key < .entry("") }.suffix(states.count)
    }

    @Test func `the moves of many rooms share one page`() throws {
        let file = disk.open()
        try file.append((1...200).map { move(in: $0) }, keepsLog: false)
        try file.append([move(in: 1)], keepsLog: false)
        let before = file.bytes
        try file.append((1...20).map { move(in: $0 * 10) }, keepsLog: false)
        #expect((file.bytes - before) / 8_192 == 1)
    }

    @Test func `rooms are exact after each crash, and their changes stay within the limit`() throws
    {
        let seed = testSeed()
        random = SplitMix64(seed: seed)
        var file = disk.open()
        for _ in 0..<400 {
            let number = UInt32.random(in: 1...8, using: &random)
            switch Int.random(in: 0..<20, using: &random) {
            case 0:
                try file.append([.room(RoomCode(number: number)!, nil)], keepsLog: false)
                states[number] = nil
            case 1, 2: file = disk.open()
            case 3:
                try file.append(
                    [move(in: number, bytes: 7_400 + 20 * Int(number))], keepsLog: false)
            default: try file.append((1...number).map { move(in: $0, bytes: 300) }, keepsLog: false)
            }
            let isEqual = try Array(file.all.dropFirst()) == latest && !file.state().isDamaged
            try #require(isEqual, "SEED=\(seed)")
            #expect(try file.read("SELECT id FROM changes", []) { _ in }.count <= 4)
        }
    }

    /// `UPDATE=1` writes a missing file.
    @Test func `the golden file of format 3 has its moves`() throws {
        try play()
        let path = Checkout.fixtures + "/Formats/store-3.db"
        if getenv("UPDATE") != nil, access(path, F_OK) != 0 {
            try AtomicFile.write(disk.bytes(), to: path)
        }
        try disk.put(File.read(path, bytesMax: 1 << 20))
        let file = disk.open()
        #expect(try rooms(of: file) == latest && !file.state().isDamaged)
        #expect(try file.read("SELECT id FROM changes", []) { _ in }.count == 3)
    }

    @Test func `a new key keeps the moves, and a file without rooms needs none`() throws {
        try play()
        var file = disk.open()
        try file.open()
        file.use(Keyring(primary: Disk.otherKey))
        try file.append([move(in: 1)])
        file = disk.open(Disk.otherKey)
        #expect(try rooms(of: file) == latest)
        try file.append((1...10).map { .room(RoomCode(number: $0)!, nil) })
        file = disk.open()
        try file.append([.room(1)])
    }

    @Test(arguments: [
        "DELETE FROM changes WHERE id % 4 = 1",
        "UPDATE changes SET value = zeroblob(99) WHERE id % 4 = 2",
        "DELETE FROM summary",
    ])
    func `lost changes leave earlier states, which are not exact`(edit: String) throws {
        try play()
        var file = disk.open()
        try file.append([move(in: 9), .entry("result", .scheduled)], keepsLog: false)
        file.close()
        try disk.edit(edit)
        file = disk.open()
        #expect(try file.state().isDamaged)
        for (number, all) in states {
            var room = try #require(try file.room(RoomCode(number: number)!))
            #expect(!room.isExact && room.revision > 1)
            room.isExact = true
            #expect(
                number == 9 ? room == all.last : all.dropLast().contains(room), "room \(number)")
        }
    }

    @Test func `other damage leaves the rooms exact`() throws {
        try play()
        try disk.edit("DELETE FROM rooms WHERE id = 1")
        states[1] = nil
        let file = disk.open()
        #expect(try file.state().isDamaged && rooms(of: file) == latest)
    }

    /// `ReplicaFaultTests` runs this in a child process.
    func writeToFullDisk() throws {
        try play()
        signal(SIGXFSZ, SIG_IGN)
        let resource = __rlimit_resource_t(RLIMIT_FSIZE.rawValue)
        var (limit, file) = (rlimit(), disk.open())
        getrlimit(resource, &limit)
        var low = rlimit(rlim_cur: 1_000, rlim_max: limit.rlim_max)
        let stored = states
        setrlimit(resource, &low)
        #expect(throws: failure(.full)) {
            try file.append((1...10).map { move(in: $0, bytes: 900) })
        }
        setrlimit(resource, &limit)
        states = stored
        try file.append([move(in: 1)])
        #expect(try rooms(of: file) == latest)
        file = disk.open()
        #expect(try rooms(of: file) == latest)
    }
}
