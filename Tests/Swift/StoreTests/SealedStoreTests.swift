import Glibc
import Gossip
import Platform
import TestSupport
import Testing

@testable import Store

@Suite struct SealedStoreTests {
    let disk: Disk

    init() throws { disk = try Disk() }

    @Test func `a file is put aside without its key, and only a write begins the next one`() throws
    {
        let (disk, keyring) = (try Disk(), Keyring(primary: Disk.otherKey))
        try disk.fill()
        var session = StoreSession(directory: disk.path, keyring: keyring)
        let moved = [try session.putAside(), try session.putAside()]
        #expect(moved == [true, false])
        #expect(disk.names.allSatisfy { $0.hasPrefix("rooms.db.old") })
        try session.store(.init(replacesAll: true, records: [(7, [7])]))
        session.close()
        #expect(try disk.run(keyring) == .init(records: [7: [7]]))
    }

    @Test(arguments: [false, true])
    func `the next run loads what was written`(isKilled: Bool) throws {
        try disk.fill(isKilled: isKilled)
        let contents = try disk.run(isKilled: isKilled) {
            try $0.store(.init(records: [(1, [1]), (.max, nil), (2, [2]), (2, nil), (9, nil)]))
            try $0.store(.init(records: [(1, nil), (1, [3])]))
        }
        #expect(contents == .sample)
        let changed = try disk.run(isKilled: isKilled) {
            try $0.store(.init(replacesAll: true, records: [(1, [5])]))
        }
        #expect(changed == .init(header: contents.header, records: [0: [], 1: [3]]))
        #expect(try disk.run() == .init(records: [1: [5]]))
    }

    @Test func `the files are private and show no content`() throws {
        try disk.fill(isKilled: true)
        #expect(disk.names.count == 4)
        for name in disk.names {
            let bytes = try #require(
                try PrivateFile.read("\(disk.path)/\(name)", bytesMax: 1 << 20))
            #expect(bytes.firstRange(of: "a room".utf8) == nil)
        }
    }

    @Test func `the size follows the number of records`() throws {
        try disk.run { session in
            try session.store(.rooms(0..<4_000))
            #expect((4_000_000..<6_000_000).contains(session.sizeBytes))
            try session.store(.init(records: (10..<4_000).map { ($0, nil) }))
            for _ in 0..<300 { try session.store(.rooms(0..<10)) }
            #expect(session.sizeBytes < 2_200_000)
        }
        #expect(try File.read(disk.file, bytesMax: 1 << 20).count < 64_000)
    }

    @Test(arguments: [false, true])
    func `a new primary key seals everything again`(whileRunning: Bool) throws {
        let both = Keyring(primary: Disk.otherKey, accepted: [Disk.key])
        try disk.fill()
        try disk.run(whileRunning ? Disk.keyring : both, isKilled: true) {
            if whileRunning { $0.use(both) }
        }
        #expect(try disk.run(Keyring(primary: Disk.otherKey)) == .sample)
    }

    @Test func `the file of release 0.3.0 is loaded`() throws {
        let golden = Checkout.fixtures + "/Formats/0.3.0"
        try Disk.copy(["rooms.db"], from: golden, to: disk.path)
        try PrivateFile.create(disk.path + "/rooms.moved", [])
        #expect(try disk.run() == .sample)
    }

    @Test func `a second process waits for the store, unless it is closed first`() async throws {
        let stores = (0..<3).map { _ in SealedStore(directory: disk.path, keyring: Disk.keyring) }
        #expect(await stores[0].opened() == .init())
        var other = StoreSession(directory: disk.path, keyring: Disk.keyring)
        #expect(throws: StoreProblem.locked) { try other.open() }

        let (waiting, continuation) = AsyncStream<SealedStore.Contents>.makeStream()
        var results = waiting.makeAsyncIterator()
        for store in stores[1...] { store.open { continuation.yield($0) } }
        await stores[2].closed()
        #expect(await results.next() == .init())

        #expect(try await stores[0].written(.sample).get() > .zero)
        #expect(stores[0].sizeBytes > 5_000)
        await stores[0].closed()
        #expect(await results.next() == .sample)
        #expect(await stores[0].written(.sample) == .failure(.ioError))
        await stores[1].closed()
        #expect(try disk.run() == .sample)
    }

    @Test func `a node without durability leaves nothing to load`() throws {
        try disk.fill(isKilled: true)
        try SealedStore.putAside(in: disk.path)
        #expect(try disk.run() == .init() && disk.names.contains("rooms.db.old-wal"))
    }
}

extension SealedStore {
    fileprivate func opened() async -> Contents {
        await withCheckedContinuation { done in open { done.resume(returning: $0) } }
    }

    fileprivate func written(_ change: Change) async -> Result<Duration, StoreProblem> {
        await withCheckedContinuation { done in write(change) { done.resume(returning: $0) } }
    }

    fileprivate func closed() async {
        await withCheckedContinuation { done in close { done.resume() } }
    }
}
