import StoreMessages
import Testing

@Suite struct ResyncCheckTests {
    private static func row(
        _ key: String, _ stage: StoredEntry.Stage, at time: Int64,
        _ change: (inout StoredEntry) -> Void = { _ in }
    ) -> StoreRow {
        let row = StoreRow.entry(key, stage, at: time)
        guard case .entry(_, var stored?) = row else { return row }
        stored.waited = 0
        change(&stored)
        return .entry(key, stored)
    }

    private let order = row("a", .order, at: 1)
    private let result = row("a", .scheduled, at: 2)
    private let lastOrder = row("z", .order, at: 9)

    private func isExported(_ former: [StoreRow], over resync: [StoreRow]) throws -> Bool {
        let disk = try Disk()
        let file = disk.open(sizeMax: 1 << 20)
        try file.append(former)
        try file.resync(resync, at: .at(1, view: 9))
        #expect(try file.state() == DiskState(position: .at(1, view: 9)))
        #expect(disk.others == [file.loss == nil ? "store.db.replaced" : "store.db.foreign"])
        return file.loss != nil
    }

    @Test func `a file with an order or a result that the store lacks is exported`() throws {
        #expect(try isExported([order, lastOrder], over: []))
        #expect(try isExported([result, lastOrder], over: [order]))
    }

    @Test func `another order or result under the same ID is reported`() throws {
        let otherResult = Self.row("a", .settled, at: 3) { $0.entry.fingerprint = 1 }
        let otherOrder = Self.row("a", .order, at: 3) { $0.entry.webhookID = "msg_other" }
        #expect(try isExported([result, lastOrder], over: [otherResult]))
        #expect(try isExported([order, lastOrder], over: [otherOrder]))
    }

    @Test(arguments: [StoredEntry.Stage.scheduled, .settled, .pruned])
    func `a file that is only outdated is not exported`(stage: StoredEntry.Stage) throws {
        for row in [order, result] {
            #expect(try !isExported([row, lastOrder], over: [Self.row("a", stage, at: 2)]))
        }
    }

    @Test func `the last batch counts only if its result was sent`() throws {
        let batch = [result] + (1...100).map { Self.row("b\($0)", .order, at: 2) }
        #expect(try !isExported(batch, over: [order]))
        #expect(try isExported(batch + [Self.row("c", .order, at: 1)], over: [order]))
        #expect(try isExported([Self.row("a", .settled, at: 2)], over: [order]))
        #expect(try isExported([Self.row("a", .scheduled, at: 2) { $0.waited = 5 }], over: [order]))
    }

    @Test(arguments: [29, 31]) func `a result that has expired does not return`(days: Int64) throws
    {
        var header = StoreHeader()
        header.time = .start + .seconds(days * 86_400)
        #expect(try isExported([result, lastOrder], over: [.header(header)]) == (days < 30))
    }

    @Test func `a result that was deleted for space does not return`() throws {
        let unordered = [Self.row("a", .settled, at: 2) { $0.entry.digest = 0 }]
        func full(since time: Int64) -> [StoreRow] {
            (0..<10).map { .entry("b\($0)", .settled, at: time + $0, bytes: 50_000) }
        }
        #expect(try !isExported(unordered, over: full(since: 3)))
        #expect(try isExported(unordered, over: full(since: 1)))
        #expect(try isExported(unordered, over: Array(full(since: 3).prefix(1))))
        #expect(try isExported([result, lastOrder], over: full(since: 3)))
    }
}
