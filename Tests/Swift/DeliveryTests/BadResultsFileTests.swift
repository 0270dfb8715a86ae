import Core
import FaultInjection
import Glibc
import Link
import Platform
import TestSupport
import Testing

@testable import Delivery

@Suite struct BadResultsFileTests {
    private static func reason(_ body: () throws -> Void) -> String? {
        #expect(throws: StoreFailure.self, performing: body)?.reason
    }

    /// The limit belongs to a whole process, so the test runs in a child.
    @Test(arguments: [false, true])
    func `a full disk undoes one transaction, and nothing else`(hasFile: Bool) async {
        await #expect(processExitsWith: .success) { [hasFile = hasFile as Bool] in
            signal(SIGXFSZ, SIG_IGN)
            let resource = __rlimit_resource_t(RLIMIT_FSIZE.rawValue)
            var limit = rlimit()
            getrlimit(resource, &limit)
            var low = rlimit(rlim_cur: 9_000, rlim_max: limit.rlim_max)
            let folder = try ResultsFolder()
            let (storage, stored) = (folder.open(), hasFile ? ["a"] : [])
            try storage.store(stored.map { .sample($0) })
            let before = (storage.identity, storage.head)
            setrlimit(resource, &low)
            let reasons = (0..<2).map { _ in
                BadResultsFileTests.reason { try storage.store([.sample("b")]) }
            }
            let keys = try? storage.keys
            setrlimit(resource, &limit)
            #expect(reasons == ["the disk is full", "the disk is full"] && keys == stored)
            #expect((storage.identity, storage.head) == before && storage.file.loss == nil)
            try storage.store([.sample("c")])
            storage.file.close()
            #expect(try folder.open().keys == stored + ["c"])
        }
    }

    enum Damage: CaseIterable { case truncated, foreign }

    @Test(arguments: Damage.allCases)
    func `a damaged file is set aside, and the ledger gets another identity`(damage: Damage) throws
    {
        let folder = try ResultsFolder()
        try folder.fill([.sample("a")])
        let identity = folder.open().identity
        switch damage {
        case .truncated: truncate(folder.file, 20_000)
        case .foreign: try AtomicFile.put(Array(repeating: 7, count: 9_000), in: folder.file)
        }
        let (bytes, storage) = (try folder.contents(), folder.open())
        #expect((try? storage.entry("a")) == nil)
        #expect(storage.file.loss?.problem == (damage == .foreign ? .foreign : .damaged))
        #expect(storage.identity != identity && storage.head == 0)
        try storage.store([.sample("b")])
        #expect(try storage.keys == ["b"])
        #expect(try File.read(folder.file + ".old", bytesMax: 1 << 20) == bytes)
    }

    @Test(arguments: ["data = x'32'", "webhook_id = 'other'", "delivered = 1", "digest = 0"])
    func `a changed row is removed alone, and copied again`(change: String) throws {
        let (folder, peer) = (try ResultsFolder(), NodeID(rawValue: 1))
        try folder.fill([.sample("a"), .sample("b")])
        try folder.edit(
            "UPDATE entries SET \(change) WHERE key = 'a'; INSERT INTO cursors VALUES (1, 1, 9)")
        let storage = folder.open()
        let identity = storage.identity
        var upkeep = LedgerUpkeep(storage)
        try upkeep.scrub()
        #expect(storage.file.loss?.problem == .damaged && storage.identity != identity)
        #expect(try storage.keys == ["b"] && storage.cursor(of: peer, identity: 1) == 0)
        #expect(try storage.read("SELECT key FROM damaged", []) { $0.text(0) } == ["a"])
    }

    /// Most flips hit the headers of pages, where they do the most harm. The first three pages
    /// have the schema, the map of the pages, and the root of the table.
    @Test func `a flipped bit changes no entry, and costs at most a page under an alarm`() throws {
        var random = SplitMix64(seed: TestSeed.value)
        let (original, entries) = (
            try ResultsFolder(), (10..<50).map { SiteEntry.sample("k\($0)") }
        )
        try original.fill(entries)
        for _ in 0..<120 {
            let folder = try ResultsFolder()
            var bytes = try original.contents()
            let page = Int.random(in: 3..<bytes.count / 8_192, using: &random)
            let offset = Int.random(
                in: [0..<16, 0..<16, 0..<8_192].randomElement(using: &random)!, using: &random)
            bytes[page * 8_192 + offset] ^= 1 << UInt8.random(in: 0..<8, using: &random)
            try PrivateFile.create(folder.file, bytes)
            let storage = folder.open()
            let found = try entries.compactMap { try storage.entry($0.key) }
            #expect(found.allSatisfy(entries.contains), "page \(page) at \(offset)")
            #expect(
                found.count >= (storage.file.loss == nil ? 40 : 37), "page \(page) at \(offset)")
        }
    }

    @Test(arguments: [
        ("PRAGMA user_version = 2", "results.db was written by a newer release"),
        ("DROP TABLE entries", "the tables of results.db were changed"),
    ])
    func `a newer or edited file is refused, and stays as it is`(
        statement: String, expected: String
    ) throws {
        let folder = try ResultsFolder()
        try folder.fill([.sample("a")])
        try folder.edit(statement)
        let (bytes, storage) = (try folder.contents(), folder.open())
        #expect(Self.reason { _ = try storage.entry("a") } == expected)
        #expect(Self.reason { try storage.store([.sample("b")]) } == expected)
        #expect(Self.reason { try storage.commit() } == expected)
        storage.file.close()
        #expect(try folder.contents() == bytes && !folder.names.contains("results.db.old"))
    }

    @Test(arguments: ["", "-wal"])
    func `a commit to a deleted file fails, and the file is written again`(end: String) throws {
        let folder = try ResultsFolder()
        let storage = folder.open()
        try storage.store([.sample("a")])
        unlink(folder.file + end)
        #expect(Self.reason { try storage.store([.sample("b")]) }?.contains("deleted") == true)
        try storage.store([.sample("c")])
        #expect(try storage.keys == ["a", "b", "c"])
    }

    @Test func `a second ledger gets the file when the first has closed it`() throws {
        let folder = try ResultsFolder()
        let (first, second) = (folder.open(), StoredLedger(folder: folder.path, sizeMax: 1 << 30))
        try first.store([.sample("a")])
        #expect(!second.open())
        first.file.close()
        #expect(try second.open() && second.keys == ["a"] && second.identity == first.identity)
    }

    @Test func `frames that pile up are dropped, and the ledger fails so that they are repeated`()
        throws
    {
        let folder = try ResultsFolder()
        let options = LedgerService.Options(folder: folder.path, sizeMax: 1 << 30)
        var worker = try #require(
            LedgerWorker(node: NodeID(name: "a"), options, logger: ResultsFolder.quiet))
        var inbox = LedgerInbox()
        inbox.add(.linkUp(LinkID(1), server: NodeID(name: "s")))
        let frames =
            [.peers([])] + Array(repeating: LedgerFrame.lookUp(ticket: 1, key: "a"), count: 1_023)
        for _ in 0..<100 {
            inbox.add(.received(FrameBatch(view: 1, frames: frames), on: LinkID(1)))
        }
        #expect(inbox.all.count == 2 + LedgerInbox.framesMax / frames.count)
        guard case .send(let batch, _)? = worker.turn(inbox).first,
            case .status(let status)? = batch.frames.first
        else { throw StoreFailure("no status was sent") }
        #expect(batch.frames.count == 1 && !status.isWorking)
    }
}
