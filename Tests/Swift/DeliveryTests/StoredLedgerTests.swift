import Core
import FaultInjection
import Game
import Glibc
import Platform
import Store
import TestSupport
import Testing

@testable import Delivery

@Suite struct StoredLedgerTests {
    private let folder: ResultsFolder
    private let now = Int64(SiteEntry.sampleTime)

    init() throws { folder = try ResultsFolder() }

    @Test func `the first write creates the file, for its owner alone`() throws {
        let storage = folder.open()
        let identity = storage.identity
        #expect(try storage.entry("a") == nil && storage.prune() == 0)
        try storage.commit()
        #expect(folder.names == [])
        try storage.store([.sample("a")])
        #expect(
            folder.names == ["results.db", "results.db-commit", "results.db-wal"]
                && storage.identity == identity)
        for name in folder.names {
            var status = stat()
            #expect(stat("\(folder.path)/\(name)", &status) == 0 && status.st_mode & 0o777 == 0o600)
        }
    }

    /// The simulator checks the ledger with `MemoryLedger`, so the two must not differ.
    @Test func `it answers like the storage in memory, through crashes`() throws {
        var random = SplitMix64(seed: TestSeed.value)
        var (stored, memory) = (folder.open(), MemoryLedger(identity: 1))
        let node = NodeID(rawValue: .max)
        for _ in 0..<400 {
            let key = "k\(Int.random(in: 0..<12, using: &random))"
            let due = Bool.random(using: &random) ? Int64.random(in: 0..<4, using: &random) : nil
            var entry = SiteEntry.sample(
                key, [nil, .matchEnded, .alarm].randomElement(using: &random)!,
                isDelivered: .random(using: &random), bytes: .random(in: 0..<9_000, using: &random))
            (entry.ref, entry.timestamp) = (Array(key.utf8), 5)
            let action = Int.random(in: 0..<20, using: &random)
            for storage in [stored, memory] as [any LedgerStorage] {
                switch action {
                case 0..<10: try storage.put(entry, due: due)
                case 10..<13 where try storage.entry(key) != nil:
                    try storage.reschedule(key, due: due, waited: Int64(action))
                case 13:
                    try storage.setCursor(
                        UInt64(entry.data.count), of: node, identity: UInt64(due ?? 0))
                case 14..<19: try storage.commit()
                default: break
                }
            }
            if action == 19 {
                stored = StoredLedger(folder: folder.path, sizeMax: 1 << 30)
                memory = MemoryLedger(identity: 1, contents: memory.committed)
            }
            let changes = try stored.changes(after: 0, limit: 99)
            try #require(changes.map(\.1) == memory.changes(after: 0, limit: 99).map(\.1))
            #expect(stored.head == changes.last?.0 ?? 0)
            #expect(try stored.changes(after: stored.head, limit: 1).isEmpty)
            #expect(try stored.orders(after: key, limit: 2) == memory.orders(after: key, limit: 2))
            #expect(try stored.schedule(limit: 5).elementsEqual(memory.schedule(limit: 5), by: ==))
            #expect(
                try stored.cursor(of: node, identity: 0) == memory.cursor(of: node, identity: 0))
            #expect(try stored.waited(key) == memory.waited(key))
            let undelivered = changes.count { !$1.isOrder && !$1.isDelivered }
            #expect(try stored.backlog()?.count ?? 0 == undelivered)
        }
    }

    @Test func `a restored backup does not repeat the numbers of changes`() throws {
        try folder.fill([.sample("a")])
        let backup = try folder.contents()
        try folder.fill([.sample("b")])
        let head = folder.open().head
        try AtomicFile.put(backup, in: folder.file)
        let storage = folder.open()
        try storage.store([.sample("c")])
        #expect(try storage.changes(after: head, limit: 9).map(\.1.key) == ["c"])
    }

    @Test func `results are listed by time and ID, from any position`() throws {
        let storage = folder.open()
        try storage.store([
            .sample("a", time: 9), .sample("c", time: 8, isDelivered: true), .sample("b", time: 8),
            .sample("order", nil, time: 8), .sample("/event", .alarm, time: 8),
            .sample("z", time: 7),
        ])
        #expect(try storage.results(after: .init(time: 8), limit: 9).map(\.key) == ["b", "c", "a"])
        #expect(try storage.results(after: .init(time: 8, key: "b"), limit: 1).map(\.key) == ["c"])
        let undelivered = try storage.events(after: .init(time: 8), undeliveredOnly: true, limit: 9)
        #expect(undelivered.map(\.key) == ["/event", "b", "a"])
        #expect(try storage.backlog() == .init(count: 4, oldest: 7, isRetried: true))
    }

    @Test func `no query gets slower with the number of entries`() throws {
        let storage = folder.open(sizeMax: 1 << 20)
        // What each query must find comes last, behind many entries that it must skip.
        let time = SiteEntry.sampleTime - 60
        try storage.store(
            (0..<2_000).map { .sample("a\($0)", time: time - 1, bytes: 500) }
                + [.sample("y", time: time, isDelivered: true), .sample("z", nil)])
        #expect(try storage.entry("z") != nil && storage.orders(after: "", limit: 2).count == 1)
        #expect(try storage.changes(after: storage.head - 1, limit: 2).count == 1)
        #expect(try storage.schedule(limit: 2).count == 2 && storage.backlog()?.count == 2_000)
        #expect(try storage.results(after: .init(time: time), limit: 2).count == 1)
        for flag in [false, true] {
            _ = try storage.events(after: .init(time: time), undeliveredOnly: flag, limit: 2)
        }
        try storage.reschedule("z", due: nil)
        storage.setClocks(now)
        #expect(try storage.prune() == 1)
        let steps = try storage.read("SELECT sql, nstep / max(1, run) FROM sqlite_stmt", []) {
            ($0.text(0), $0.integer(1))
        }
        #expect(steps.count > 10)
        for (statement, count) in steps { #expect(count < 500, "\(statement)") }
    }

    @Test func `events go after thirty days by both clocks, unless a webhook owes them`() throws {
        let (storage, old) = (folder.open(), SiteEntry.sampleTime - 30 * 86_400 - 1)
        storage.setClocks(Int64(old))
        try storage.store([
            .sample("young", time: old + 2, isDelivered: true), .sample("order", nil, time: old),
            .sample("sent", time: old, isDelivered: true), .sample("due", .alarm, time: old),
            .sample("given up", .alarm, time: old), .sample("stake", time: old),
        ])
        // Release 0.3.0 gave results with a stake up too.
        for key in ["given up", "stake"] { try storage.reschedule(key, due: nil) }
        let head = storage.head
        for (system, steady) in [(now, now - 9), (now - 9, now)] {
            storage.setClocks(system, steady: steady)
            #expect(try storage.prune() == 0)
        }
        storage.setClocks(now)
        #expect(try storage.prune() == 2 && storage.head == head)
        #expect(try storage.schedule(limit: 9).map(\.key) == ["due", "stake"])
        storage.hasWebhook = false
        #expect(try storage.prune() == 0 && storage.keys == ["due", "order", "stake", "young"])
        #expect(try storage.giveUp("stake") && !storage.giveUp("order") && storage.prune() == 0)
        storage.setClocks(now + 31 * 86_400)
        #expect(try storage.prune() == 2 && storage.keys == ["due", "order"])
    }

    @Test func `the files stay within their size, or the ledger reports that they can't`() throws {
        let options = LedgerService.Options(folder: folder.path, sizeMax: 1 << 20)
        var worker = try #require(
            LedgerWorker(node: NodeID(name: "a"), options, logger: ResultsFolder.quiet))
        let start = UInt64(SystemClock.seconds) - 9_000
        var time = Int64(start)
        func add(_ numbers: Range<UInt64>, _ event: WebhookEvent?) throws {
            time += 11
            try worker.storage.store(numbers.map { .sample("\($0)", event, time: start + $0) })
            worker.storage.setClocks(time)
            worker.maintain()
        }
        try add(0..<1, nil)
        for step in UInt64(1)..<120 {
            try add(step * 10..<step * 10 + 10, .matchEnded)
            try #require(worker.totals.bytes <= 1 << 20 && !worker.totals.isTooLarge)
        }
        let kept = try worker.storage.keys.compactMap { Int($0) }.sorted()
        #expect(kept.count > 200 && kept == [0] + (1_201 - kept.count..<1_200))

        try add(2_000..<2_600, nil)
        for _ in 0..<9 { worker.maintain() }
        #expect(try worker.totals.isTooLarge && worker.storage.keys.count == 601)
        try add(2_000..<2_600, .matchEnded)
        for _ in 0..<20 { worker.maintain() }
        #expect(worker.totals.bytes <= 1 << 20 && !worker.totals.isTooLarge)
    }

    @Test func `the file of release 0.3.0 is loaded`() throws {
        let golden = Checkout.fixtures + "/Formats/0.3.0/results.db"
        try PrivateFile.create(folder.file, File.read(golden, bytesMax: 1 << 20))
        let storage = folder.open()
        #expect(
            storage.identity == 480_846_029_367_450_504 && storage.head == 1_798_314_846_731_511)
        let entries = try storage.changes(after: 0, limit: 9).map(\.1)
        #expect(entries.map(\.event) == [nil, .matchEnded, .alarm, .matchEnded])
        #expect(entries.map(\.isDelivered) == [false, true, true, false])
        #expect(try storage.schedule(limit: 9).map(\.key) == ["due"])
        let result = try #require(try storage.entry("sent"))
        #expect(result.webhookID == "msg_cadfe95eb22b77428e3c3ccc620254ed")
        #expect(result.room == RoomCode("A6B16T") && result.ref == Array(#"{"stake":50}"#.utf8))
        #expect(
            result.fingerprint == 7_310_978_973_383_566_417 && result.digest == entries[0].digest)
        let start =
            #"{"type":"match.ended","timestamp":"2026-12-26T19:54:04Z","data":{"id":"sent","#
        #expect(result.body.starts(with: start.utf8))
        try storage.store([.sample("new")])
        #expect(try storage.backlog()?.count == 2)
    }
}
