import Core
import Testing

@testable import Backtest
@testable import Policy

/// Crowds and schedules order their servers a start time ahead.
@Suite struct KnownDemandTests {
    private static let buffer = "  buffer: {of: players, free: 0, hold: 5m}"
    private static let evening = "{between: [2027-03-01T01:00Z, 2027-03-01T02:00Z]}"

    private func policy(_ policies: String = buffer, active: String = "buffer", more: String = "")
        throws -> ScalingPolicy
    {
        var policy = try read(file(policies, active: active, more: more))
        policy.capacity.startTime = .seconds(300)
        return policy
    }

    @Test(arguments: [evening, "{cron: '30 4 * * mon', duration: 1h, timezone: Asia/Tehran}"])
    func `a crowd has its servers a start time ahead, and only while it lasts`(schedule: String)
        throws
    {
        var fixture = EngineFixture(
            try policy(more: "crowds: [{players: 1500, schedule: \(schedule)}]"), ready: 2)
        #expect(fixture.run(.seconds(54 * 60 - 15), players: 100).target == 2)
        let decision = fixture.run(.seconds(45), players: 100)
        #expect(decision.line == "servers 8 → 10: a crowd of 1500 players, 150 a server")
        #expect(fixture.run(.seconds(65 * 60), players: 100).target == 10)
        #expect(fixture.run(.seconds(180), players: 100).target == 2)
    }

    @Test func `more players than announced get more servers`() throws {
        var fixture = EngineFixture(
            try policy(more: "crowds: [{players: 600, schedule: \(Self.evening)}]"), ready: 2)
        #expect(fixture.run(.seconds(70 * 60), players: 900).target == 6)
    }

    @Test func `without a stated start time, the lead is the longest start`() throws {
        let more = """
            crowds: [{players: 600, schedule: \(Self.evening)}]
            provisioner: {type: command, command: cloud}
            """
        var policy = try policy(more: more)
        policy.capacity.startTime = nil
        var fixture = EngineFixture(policy, ready: 2)
        #expect(fixture.run(.seconds(49 * 60 - 15), players: 100).target == 2)
        #expect(fixture.run(.seconds(15), players: 100).target == 4)
        fixture.run(.seconds(11 * 60), players: 100) { $0.startTime = .seconds(30) }
        #expect(fixture.targets.suffix(44).allSatisfy { $0 == 4 })
    }

    @Test func `a link orders its servers ahead, and keeps them until its end`() throws {
        let chain = """
              evening:
                chain:
                - {id: final, schedule: {between: [2027-03-01T01:00Z, 2027-03-01T01:01Z]}, use: {fixed: 5}}
                - {id: usual, use: {fixed: 2}}
            """
        var fixture = EngineFixture(try policy(chain, active: "evening"), ready: 2)
        #expect(fixture.run(.seconds(54 * 60 - 15), players: 0).target == 2)
        #expect(
            fixture.run(.seconds(15), players: 0).line
                == "servers 2 → 5: from 01:00:00 UTC, fixed at 5. The chain is at usual.")
        fixture.run(.seconds(7 * 60 - 15), players: 0)
        #expect(fixture.targets.suffix(28).allSatisfy { $0 == 5 })
        #expect(fixture.run(.seconds(45), players: 0).target == 2)
    }

    @Test func `a link that an earlier one hides orders nothing`() throws {
        let chain = """
              evening:
                chain:
                - {id: closed, schedule: {cron: '0 0 * * *', duration: 3h}, use: {fixed: 2}}
                - {id: final, schedule: \(Self.evening), use: {fixed: 9}}
                - {id: usual, use: {fixed: 2}}
            """
        var fixture = EngineFixture(try policy(chain, active: "evening"), ready: 2)
        fixture.run(.seconds(2 * 3600), players: 0)
        #expect(fixture.targets.allSatisfy { $0 == 2 })
    }

    @Test func `a backtest lacks seats only without the announcement`() throws {
        let samples = (0..<180).map {
            Trace.Sample(at: monday + .seconds(60 * $0), value: (60..<119).contains($0) ? 1400 : 90)
        }
        let results = try ["", "crowds: [{players: 1500, schedule: \(Self.evening)}]"].map {
            var test = Backtest(policy: try policy(more: $0))
            test.noiseSeed = nil
            return test.run(Trace(samples: samples))
        }
        #expect(results[0].minutesShort >= 4)
        #expect(results[1].minutesShort == 0)
    }

    @Test(arguments: [
        ("[{players: 0, schedule: \(evening)}]", "100000000"), ("[{players: 9}]", "schedule"),
        ("[{players: 9, at: '21:00'}]", "at"),
        ("[{players: 9, schedule: {cron: '0 21 * * *', duration: 1h, timezone: Mars}}]", "Mars"),
    ])
    func `a mistake in a crowd is named`(crowds: String, hint: String) {
        let text = file(Self.buffer, active: "buffer", more: "crowds: \(crowds)")
        #expect(problem(text)?.contains(hint) == true)
    }
}
