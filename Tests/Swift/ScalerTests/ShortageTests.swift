import Core
import Policy
import Testing

@testable import Scaler

/// The scaler is never silently short. `hokmd-simulate --fleet` checks that under random faults.
@Suite struct ShortageTests {
    private func alarm(_ fixture: ScalerFixture) -> String? {
        fixture.machine.report.raisedAlarms.first { $0.alarm == .scalerLaunchesFail }?.text
    }

    @Test func `refused launches leave the wanted number, and one alarm stands until they work`()
        throws
    {
        var fixture = ScalerFixture(try testPolicy("three: {fixed: 3}", active: "three"))
        fixture.answer = .refused("exit code 75")
        fixture.run(3)
        for _ in 0..<120 {
            fixture.turn()
            #expect(
                alarm(fixture)?.hasPrefix(
                    "Servers: 0 ready, 3 wanted. A launch failed: exit code 75.") == true)
        }
        fixture.answer = .accepted()
        fixture.run(20)
        #expect(alarm(fixture) == nil && fixture.machine.servers.serving == 3)
    }

    @Test func `dead machines that stay listed keep no server away`() throws {
        var fixture = ScalerFixture(try testPolicy(limits: "{min: 2, max: 2}"))
        for _ in 0..<3 {
            fixture.run(130)
            for server in fixture.cluster.servers {
                fixture.change(server.name) { ($0.state, $0.isInView) = (.failed, false) }
            }
        }
        fixture.run(3)
        #expect(fixture.machine.servers.serving == 2)
    }

    @Test func `a crash loop slows the launches down, under an alarm without a gap`() throws {
        var fixture = ScalerFixture(try testPolicy())
        for second in 0..<120 {
            fixture.turn()
            #expect(second < 20 || alarm(fixture)?.contains("ended soon after their start") == true)
            for (name, since) in fixture.provisioned where fixture.now - since >= .seconds(2) {
                fixture.kill(name)
            }
        }
        #expect(fixture.machine.report.counters[.launches] <= 2 * 12)
    }

    @Test func `a launch that is not ready in time names the setting`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.becomesReady = false
        for seconds in [15, 10] {
            fixture.run(seconds)
            #expect(alarm(fixture)?.contains("guards.failedAction.readyWithin") == true)
        }
    }

    @Test func `a drained server that was deleted before it could leave is forgotten`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.players = 120
        fixture.run(5)
        fixture.performsAccepted = false
        fixture.players = 0
        fixture.run(25)
        fixture.change("auto-3") { ($0.state, $0.isInView, $0.rooms) = (.draining, false, 0) }
        fixture.run(10)
        fixture.kill("auto-3")
        fixture.run(10)
        #expect(fixture.takeEffects().contains(.forget(node: "auto-3")))
    }

    @Test func `a dry run spends nothing`() throws {
        var policy = try testPolicy(mode: "dry-run")
        policy.cost = try testPolicy(
            "buffer: {of: players, free: 20}\ncost: {pricePerInstanceHour: 60}"
        ).cost
        var fixture = ScalerFixture(policy)
        fixture.serve("own")
        fixture.run(60)
        #expect(policy.cost != nil && fixture.machine.engine.state.spent == 0)
    }
}
