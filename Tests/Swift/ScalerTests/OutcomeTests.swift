import Policy
import Testing

@testable import Scaler

/// Tests that the reported outcome of an action is what the scaler observed, not what it was
/// promised.
@Suite struct OutcomeTests {
    @Test func `an accepted action is done once its effect is visible`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.players = 150
        fixture.run(3)
        #expect(fixture.outcomes == (1...4).map { "launch:auto-\($0) done" })
        fixture.outcomes = []
        // From here on, requests to drain are accepted but get lost.
        fixture.performsAccepted = false
        fixture.players = 0
        fixture.run(28)
        #expect(
            fixture.outcomes.contains(
                #"drain:auto-4 unknown("auto-4 has not announced that it drains")"#))
        #expect(fixture.machine.report.counters[.terminations] == 0)
        fixture.performsAccepted = true
        fixture.run(60)
        #expect(fixture.outcomes.contains("drain:auto-4 done"))
        #expect(fixture.outcomes.contains("terminate:auto-4 done"))
        #expect(fixture.machine.report.counters[.terminations] == 2)
    }

    /// As after a restore of the scaler's state in another directory: the provisioner finds none of
    /// the processes that the former one started.
    @Test func `a server that the provisioner does not have is not reported as ended`() throws {
        var former = ScalerFixture(try testPolicy())
        former.players = 150
        former.run(3)
        (former.players, former.performsAccepted) = (0, false)
        former.run(25)
        #expect(former.phases.suffix(2) == ["auto-3 draining", "auto-4 draining"])

        var fixture = ScalerFixture(try testPolicy())
        (fixture.now, fixture.cluster.servers) = (former.now, former.cluster.servers)
        fixture.performsAccepted = false
        fixture.machine.restore(former.machine.state)
        for name in ["auto-3", "auto-4"] {
            fixture.change(name) { ($0.state, $0.isInView) = (.draining, false) }
        }
        fixture.run(300)
        #expect(
            fixture.phases == ["auto-3 stopping", "auto-4 stopping"], "the others are left alone")
        #expect(fixture.performed.allSatisfy { $0.id.kind == .terminate })
        #expect(fixture.outcomes.count > 6)
        #expect(
            fixture.outcomes.allSatisfy { $0.contains("is still a member") }, "\(fixture.outcomes)")
        #expect(fixture.machine.report.alarms == [.scalerTerminationsFail])

        fixture.outcomes = []
        for name in ["auto-3", "auto-4"] { fixture.change(name) { $0.state = .left } }
        fixture.run(10)
        #expect(fixture.outcomes.sorted() == ["terminate:auto-3 done", "terminate:auto-4 done"])
        #expect(fixture.phases == [] && fixture.machine.report.alarms == [])
    }
}
