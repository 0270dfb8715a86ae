import Core
import Game
import Link
import PlayerProtocol
import Testing

@testable import Gateway

@Suite struct SessionMonitorTests {
    private let moderation = Moderation(limits: GatewayLimits())
    private let counters = GatewayCounters()
    private let create = PlayerMessage.Body.create(name: "Ana", TableOptions())
    private let watch = PlayerMessage.Body.watch(RoomCode("K7M2QX")!)

    private func at(_ seconds: Int) -> Instant { Instant.origin.advanced(by: .seconds(seconds)) }

    /// - Parameter address: the first 64 bits of an IPv6 address.
    private func connect(_ address: UInt64? = 1) -> SessionMonitor {
        SessionMonitor(
            address: address.map { Address(high: $0, low: 1, port: 0) }, moderation: moderation,
            counters: counters, refusals: RefusalLog(LogRecorder().logger))
    }

    private func profile(_ user: String) -> ClientProfile {
        var profile = ClientProfile()
        profile.user = SignedUser(id: user)
        return profile
    }

    private func byLink(opens: Bool) -> ClientProfile {
        var profile = ClientProfile()
        let link = TableLink(room: RoomCode("K7M2QX")!, instance: 1)
        profile.table = LinkRequest(link, options: opens ? TableOptions() : nil)
        return profile
    }

    /// How many of 300 connections may send this request.
    private func admitted(
        _ body: PlayerMessage.Body, from address: UInt64? = 1, second: Int = 0,
        answer: ErrorCode? = nil, leaves: Bool = false, profile: ClientProfile = ClientProfile()
    ) -> Int {
        (0..<300).count { _ in
            var monitor = connect(address)
            guard monitor.screen(body, of: profile, now: at(second)) == nil else { return false }
            monitor.answered(answer, now: at(second))
            if leaves { _ = monitor.screen(.input(.leave), now: at(second)) }
            monitor.closed(now: at(second))
            return true
        }
    }

    @Test func `each address has a quota of rooms and regains it evenly`() {
        #expect(admitted(create) == 256)
        #expect(admitted(.quick(name: "Ana")) == 0)
        #expect(admitted(create, from: 2) == 256)
        #expect(admitted(create, from: nil) == 300)
        #expect(admitted(create, second: 15) == 64)
    }

    @Test func `a user's quota follows him, and is independent of his address's`() {
        func created(by user: String, from address: UInt64?) -> Int {
            (0..<300).count { _ in
                var monitor = connect(address)
                return monitor.screen(create, of: profile(user), now: at(0)) == nil
            }
        }
        #expect(created(by: "ana", from: 1) == 256)
        #expect(created(by: "ana", from: 2) == 0 && created(by: "ana", from: nil) == 0)
        #expect(admitted(create) == 256)
        #expect(created(by: "ben", from: 1) == 256)
    }

    @Test func `a look at a table by its link neither costs nor earns a try`() {
        #expect(admitted(watch, answer: .noSuchRoom, profile: byLink(opens: false)) == 300)
        #expect(admitted(watch, answer: .noSuchRoom) == 64)
        #expect(admitted(watch, profile: byLink(opens: false)) == 300)
        #expect(admitted(watch, answer: .noSuchRoom) == 0)
    }

    @Test func `opening a table by its link costs a try, even if the player leaves`() {
        let join = PlayerMessage.Body.join(RoomCode("K7M2QX")!, name: "Ana", nil)
        #expect(admitted(join, leaves: true, profile: byLink(opens: true)) == 64)
        #expect(admitted(watch) == 0)
    }

    @Test func `bad tokens count as wrong codes of the address`() {
        var monitor = connect()
        _ = monitor.screen(watch, of: profile("ana"), now: at(0))
        #expect((0..<300).count { _ in monitor.allowsBadToken(now: at(0)) } == 64)
        #expect(admitted(watch) == 0)
        #expect(monitor.screen(watch, of: profile("ana"), now: at(0)) == nil)
    }

    @Test func `rooms that are refused or left are not counted`() {
        #expect(admitted(create, answer: .overloaded) == 300)
        #expect(admitted(create, leaves: true) == 300)
        #expect(admitted(create) == 256)
    }

    @Test func `leaving after a resume returns the room too`() {
        #expect(admitted(create) == 256)
        #expect(admitted(.resume(token: "t", version: 0), leaves: true) == 300)
        #expect(admitted(create) == 256)
    }

    @Test func `guests are never refused, but the seats that they abandon count as rooms`() {
        let join = PlayerMessage.Body.join(RoomCode("K7M2QX")!, name: "Ana", nil)
        #expect(admitted(join, leaves: true) == 300 && admitted(create) == 256)
        #expect(admitted(join, from: 2) == 300 && admitted(create, from: 2) == 0)
    }

    @Test func `only wrong codes count, and they never lock out a resume`() {
        #expect(admitted(watch) == 300)
        #expect(admitted(watch, answer: .noSuchRoom) == 64)
        #expect(admitted(watch) == 0)
        #expect(admitted(.resume(token: "t", version: 0)) == 300)
        #expect(admitted(watch, second: 1) == 300)
    }

    @Test func `a code counts as wrong until it is answered`() {
        var monitors = (0..<100).map { _ in connect() }
        #expect(monitors.indices.count { monitors[$0].screen(watch, now: at(0)) == nil } == 64)
        for index in 0..<10 { monitors[index].answered(.roomFull, now: at(0)) }
        for index in monitors.indices { monitors[index].closed(now: at(0)) }
        #expect(admitted(watch, answer: .noSuchRoom) == 10)
    }

    @Test func `the subnets of an IPv6 site share four times each quota`() {
        let subnets: [UInt64] = [1, 2, 3, 0xFFFF, 4, 0x1_0000]
        #expect(subnets.map { admitted(create, from: $0) } == [256, 256, 256, 256, 0, 256])
        #expect(
            subnets.map { admitted(watch, from: $0, answer: .noSuchRoom) }
                == [64, 64, 64, 64, 0, 64])
    }

    @Test func `an address may send ten reports a minute`() {
        var monitor = connect()
        _ = monitor.screen(watch, now: at(0))
        monitor.answered(nil, now: at(0))
        let answers = (0..<11).map { _ in
            monitor.screen(.input(.table(.report(Seat(0)!))), now: at(0))
        }
        #expect(answers.last == .rateLimited)
        #expect(counters[.namesReported] == 10)
    }

    @Test func `resumes count by outcome, and stays from the answer to the close`() {
        for answer in [nil, .badToken, .unavailable] as [ErrorCode?] {
            var monitor = connect()
            _ = monitor.screen(.resume(token: "t", version: 0), now: at(0))
            monitor.answered(answer, now: at(1))
            monitor.closed(now: at(61))
        }
        for waited in [1, 9] {
            var monitor = connect()
            _ = monitor.screen(.resume(token: "t", version: 0), now: at(0))
            monitor.closed(now: at(waited))
        }
        #expect(counters[.resumesDone] == 1 && counters[.resumesExpired] == 1)
        #expect(counters[.resumesFailed] == 2)
        #expect(counters.counts.stays == [0, 1, 0, 0, 0, 0, 0, 0, 0])
        #expect(counters.stayLength == .seconds(60))
    }

    @Test func `a request that no server answers counts as unavailable`() {
        var bench = TableBench(isReady: false)
        _ = bench.player(#"{"type":"watch","room":"K7M2QX"}"#)
        bench.table.tick(bench.id, now: at(30))
        #expect(
            bench.table.effects.contains(.session(bench.id, .countAnswer(refusal: .unavailable))))
    }

    @Test func `a visit counts once, by the days since the last one`() {
        var monitor = connect()
        for days in [nil, nil, 0, 1, 1, 7, 8] as [Int?] {
            _ = monitor.screen(.visit(id: "v\(days ?? -1)", daysSinceLast: days), now: at(0))
        }
        _ = monitor.screen(.visit(id: "v1", daysSinceLast: 1), now: at(86_400))
        #expect(counters[.visitors] == 5 && counters[.visitorsNew] == 1)
        #expect(counters[.returnedWithinDay] == 2 && counters[.returnedWithinWeek] == 3)
    }

    @Test func `recent values are limited in number and age`() {
        var values = RecentValues<Int, Int>(lifetime: .seconds(10), countMax: 100)
        for key in 0..<1_000 { values.set(key, for: key, now: at(0)) }
        #expect(values.count == 100)
        #expect(values.value(for: 999, now: at(19)) == 999)
        #expect(values.value(for: 999, now: at(20)) == nil)
    }
}
