import Core
import Glibc
import Keys
import Platform
import StoreMessages
import StoreSQLite
import TestSupport
import Testing

@Suite struct ReplicaFaultTests {
    private let disk: Disk

    init() throws {
        disk = try Disk()
        try disk.fill()
    }

    /// Expects a damaged state that outlives a restart and ends with the next batch.
    private func expectSalvaged(_ file: ReplicaFile, _ rows: [StoreRow]) throws {
        let state = try file.state()
        #expect(state.isDamaged && file.loss != nil)
        #expect(state.position?.lineage == 1 << 63 && state.position?.stamp != 7)
        file.close()
        let next = disk.open()
        #expect(try next.state() == state)
        #expect(try next.all == rows)
        #expect(try next.logged(after: 1) == nil)
        try next.append([])
        #expect(try !next.state().isDamaged)
    }

    @Test(arguments: [
        ("UPDATE rooms SET id = 8 WHERE id = 9", StoreRow.Key?.some(.room(9))),
        ("DELETE FROM rooms WHERE id = 0", .room(0)),
        ("UPDATE entries SET value = value || 'x' WHERE key = 'b'", .entry("b")),
        ("DELETE FROM entries WHERE key = 'c'", .entry("c")),
        ("UPDATE entries SET due = NULL", nil), ("UPDATE summary SET value = zeroblob(99)", nil),
    ])
    func `the start or the scrub finds damage, and the other rows stay`(
        edit: String, lost: StoreRow.Key?
    ) throws {
        try disk.edit(edit)
        let file = disk.open()
        try file.open()
        file.maintain()
        try expectSalvaged(file, StoreRow.sample.filter { $0.key != lost })
        #expect(disk.others == ["store.db.old"])
    }

    @Test func `a query that finds damage fails`() throws {
        try disk.edit("UPDATE log SET value = zeroblob(99)")
        let file = disk.open()
        #expect(throws: failure(.damaged)) { try file.logged(after: 1) }
        try expectSalvaged(file, StoreRow.sample)
    }

    @Test func `the counter reveals a lost write-ahead log`() throws {
        try disk.open().append([.room(1)])
        unlink(disk.path + "-wal")
        try expectSalvaged(disk.open(), StoreRow.sample)
    }

    @Test(arguments: [nil, 0, 9_000]) func `a destroyed file is no empty disk`(size: Int?) throws {
        unlink(disk.path)
        if let size { try disk.put([UInt8](repeating: 1, count: size)) }
        let state = try disk.open().state()
        #expect(state.isDamaged && state.position?.lineage == 0)
    }

    @Test(arguments: [[""], ["-wal"], ["", "-wal", "-commit", "-lock"]])
    func `a deleted file acknowledges no write, and is rebuilt`(endings: [String]) throws {
        let file = disk.open()
        try file.append([.entry("z", .order)])
        for ending in endings { unlink(disk.path + ending) }
        #expect(throws: failure(.removed)) { try file.append([]) }
        try expectSalvaged(file, StoreRow.sample + [.entry("z", .order)])
    }

    @Test func `a flipped bit never changes or hides a row silently`() throws {
        let (seed, whole) = (testSeed(), try disk.bytes())
        var random = SplitMix64(seed: seed)
        let used = whole.indices.filter { whole[$0] != 0 }
        for _ in 0..<Rounds.share(of: 1_000) {
            var bytes = whole
            bytes[used.randomElement(using: &random)!] ^= 1 << (random.next() % 8 as UInt64)
            let copy = try Disk()
            try copy.put(bytes)
            let file = copy.open()
            // A changed schema or version is refused.
            guard let rows = (try? file.all) ?? (try? file.all) else { continue }
            #expect(rows.dropFirst().allSatisfy(StoreRow.sample.contains), "SEED=\(seed)")
            #expect(try file.state().isDamaged || rows == StoreRow.sample, "SEED=\(seed)")
        }
    }

    @Test func `a newer format stays as it is`() throws {
        try disk.edit("PRAGMA user_version = 5")
        let before = try disk.bytes()
        #expect(throws: failure(.newer)) { try disk.open().resync([], at: .at(9)) }
        #expect(try disk.bytes() == before && disk.others.isEmpty)
    }

    /// Limits and users belong to a whole process, so these tests run in a child.
    @Test func `a full disk fails writes, drafts and new seals, and loses nothing`() async {
        await #expect(processExitsWith: .success) {
            signal(SIGXFSZ, SIG_IGN)
            let resource = __rlimit_resource_t(RLIMIT_FSIZE.rawValue)
            var limit = rlimit()
            getrlimit(resource, &limit)
            var low = rlimit(rlim_cur: 1_000, rlim_max: limit.rlim_max)
            let disk = try Disk()
            try disk.fill()
            let file = disk.open()
            setrlimit(resource, &low)
            #expect(throws: failure(.full)) { try file.append([.room(1)]) }
            #expect(throws: failure(.full)) { try file.resync([], at: .at(9)) }
            file.use(Keyring(primary: Disk.otherKey))
            #expect(try file.state() == DiskState(position: .at(2)))
            #expect(try file.all == StoreRow.sample)
            setrlimit(resource, &limit)
            try file.append([])
            file.close()
            #expect(try disk.open(Disk.otherKey).all == StoreRow.sample && disk.others.isEmpty)
        }
    }

    @Test func `a read-only file is used once it is writable`() async {
        await #expect(processExitsWith: .success) {
            try #require(getuid() != 0 || setuid(65_534) == 0, "root can write to every file")
            let disk = try Disk()
            try disk.fill()
            let file = disk.open()
            chmod(disk.path, 0o400)
            #expect(throws: failure(.readOnly)) { try file.state() }
            chmod(disk.path, 0o600)
            #expect(try file.all == StoreRow.sample && disk.others.isEmpty)
        }
    }
}
