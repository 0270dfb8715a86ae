import Core
import TestSupport
import Testing

@testable import Backtest
@testable import Policy

/// The shipped policy with servers that take minutes to start. All seeds are fixed.
@Suite struct SlowStartTests {
    /// Replays days between 700 and 1,900 players, and counts all but the first.
    ///
    /// - Parameter factor: multiplies the players of a minute, counted from the second day.
    private func backtest(
        days: Int, startSeconds: Int = 300, factor: (Double) -> Double = { _ in 1 }
    ) throws -> BacktestResult {
        let samples = stride(from: 0, through: days * 1440, by: 5).map { minute in
            let part = 1 - abs(Double(minute % 1440) - 720) / 720
            let players = 700 + 1200 * part * part * (3 - 2 * part)
            return Trace.Sample(
                at: monday + .seconds(60 * minute), value: players * factor(Double(minute - 1440)))
        }
        var test = Backtest(policy: try shipped(), startTime: .seconds(startSeconds))
        test.step = .seconds(30)
        test.warmUp = .seconds(86_400)
        return test.run(Trace(samples: samples))
    }

    @Test(.tier(.check), arguments: [(300, 0.07), (45, 0.06)])
    func `ordinary days need few idle servers`(startSeconds: Int, overMax: Double) throws {
        let result = try backtest(days: 4, startSeconds: startSeconds)
        #expect(result.minutesShort == 0)
        #expect(result.overShare < overMax)
        #expect(result.directionChangesPerDay <= 3)
    }

    @Test func `players find seats after a drop that is too small for the collapse guard`() throws {
        let result = try backtest(days: 2) { (800..<825).contains($0) ? 0.8 : 1 }
        #expect(result.minutesShort == 0)
        #expect(result.overShare < 0.08)
    }

    @Test func `players find seats after three hours of maintenance`() throws {
        let result = try backtest(days: 2) { $0 < 600 ? 1 : min(max(($0 - 780) / 30, 0.1), 1) }
        #expect(result.minutesShort == 0)
    }

    /// An engine that learns from one noisy sample a minute.
    private struct Learner {
        var engine: PolicyEngine
        var now = monday
        var noise = SessionNoise(step: .seconds(60), seed: 1)

        /// Returns the mean of how far the forecast is above the players.
        @discardableResult
        mutating func run(minutes: Int, players: Double, startSeconds: Int = 300) throws -> Double {
            var sum = 0.0
            for _ in 0..<minutes {
                now = now + .seconds(60)
                var given = metrics(players: noise.players(mean: players), ready: 10)
                given.startTime = .seconds(startSeconds)
                let forecast = try #require(engine.decide(metrics: given, at: now).input.forecast)
                sum += forecast.demandOut - forecast.level
            }
            return sum / Double(minutes)
        }
    }

    @Test func `the margin follows a newly measured start time at once`() throws {
        var changed = Learner(engine: PolicyEngine(try shipped()))
        var slow = changed
        try changed.run(minutes: 1500, players: 1200, startSeconds: 20)
        try slow.run(minutes: 1500, players: 1200)
        let ratio =
            try changed.run(minutes: 20, players: 1200) / slow.run(minutes: 20, players: 1200)
        #expect((0.8...1.3).contains(ratio))
    }

    @Test func `a surge is expected to continue`() throws {
        var learner = Learner(engine: PolicyEngine(try shipped()))
        try learner.run(minutes: 1500, players: 1000)
        for players in [1040.0, 1080, 1120] { try learner.run(minutes: 1, players: players) }
        #expect(try learner.run(minutes: 1, players: 1160) >= 5 * 40)
    }

    @Test func `the demand before a small drop is held for a limited time`() throws {
        var learner = Learner(engine: PolicyEngine(try shipped()))
        try learner.run(minutes: 900, players: 2000)
        #expect(try learner.run(minutes: 40, players: 1700) > 300)
        #expect(learner.engine.state.collapses.isEmpty)
        try learner.run(minutes: 20, players: 1700)
        #expect(try learner.run(minutes: 30, players: 1700) < 200)
    }

    @Test func `the reserve ends if the players stay away`() throws {
        var learner = Learner(engine: PolicyEngine(try shipped()))
        try learner.run(minutes: 300, players: 1800)
        try learner.run(minutes: 60, players: 300)
        #expect((450...550).contains(try learner.run(minutes: 300, players: 300)))
        #expect(try learner.run(minutes: 60, players: 300) < 100)
    }

    @Test func `without the collapse guard no demand is held`() throws {
        var policy = try shipped()
        policy.guards.collapse = nil
        var learner = Learner(engine: PolicyEngine(policy))
        try learner.run(minutes: 300, players: 1800)
        try learner.run(minutes: 120, players: 300)
        #expect(try learner.run(minutes: 30, players: 300) < 100)
    }

    @Test(arguments: [
        ("process", 60), ("systemd", 60), ("command", 600), ("kubernetes", 600), ("ecs", 600),
    ])
    func `clouds and container engines get more time to start a server`(type: String, seconds: Int)
        throws
    {
        func limit(_ guards: String) throws -> Duration {
            let more = "provisioner: {type: \(type)}\n\(guards)"
            return try read(file("  a: {fixed: 2}", active: "a", more: more)).guards.failed
                .readyWithin
        }
        #expect(try limit("") == .seconds(seconds))
        #expect(try limit("guards: {failedAction: {backoff: 1m..2m}}") == .seconds(seconds))
        #expect(try limit("guards: {failedAction: {readyWithin: 90s}}") == .seconds(90))
    }

    @Test func `a start time above the limit for starts gets a warning`() throws {
        let more = "guards: {failedAction: {readyWithin: 30s}}"
        let policy = try read(file("  a: {fixed: 2}", active: "a", more: more))
        #expect(policy.warnings.map(\.reason).contains { $0.hasSuffix("failedAction.readyWithin") })
    }
}
