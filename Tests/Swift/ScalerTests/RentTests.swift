import Core
import Link
import Policy
import Testing

@testable import Provisioners
@testable import Scaler

/// A scaler rents machines only for a need, and uses the time that it has paid for.
@Suite struct RentTests {
    private static let hourly = "cost: {pricePerInstanceHour: 1, billingStep: 1h}"
    private static let limits = "{min: 0, max: 6}"

    /// Two servers and two balancers of the operator have room for 80 players.
    private func settled(_ more: String = "", players: Double = 60, choices: Int = 1) throws
        -> ScalerFixture
    {
        var settings = ScalerSettings()
        settings.restartsWithin = .seconds(120)
        settings.launchChoices = choices
        var fixture = ScalerFixture(
            try testPolicy(limits: Self.limits, more: more), settings: settings)
        for number in 1...2 {
            fixture.serve("m\(number)")
            fixture.addBalancer("m\(number)", at: "203.0.113.\(number)")
        }
        fixture.players = players
        fixture.run(15)
        _ = fixture.takeActions()
        return fixture
    }

    private func set(
        _ name: String, to state: ClusterState.Server.State, in fixture: inout ScalerFixture
    ) {
        fixture.change(name) { ($0.state, $0.isInView) = (state, state == .ready) }
    }

    // MARK: Restarts

    @Test(arguments: [ClusterState.Server.State.draining, .left, .failed, .joining])
    func `a restart of the operator's node rents nothing`(state: ClusterState.Server.State) throws {
        var fixture = try settled("balancers: {min: 2, max: 4}", players: 45)
        set("m2", to: state, in: &fixture)
        fixture.run(100)
        set("m2", to: .ready, in: &fixture)
        fixture.run(100)
        #expect(fixture.takeActions() == [])
        #expect(fixture.machine.report.raisedAlarms == [])
    }

    @Test func `a node that stays away is replaced in both tiers`() throws {
        var fixture = try settled("balancers: {min: 2, max: 4}", players: 45)
        set("m2", to: .failed, in: &fixture)
        fixture.run(125)
        #expect(fixture.takeActions().sorted() == ["launch:auto-1", "launch:auto-b1"])
    }

    @Test func `a node is replaced at once if the others lack seats`() throws {
        var fixture = try settled(players: 70)
        set("m2", to: .failed, in: &fixture)
        fixture.run(10)
        #expect(fixture.takeActions() == ["launch:auto-1"])
    }

    @Test(arguments: [ClusterState.Server.State.left, .failed])
    func `a rented machine may reboot`(state: ClusterState.Server.State) throws {
        var fixture = try settled(players: 90)
        #expect(fixture.phases == ["auto-1 ready"])
        set("auto-1", to: state, in: &fixture)
        fixture.run(90)
        set("auto-1", to: .ready, in: &fixture)
        fixture.run(60)
        #expect(fixture.takeActions() == [])
        #expect(fixture.phases == ["auto-1 ready"])
    }

    @Test func `a rented machine that does not return is replaced and deleted`() throws {
        var fixture = try settled(players: 90)
        set("auto-1", to: .left, in: &fixture)
        fixture.run(60)
        #expect(fixture.machine.report.raisedAlarms.first?.text.contains("auto-1 may be") == true)
        fixture.run(75)
        #expect(fixture.takeActions().sorted() == ["launch:auto-2", "terminate:auto-1"])
    }

    @Test func `a machine that the provider no longer lists is replaced at once`() throws {
        var fixture = try settled(players: 90)
        fixture.kill("auto-1")
        fixture.run(10)
        #expect(fixture.takeActions() == ["launch:auto-2"])
    }

    // MARK: Billing steps

    @Test func `a surplus machine serves until its hour ends, and costs that hour`() throws {
        var fixture = try settled(Self.hourly, players: 90)
        fixture.players = 60
        fixture.run(20 * 60)
        fixture.players = 90
        fixture.run(60)
        fixture.players = 60
        fixture.run(28 * 60)
        #expect(fixture.takeActions() == [])
        fixture.run(2 * 60)
        #expect(fixture.takeActions() == ["drain:auto-1", "terminate:auto-1"])
        #expect(abs(fixture.machine.engine.state.spent - 1) < 0.001)
    }

    @Test func `the machine whose hour ends first goes, also after a restart of the scaler`() throws
    {
        var fixture = try settled(Self.hourly, players: 90)
        fixture.run(20 * 60)
        fixture.players = 140
        fixture.run(60)
        fixture.players = 90
        #expect(fixture.takeActions() == ["launch:auto-2"])
        let state = try #require(ScalerState(decoding: fixture.machine.state.encode()))
        fixture.now = fixture.now + .seconds(27 * 60)
        fixture.machine = ScalerMachine(
            fixture.machine.policy, settings: fixture.machine.context.settings, at: fixture.now)
        fixture.machine.restore(state)
        fixture.run(3 * 60)
        #expect(fixture.takeActions() == ["drain:auto-1", "terminate:auto-1"])
    }

    @Test func `a lower maximum waits for no billing step`() throws {
        var fixture = try settled(Self.hourly, players: 90)
        fixture.machine.reload(try testPolicy(limits: "{min: 0, max: 2}", more: Self.hourly))
        fixture.run(20)
        #expect(fixture.takeActions() == ["drain:auto-1", "terminate:auto-1"])
    }

    // MARK: Sold out

    @Test func `the alternatives are tried in turn, and only the last one is followed by a wait`()
        throws
    {
        var fixture = try settled(choices: 3)
        fixture.answer = .refused("sold out")
        fixture.players = 90
        var tried: [InstanceID: Int] = [:]
        while fixture.machine.roster.backoff.failures < 3 {
            #expect(fixture.machine.report.raisedAlarms == [])
            fixture.turn()
            for instance in fixture.machine.instances { tried[instance.id] = instance.alternative }
        }
        #expect(tried.sorted { $0.key < $1.key }.map(\.value) == [0, 1, 2])
        #expect(fixture.machine.roster.backoff.wait == .seconds(2))
        #expect(fixture.machine.report.raisedAlarms.first?.text.contains("sold out") == true)
    }

    @Test func `an edit of the policy ends the wait and the former error`() throws {
        var fixture = try settled()
        fixture.answer = .refused("sold out")
        fixture.players = 90
        while fixture.machine.roster.backoff.wait < .seconds(15) { fixture.turn() }
        fixture.answer = .accepted()
        _ = fixture.takeActions()
        fixture.machine.reload(fixture.machine.policy)
        fixture.run(2)
        #expect(!fixture.takeActions().contains { $0.hasPrefix("launch") })
        fixture.machine.reload(try testPolicy(limits: "{min: 0, max: 7}"))
        #expect(fixture.machine.roster.backoff.reason == nil)
        fixture.run(2)
        #expect(fixture.takeActions().contains { $0.hasPrefix("launch") })
    }

    @Test func `a new provisioner gets no launch before it has listed`() throws {
        var fixture = try settled()
        var settings = fixture.machine.context.settings
        settings.scope = ProvisionerScope(text: "mistyped")
        fixture.answersLists = false
        fixture.machine.reload(try testPolicy(limits: "{min: 5, max: 7}"), settings: settings)
        fixture.run(5)
        #expect(fixture.takeActions() == [])
        fixture.answersLists = true
        fixture.run(60)
        #expect(fixture.takeActions().contains { $0.hasPrefix("launch") })
    }

    // MARK: Crowds

    @Test func `a new section balancers rents none by the size of a server`() throws {
        var fixture = try settled()
        var settings = fixture.machine.context.settings
        settings.launchedShare = 20 * Double(NodeReport.Load.usualWeight)
        let more = """
            balancers: {min: 2, max: 6}
            crowds: [{players: 70, schedule: {between: [2027-03-01T00:01Z, 2027-03-01T01:00Z]}}]
            """
        fixture.machine.reload(try testPolicy(limits: Self.limits, more: more), settings: settings)
        _ = fixture.machine.advance(to: fixture.now)
        #expect(fixture.machine.balancers.roster.instances.isEmpty)
    }

    @Test func `a crowd gets its servers and its balancers before it comes`() throws {
        let more = """
            balancers: {min: 2, max: 6}
            crowds: [{players: 200, schedule: {between: [2027-03-01T00:05Z, 2027-03-01T01:00Z]}}]
            """
        var fixture = try settled(more)
        fixture.run(160)
        #expect(fixture.takeActions() == [])
        fixture.run(30)
        #expect(
            fixture.takeActions().sorted()
                == ["auto-1", "auto-2", "auto-b1", "auto-b2"].map { "launch:\($0)" })
    }
}
