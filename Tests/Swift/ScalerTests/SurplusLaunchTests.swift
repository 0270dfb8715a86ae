import Core
import Gossip
import Testing

@testable import Scaler

/// Tests of launched servers that the policy no longer needs before they have joined.
@Suite struct SurplusLaunchTests {
    private let surplus = (3...8).map { "auto-\($0)" }

    /// Eight servers were requested, and none has joined. Their `readyWithin` is 20 s.
    private func booting(answersCalls: Bool = true) throws -> ScalerFixture {
        var fixture = ScalerFixture(try testPolicy(limits: "{min: 8, max: 8}"))
        fixture.cluster.cordons = CordonRequest(view: 1, servers: [])
        fixture.becomesReady = false
        fixture.answersCalls = answersCalls
        fixture.run(7)
        #expect(fixture.takeActions().count == 8)
        return fixture
    }

    private func lowerTarget(of fixture: inout ScalerFixture) throws {
        fixture.machine.reload(try testPolicy(limits: "{min: 2, max: 2}"))
        fixture.turn()
    }

    private func stopping(in fixture: ScalerFixture) -> [String] {
        fixture.machine.roster.instances.filter { $0.phase == .stopping }.map(\.id.name)
    }

    private func cordon(_ names: [String], in fixture: inout ScalerFixture) {
        fixture.cluster.cordons = CordonRequest(view: 2, servers: names.map { NodeID(name: $0) })
        fixture.turn()
    }

    @Test func `the newest are ended once they are cordoned, and that is no failure`() throws {
        var fixture = try booting()
        try lowerTarget(of: &fixture)
        #expect(stopping(in: fixture) == surplus)
        #expect(fixture.takeActions() == [])
        cordon(surplus, in: &fixture)
        #expect(fixture.takeActions() == surplus.map { "terminate:\($0)" })
        fixture.run(5)
        #expect(fixture.phases == ["auto-1 launching", "auto-2 launching"])
        #expect(fixture.machine.report.counters[.launchesFailed] == 0)
        #expect(fixture.outcomes.allSatisfy { $0.hasSuffix(" done") })
    }

    @Test func `a server that gets rooms before its cordon is drained`() throws {
        var fixture = try booting()
        try lowerTarget(of: &fixture)
        fixture.serve("auto-8", rooms: 3)
        fixture.change("auto-8") { $0.state = .warming }
        fixture.performsAccepted = false
        cordon(Array(surplus.dropLast()), in: &fixture)
        fixture.run(3)
        let actions = fixture.takeActions()
        #expect(actions.contains("drain:auto-8"))
        #expect(!actions.contains("terminate:auto-8"))
    }

    @Test func `servers that have joined are preferred to older ones that have not`() throws {
        var fixture = try booting()
        fixture.serve("auto-7")
        fixture.serve("auto-8")
        fixture.change("auto-8") { $0.state = .warming }
        try lowerTarget(of: &fixture)
        #expect(stopping(in: fixture) == (1...6).map { "auto-\($0)" })
        #expect(fixture.takeActions() == [])
    }

    @Test func `a launch is taken back only after the provisioner has carried it out`() throws {
        var fixture = try booting(answersCalls: false)
        try lowerTarget(of: &fixture)
        #expect(stopping(in: fixture) == [])
        for number in 1...8 { fixture.carryOut(ScalerAction.ID(.launch, "auto-\(number)")) }
        fixture.run(6)
        #expect(stopping(in: fixture) == surplus)
    }

    @Test func `servers that may have served while the scaler was cut off stay`() throws {
        var fixture = try booting()
        fixture.machine.roster.assumeLaunchedHaveServed()
        try lowerTarget(of: &fixture)
        #expect(fixture.machine.servers.starting == 8)
    }

    @Test func `no launch is taken back while the views can't cordon`() throws {
        var fixture = try booting()
        fixture.cluster.cordons = nil
        try lowerTarget(of: &fixture)
        #expect(fixture.machine.servers.starting == 8)
    }
}
