import Core
import Policy
import Testing

@testable import Scaler

/// Three servers have 160 players and report at different moments of each second.
@Suite struct MovedRoomsTests {
    private struct Cluster {
        var fixture: ScalerFixture
        var players = ["a": 48.0, "b": 48, "c": 64]
        /// The players of each decision.
        var counted: Set<Double> = []

        init() throws {
            fixture = ScalerFixture(try testPolicy(mode: "dry-run"))
            for name in players.keys { fixture.serve(name) }
            run(10)
            counted = []
        }

        mutating func run(_ seconds: Int) {
            for _ in 0..<seconds {
                for (index, name) in ["a", "b", "c", "d"].enumerated() {
                    guard let count = players[name] else { continue }
                    let moment = fixture.now + .milliseconds(200 * (index + 1))
                    fixture.machine.receive([.players: count], from: name, at: moment)
                }
                fixture.now = fixture.now + .seconds(1)
                fixture.machine.update(fixture.cluster)
                fixture.performEffects()
                let metrics = fixture.machine.planner.decisions.latest?.input.metrics
                counted.insert(metrics?[.players].value(.sum) ?? 0)
            }
        }
    }

    @Test func `a dead server's last report does not count beside its successors'`() throws {
        var cluster = try Cluster()
        cluster.players = ["a": 80, "b": 80]
        cluster.run(3)
        cluster.fixture.kill("c")
        cluster.run(10)
        #expect(cluster.counted == [160])
    }

    @Test func `players do not vanish before the successors report them`() throws {
        var cluster = try Cluster()
        cluster.players["c"] = nil
        cluster.fixture.kill("c")
        cluster.run(2)
        cluster.players = ["a": 80, "b": 80]
        cluster.run(10)
        #expect(cluster.counted == [160])
    }

    @Test func `rooms that move to a new server count once`() throws {
        var cluster = try Cluster()
        cluster.fixture.serve("d")
        cluster.players["d"] = 16
        cluster.run(1)
        cluster.players["c"] = 48
        cluster.run(10)
        #expect(cluster.counted == [160])
    }

    @Test func `real changes count within seconds, also beside a silent server`() throws {
        var cluster = try Cluster()
        cluster.players["a"] = 58
        cluster.run(2)
        #expect(cluster.counted.max() == 170)
        cluster.players["c"] = nil
        cluster.fixture.kill("c")
        cluster.run(5)
        #expect(cluster.counted.min() == 106)
        cluster.players = ["a": 200]
        cluster.run(7)
        #expect(cluster.counted.max() ?? 0 >= 248)
    }
}
