import Core
import Glibc
import Link
import Platform
import Testing

@testable import Ledger

@Suite struct BadResultsFileTests {
    private static func reason(_ body: () throws -> Void) -> String? {
        #expect(throws: LedgerFailure.self, performing: body)?.reason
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
            #expect((storage.identity, storage.head) == before && storage.loss == nil)
            try storage.store([.sample("c")])
            storage.file.close()
            #expect(try folder.open().keys == stored + ["c"])
        }
    }

    enum Damage: CaseIterable { case truncated, foreign, changedResult, missingTable }

    @Test(arguments: Damage.allCases)
    func `a damaged file is set aside, and the ledger gets another identity`(damage: Damage) throws
    {
        let folder = try ResultsFolder()
        try folder.fill([.sample("a")])
        let identity = folder.open().identity
        switch damage {
        case .truncated: truncate(folder.file, 20_000)
        case .foreign: try AtomicFile.put(Array(repeating: 7, count: 9_000), in: folder.file)
        case .changedResult: try folder.edit("UPDATE entries SET data = x'32'")
        case .missingTable: try folder.edit("DROP TABLE entries")
        }
        let (bytes, storage) = (try folder.contents(), folder.open())
        #expect((try? storage.entry("a")) == nil)
        // Damage that shows only at a query must reach the machine, so that it copies again.
        let isLate = [.changedResult, .missingTable].contains(damage)
        #expect(((try? storage.commit()) == nil) == isLate)
        #expect(storage.loss?.problem == (damage == .foreign ? .foreign : .damaged))
        #expect(storage.identity != identity && storage.head == 0)
        try storage.store([.sample("b")])
        #expect(try storage.keys == ["b"])
        #expect(try File.read(folder.file + ".old", bytesMax: 1 << 20) == bytes)
    }

    @Test func `a file of a newer release is refused, and stays as it is`() throws {
        let folder = try ResultsFolder()
        try folder.fill([.sample("a")])
        try folder.edit("PRAGMA user_version = 2")
        let (bytes, storage) = (try folder.contents(), folder.open())
        let expected = "results.db was written by a newer release"
        #expect(Self.reason { _ = try storage.entry("a") } == expected)
        #expect(Self.reason { try storage.store([.sample("b")]) } == expected)
        #expect(Self.reason { try storage.commit() } == expected)
        storage.file.close()
        #expect(try folder.contents() == bytes && !folder.names.contains("results.db.old"))
    }

    @Test(arguments: ["", "-wal"])
    func `a commit to a deleted file fails`(end: String) throws {
        let folder = try ResultsFolder()
        let storage = folder.open()
        try storage.store([.sample("a")])
        unlink(folder.file + end)
        #expect(Self.reason { try storage.store([.sample("b")]) }?.contains("deleted") == true)
        #expect(Self.reason { try storage.commit() } != nil)
        try storage.store([.sample("c")])
        #expect(try storage.keys == (end.isEmpty ? ["c"] : ["a", "b", "c"]))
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
        else { throw LedgerFailure("no status was sent") }
        #expect(batch.frames.count == 1 && !status.isWorking)
    }
}
