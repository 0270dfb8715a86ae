import Core
import Testing

@testable import Backtest
@testable import Policy

/// Tests of `playersPerInstance: auto`.
@Suite final class CapacityTests {
    private var learner = CapacityLearner()
    private var limit: Double? { learner.tightest?.limit }

    private func run(
        _ players: Double, cpu: Double = 0.01, memory: Double = 0.1, seconds: Int = 60,
        pace: Double? = nil, on server: String = "s1"
    ) {
        for _ in 0..<seconds {
            learner.observe(pace: pace) {
                [server: .init(players: players, usage: $0 == .cpu ? cpu : memory)]
            }
        }
    }

    @Test func `the idle usage of a small container is not charged to its players`() {
        for players in [0.0, 8, 200] { run(players, cpu: 0.15 + players / 5_000, memory: 0.6) }
        #expect(limit == nil)
        run(1_000, cpu: 0.35, memory: 0.61)
        #expect(limit == 3_000 && learner.tightest?.resource == .cpu)
    }

    @Test func `memory can be the limit, but not what remains after a peak`() {
        run(0, memory: 0.25)
        run(1_000, cpu: 0.2, memory: 0.5)
        run(200, memory: 0.5)
        #expect(limit == 2_000 && learner.tightest?.resource == .memory)
    }

    @Test func `a spike changes nothing, and a busy minute is corrected by the next ten`() {
        run(0)
        run(500, cpu: 1, seconds: 20)
        run(500, cpu: 0.05, seconds: 40)
        #expect(limit == nil)
        run(500, cpu: 1)
        #expect(limit == 374)
        run(480, cpu: 0.05, seconds: 600)
        #expect(limit == 7_200)
    }

    @Test func `a higher limit applies at once while the players keep their pace`() {
        run(1_000, cpu: 0.6, pace: 0.1)
        run(1_000, cpu: 0.3, seconds: 300, pace: 0.04)
        #expect(limit == 1_250)
        run(1_000, cpu: 0.5, pace: 0.09)
        #expect(limit == 1_500)
    }

    /// The first players of a server cost the most, since further ones share their wake-ups.
    @Test func `a low first limit does not keep the servers of a ramp half empty`() {
        var usage = 0.0
        var servers = 2.0
        for minute in 1...10 {
            let players = 8_000 * Double(min(minute, 6))
            servers = ServerSize(players: limit ?? 10_000, survivesFailure: true)
                .servers(for: players).rounded(.up)
            usage = minute == 1 ? 1 : 0.01 * (players / servers).squareRoot()
            run(players / servers, cpu: usage, pace: 0.1)
        }
        #expect((0.7...0.8).contains(usage * servers / (servers - 1)))
    }

    @Test func `minutes in which the players do not move do not raise the limit`() {
        for _ in 0..<3 {
            run(1_000, cpu: 0.5)
            run(1_000, cpu: 0.05, seconds: 300)
            #expect(limit == 1_500)
        }
    }

    @Test func `the measurement of a peak outlasts quieter minutes for eight days`() {
        run(0, cpu: 0)
        run(3_000, cpu: 0.6)
        run(500, cpu: 0.15)
        #expect(limit == 3_750)
        learner.measurements[0].ageMinutes = CapacityLearner.ageMinutesMax
        run(500, cpu: 0.15)
        #expect(limit == 2_500)
    }

    @Test func `servers with other limits are measured without a quiet minute`() {
        run(1_000, cpu: 0.5)
        #expect(limit == 1_500)
        run(800, cpu: 0.8, on: "smaller")
        #expect(limit == 750)
        run(800, cpu: 0.2, seconds: 600, on: "larger")
        #expect(limit == 3_000)
    }

    @Test(arguments: ["predictive", "buffer", "target"])
    func `the shipped policies follow the limit, and record it`(active: String) throws {
        let policy = try shipped(active, players: nil)
        var fixture = EngineFixture(policy, ready: 2)
        #expect(fixture.run(.seconds(60), players: 2_000).target == 2)
        let decision = fixture.run(.seconds(60), players: 2_000) { $0.serverLimit = 500 }
        // Five servers are within the tolerance of the target.
        #expect(decision.target == (active == "target" ? 5 : 6))
        #expect(Decision(json: decision.json, policy: policy) == decision)
    }

    @Test(arguments: [(Double?.none, 5_000.0), (1_000, 3_000)])
    func `a backtest counts the seats without the spare server`(limit: Double?, seats: Double)
        throws
    {
        var test = Backtest(policy: try shipped("buffer", players: nil))
        test.serverLimit = limit
        let samples = [0, 600].map { Trace.Sample(at: monday + .seconds($0), value: 1_900) }
        test.noiseSeed = nil
        var last = 0.0
        let result = test.run(Trace(samples: samples)) { last = $0.capacity }
        #expect(last == seats && result.minutesShort == 0)
    }
}
