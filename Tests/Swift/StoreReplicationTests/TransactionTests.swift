import ClusterModel
import Core
import MemoryStore
import Testing

@testable import StoreMessages
@testable import StoreReplication

@Suite struct TransactionTests {
    private let disk = MemoryStorage()
    private let code = RoomID("ABC234")!
    private let day: Duration = 86_400_000

    private func room(_ instance: UInt64, revision: UInt64 = 1) -> SavedRoom {
        SavedRoom(instance: instance, revision: revision, isExact: false, savedAt: 1, record: [1])
    }

    @discardableResult
    private func commit<Value>(
        at time: StoreTime = 0, isOwed: Bool = true, phase: StorePhase = .inUse,
        hasWebhook: Bool = true,
        _ body: (inout Transaction) throws -> Value
    ) throws -> Value {
        var header = StoreHeader()
        (header.time, header.owesUntil) = (time, isOwed ? time + 1 : 0)
        var store = StoreView()
        store.phase = phase
        let view = View(
            number: 1, lineage: GossipLimits.lineageMin, servers: [], voters: Voters([]),
            store: store)
        var transaction = Transaction(
            on: disk, header: header, in: view, events: [.matchEnded], cluster: "hokm",
            hasWebhook: hasWebhook)
        let value = try body(&transaction)
        let base = disk.contents.state.position
        let position = StorePosition(lineage: 1, view: 1, number: (base?.number ?? 0) + 1, stamp: 1)
        try disk.write(
            [StoreBatch(base: base, position: position, rows: transaction.rows)], keepsLog: false)
        return value
    }

    private func apply(_ commands: StoreCommand...) throws -> [StoreReply] {
        try commit { transaction in try commands.map { try transaction.apply($0) } }
    }

    @Test func `the first result wins, and a room with another one is not stored`() throws {
        var order = SiteEntry.result("m1", fingerprint: 7)
        order.event = nil
        let replies = try apply(
            .save(code, room(1), order), .post(order),
            .save(code, room(1, revision: 2), .result("m1")), .post(.result("m1")),
            .save(code, room(1, revision: 3), .result("m1", fingerprint: 2)), .post(order))
        #expect(replies == [.done, .done, .done, .done, .refused, .refused])
        #expect(
            try apply(.load(code), .lookUp("m1")) == [
                .room(room(1, revision: 2)),
                .entry(SiteEntry.result("m1").withLastingID(in: "hokm")),
            ])
    }

    @Test
    func `only the room of the stored order gives its result, and an earlier result keeps its ID`()
        throws
    {
        var order = SiteEntry.result("m1")
        order.event = nil
        var otherRoom = SiteEntry.result("m1")
        otherRoom.webhookID = "msg_other"
        #expect(try apply(.post(order), .post(otherRoom)) == [.done, .refused])
        #expect(try apply(.adopt(.result("m2")), .post(.result("m2"))) == [.done, .done])
        #expect(disk.contents.entries["m2"]?.entry.webhookID == "msg_m2")
    }

    @Test func `only an event on its way to a site can't be amended`() throws {
        let result = SiteEntry.result("m1")
        let amend = StoreCommand.amend("m1", former: ShortHash.number(of: result.data), result.data)
        #expect(try apply(.post(result), amend) == [.done, .refused])
        #expect(try commit(hasWebhook: false) { try $0.apply(amend) } == .done)
        // The retries of an event without a stake end after three days.
        _ = try apply(.adopt(.result("m2"), isGivenUp: true))
        let former = ShortHash.number(of: SiteEntry.result("m2").data)
        #expect(try apply(.amend("m2", former: former, [1])) == [.done])
    }

    @Test func `an unknown result uses its ID up, and yields to any real entry`() throws {
        var order = SiteEntry.result("m1", fingerprint: 7)
        order.event = nil
        #expect(
            try apply(.post(order), .adopt(order.withUnknownResult), .lookUp("m1")).last
                == .entry(order))
        order = .result("m2")
        order.event = nil
        let replies = try apply(
            .adopt(order.withUnknownResult), .post(.result("m2")), .adopt(order), .lookUp("m2"),
            .adopt(.result("m2")), .lookUp("m2"))
        #expect(
            replies == [
                .done, .refused, .done, .entry(order.withUnknownResult), .done,
                .entry(.result("m2")),
            ])
    }

    @Test(arguments: [false, true])
    func `an event that one file has given up is not sent, whichever file comes first`(
        isFirst: Bool
    ) throws {
        let states = isFirst ? [true, false] : [false, true]
        for isGivenUp in states {
            try commit(phase: .importing) {
                try $0.apply(.adopt(.result("m1"), isGivenUp: isGivenUp))
            }
        }
        #expect(disk.contents.entries["m1"]?.isGivenUp == true)
        #expect(try apply(.resend("m1", isFirst: true)) == [.done])
        #expect(disk.contents.entries["m1"]?.stage == .scheduled)
    }

    @Test func `a file that returns late adds its results, and changes none`() throws {
        var other = SiteEntry.result("m1", fingerprint: 2)
        other.isDelivered = true
        _ = try apply(
            .post(.result("m1")), .adopt(other), .adopt(.result("m1"), isGivenUp: true),
            .adopt(.result("m2")),
            .adopt(.result("m3"), isGivenUp: true))
        let entries = disk.contents.entries
        #expect(entries["m1"]?.entry == SiteEntry.result("m1").withLastingID(in: "hokm"))
        #expect(
            ["m1", "m2", "m3"].map { entries[$0]?.stage } == [.scheduled, .scheduled, .settled])
    }

    @Test func `a new room with the same code changes nothing`() throws {
        let replies = try apply(
            .save(code, room(1), nil), .save(code, room(2), .result("m2")),
            .remove(code, instance: 2, nil))
        #expect(replies == [.done, .codeTaken, .codeTaken])
        #expect(disk.contents.rooms == [code: room(1)] && disk.contents.entries.isEmpty)
    }

    @Test func `pruning keeps what is owed, and ordered IDs for good`() throws {
        _ = try apply(
            .post(.result("owed")), .post(.result("ordered")), .post(.result("guest", digest: 0)),
            .giveUp("ordered"), .giveUp("guest"))
        func prune(at time: StoreTime, isOwed: Bool = true) throws -> [String: StoredEntry.Stage] {
            try commit(at: time, isOwed: isOwed) { try $0.prune() }
            return disk.contents.entries.mapValues(\.stage)
        }
        #expect(try prune(at: .start + day * 28).count == 3)
        disk.entryBytesMax = 0
        #expect(try prune(at: .start + day * 29) == ["owed": .scheduled, "ordered": .pruned])
        #expect(try apply(.resend("ordered", isFirst: true)) == [.refused])
        #expect(try prune(at: .start + day * 31) == ["owed": .scheduled])
        #expect(try prune(at: .start + day * 31, isOwed: false).isEmpty)
        #expect(
            try apply(.lookUp("ordered"), .lookUp("owed"), .lookUp("guest")) == [
                .entry(.forgottenMatch("ordered")), .entry(.forgottenMatch("owed")), .entry(nil),
            ])
    }

    @Test func `an erasure outlasts all pruning, and a gap lasts 30 days`() throws {
        let erasure = SiteEntry.erasure(of: .max, until: 9)
        _ = try apply(
            .adopt(.erasure(of: .max, until: 5)), .adopt(erasure),
            .adopt(.erasure(of: .max, until: 7)),
            .adopt(.gap(until: 5)))
        disk.entryBytesMax = 0
        try commit(at: .start + day * 29) { try $0.prune() }
        #expect(disk.contents.entries.count == 2)
        for days in [31, 62] { try commit(at: .start + day * days) { try $0.prune() } }
        #expect(disk.contents.entries.values.map(\.entry) == [erasure])
        #expect(erasure.erasedUser == .max)
    }

    @Test func `after a gap, only an entry whose token is later can be used`() throws {
        func table(_ id: String, issued: String) -> StoreCommand {
            var order = SiteEntry.result(id, digest: 0)
            order.event = nil
            order.data = Array(
                #"{"seats":[{"entry":"a"},{"entry":"b"}],"issued":{\#(issued)}}"#.utf8)
            return .save(code, room(1), order)
        }
        let replies = try apply(
            .adopt(.gap(until: 100)), table("~1", issued: #""a":160,"b":161"#),
            table("~2", issued: #""a":161,"b":null"#), table("~3", issued: #""a":161,"b":161"#))
        #expect(replies == [.done, .closedEntries(["a"]), .closedEntries(["b"]), .done])
    }

    @Test func `after a gap, the use of an entry is unknown until a file shows it`() throws {
        func withdraw(_ id: String) throws -> SiteEntry? {
            let reply = try apply(.withdraw(SiteEntry(closing: id, match: nil, time: 1))).first
            return if case .entry(let row)? = reply { row } else { nil }
        }
        #expect(try withdraw("early")?.hasUnknownResult == false)
        _ = try apply(.adopt(.gap(until: 100)))
        #expect(try withdraw("early")?.hasUnknownResult == false)
        #expect(try withdraw("late")?.hasUnknownResult == true)
        _ = try apply(.adopt(SiteEntry(closing: "late", match: "~1", time: 1)))
        #expect(try withdraw("late")?.paidMatch == "~1")
    }
}
