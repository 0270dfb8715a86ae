import Policy
import Testing

@testable import Scaler

/// Tests of a scaler with `playersPerInstance: auto`. The fixture's servers report 50 % of CPU.
@Suite struct ServerSizerTests {
    private func fixture(mode: String = "act", capacity: Double = 5_000, isGuessed: Bool = false)
        throws -> ScalerFixture
    {
        var (policy, settings) = (try testPolicy(mode: mode), ScalerSettings())
        (policy.capacity.playersPerInstance, settings.launchedShare) = (nil, capacity * 100)
        settings.isLaunchedShareGuessed = isGuessed
        return ScalerFixture(policy, settings: settings)
    }

    @Test func `a small capacity causes launches before anything is measured`() throws {
        var fixture = try fixture(capacity: 40)
        fixture.players = 100
        fixture.run(20)
        #expect(fixture.machine.servers.ready == 4 && fixture.machine.seatsPerServer == 30)
        #expect(fixture.machine.planner.sizer.reason?.contains("capacity is 40") == true)
        fixture.change("auto-1") { $0.capacity = 30 }
        fixture.run(3)
        #expect(fixture.machine.servers.ready == 5)
    }

    @Test func `a dry run takes the capacity of the present servers`() throws {
        var fixture = try fixture(mode: "dry-run")
        fixture.serve("s1")
        fixture.change("s1") { $0.capacity = 40 }
        fixture.players = 100
        fixture.run(20)
        #expect(fixture.machine.report.target == 4)
    }

    @Test func `a scaler in a small container expects servers like the present ones`() throws {
        var fixture = try fixture(capacity: 100, isGuessed: true)
        for name in ["s1", "s2"] {
            fixture.serve(name)
            fixture.change(name) { ($0.capacity, $0.share) = (9_000, 900_000) }
        }
        fixture.run(5)
        #expect(fixture.machine.planner.sizer.limit == 9_000)
    }

    @Test func `a measured limit adds a server and outlasts a restart`() throws {
        var (first, second) = (try fixture(), try fixture())
        first.players = 2_000
        first.run(50)
        #expect(first.machine.servers.ready == 2 && first.machine.seatsPerServer == 2_500)
        first.run(20)
        #expect(first.machine.servers.ready == 3 && first.machine.seatsPerServer == 1_000)
        second.machine.restore(try #require(ScalerState(decoding: first.machine.state.encode())))
        second.turn()
        #expect(second.machine.planner.sizer.reason?.contains("CPU at 1500 players") == true)
    }
}
