import Calls
import Core
import Policy
import Testing

@testable import Provisioners
@testable import Scaler

/// What clouds do to a launch: they are slow, they fail late, and their tokens expire.
@Suite struct RealCloudTests {
    /// The policy needs no launched server.
    private func settled(mode: String = "act", number: UInt64 = 1) throws -> ScalerFixture {
        var settings = ScalerSettings()
        settings.invites = true
        settings.hasPrivateList = false
        settings.outcomeWithin = .seconds(125)
        var fixture = ScalerFixture(
            try testPolicy(limits: "{min: 0, max: 6}", mode: mode), settings: settings,
            number: number)
        if number > 1 { fixture.cluster.scalers.insert(scaler(1), at: 0) }
        fixture.serve("m1")
        fixture.run(15)
        return fixture
    }

    private func alarms(_ fixture: ScalerFixture) -> String {
        fixture.machine.report.raisedAlarms.map(\.text).joined()
    }

    private func trial(_ fixture: ScalerFixture) -> TrialReport.Machine? {
        TrialReport(fixture.machine.roster, fixture.cluster).machine
    }

    @Test func `an unfinished launch is repeated, and its machine stays`() throws {
        var fixture = try settled()
        fixture.answer = .unfinished("took too long")
        fixture.players = 60
        while fixture.performed.isEmpty { fixture.turn() }
        fixture.provisioned["auto-1"] = fixture.now
        fixture.answer = .accepted()
        fixture.run(10)
        #expect(fixture.takeActions() == ["launch:auto-1", "launch:auto-1"])
        #expect(fixture.phases == ["auto-1 ready"])
    }

    @Test func `a machine that the provider has given up is deleted at once, with its reason`()
        throws
    {
        var fixture = try settled()
        fixture.becomesReady = false
        fixture.listedFailures["auto-1"] = "No valid host"
        fixture.players = 60
        fixture.run(10)
        #expect(fixture.takeActions().contains("terminate:auto-1"))
        #expect(alarms(fixture).contains("No valid host"))
    }

    @Test(arguments: [false, true])
    func `a machine that appears after its launch was given up is deleted at once`(restarts: Bool)
        throws
    {
        var fixture = try settled()
        fixture.becomesReady = false
        fixture.answer = .refused("bad gateway")
        fixture.players = 60
        while fixture.performed.isEmpty { fixture.turn() }
        fixture.players = 0
        fixture.answer = .accepted()
        while fixture.machine.roster["auto-1"] != nil { fixture.turn() }
        if restarts {
            let state = try #require(ScalerState(decoding: fixture.machine.state.encode()))
            fixture.machine = ScalerMachine(
                fixture.machine.policy, settings: fixture.machine.context.settings, at: fixture.now)
            fixture.machine.restore(state)
        }
        _ = fixture.takeActions()
        fixture.provisioned["auto-1"] = fixture.now
        fixture.run(12)
        #expect(fixture.takeActions().contains("terminate:auto-1"))
    }

    @Test(arguments: [false, true])
    func `no name is launched with two provisioners`(restarts: Bool) throws {
        var fixture = try settled()
        var settings = fixture.machine.context.settings
        fixture.machine.context.settings.scope = ProvisionerScope(text: "first")
        fixture.answer = .unfinished("took too long")
        fixture.players = 60
        while fixture.performed.isEmpty { fixture.turn() }
        _ = fixture.takeActions()
        fixture.answer = .accepted()
        settings.scope = ProvisionerScope(text: "second")
        if restarts {
            let state = fixture.machine.state
            fixture.machine = ScalerMachine(
                fixture.machine.policy, settings: settings, at: fixture.now)
            fixture.machine.restore(state)
        } else {
            fixture.machine.reload(fixture.machine.policy, settings: settings)
        }
        fixture.run(40)
        #expect(fixture.takeActions().filter { $0.hasPrefix("launch") } == ["launch:auto-2"])
    }

    @Test func `a scaler without a list says why it refuses a command`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.listFailure = "unauthorized"
        fixture.run(10)
        let refusal = #expect(throws: AdminRefusal.self) {
            try fixture.machine.returnMachines(ReturnMachines())
        }
        #expect(refusal?.reason.hasSuffix("first list: unauthorized") == true)
    }

    @Test func `an alarm names a machine that has never used its invitation`() throws {
        var fixture = try settled()
        fixture.becomesReady = false
        fixture.players = 60
        fixture.run(18)
        #expect(alarms(fixture).contains("auto-1 was launched"))
        #expect(alarms(fixture).contains("has never used its invitation"))
        fixture.run(10)
        #expect(alarms(fixture).contains("has not used its invitation within 20 s"))
    }

    @Test func `a list that takes 31 seconds stops no launch and raises no alarm`() throws {
        var fixture = try settled()
        fixture.listSeconds = 31
        fixture.run(70)
        fixture.players = 60
        for _ in 0..<100 {
            fixture.turn()
            #expect(!fixture.machine.report.alarms.contains(.scalerProvisionerSilent))
        }
        #expect(fixture.phases == ["auto-1 ready"])
    }

    @Test(arguments: [60.0, 0])
    func `an alarm names a running server that the list has lost`(players: Double) throws {
        var fixture = try settled()
        fixture.machine.context.settings.clusterID = 7
        fixture.players = 60
        fixture.run(10)
        let name = try #require(fixture.provisioned.keys.first)
        fixture.provisioned = [:]
        fixture.players = players
        fixture.run(120)
        #expect(alarms(fixture).contains("no longer lists \(name)"))
        #expect(fixture.machines.map(\.name).contains(name))
        #expect(fixture.machine.report.rented.map(\.name).contains(name))
    }

    @Test func `a standby reports a dead token`() throws {
        var fixture = try settled(number: 2)
        fixture.listFailure = "unauthorized"
        fixture.run(330)
        #expect(!fixture.machine.isActing)
        #expect(alarms(fixture).contains("fails on scaler-2"))
        #expect(alarms(fixture).contains("unauthorized"))
        fixture.listFailure = nil
        fixture.run(130)
        #expect(alarms(fixture) == "")
    }

    // MARK: Trials

    @Test func `a trial rents one machine, reports its steps, and deletes it`() throws {
        var fixture = try settled()
        fixture.becomesReady = false
        _ = try fixture.machine.changeTrial(ChangeTrial())
        #expect(trial(fixture)?.step == .requested)
        #expect(throws: AdminRefusal.self) { try fixture.machine.changeTrial(ChangeTrial()) }
        fixture.run(7)
        #expect(trial(fixture)?.step == .created)
        let ticket = try #require(fixture.machine.report.invited.first)
        _ = fixture.machine.redeem(ticket)
        #expect(trial(fixture)?.step == .invited)
        fixture.serve("auto-1")
        fixture.turn()
        #expect(trial(fixture)?.step == .ready && trial(fixture)?.failure == nil)
        fixture.run(30)
        #expect(fixture.takeActions() == ["launch:auto-1", "drain:auto-1", "terminate:auto-1"])
        #expect(trial(fixture) == nil && fixture.provisioned.isEmpty)
    }

    @Test func `a trial's machine is deleted although the scaler is switched off meanwhile`() throws
    {
        var fixture = try settled()
        _ = try fixture.machine.changeTrial(ChangeTrial())
        fixture.run(1)
        var policy = fixture.machine.policy
        policy.mode = .off
        fixture.machine.reload(policy)
        fixture.run(40)
        #expect(fixture.takeActions() == ["launch:auto-1", "drain:auto-1", "terminate:auto-1"])
    }

    @Test func `a cancelled trial is deleted only after its launch has returned`() throws {
        var fixture = try settled()
        fixture.becomesReady = false
        fixture.answersCalls = false
        _ = try fixture.machine.changeTrial(ChangeTrial())
        fixture.run(2)
        _ = try fixture.machine.changeTrial(ChangeTrial { $0.cancels = true })
        fixture.run(5)
        #expect(fixture.takeActions() == ["launch:auto-1"])
        fixture.answersCalls = true
        fixture.carryOut(ScalerAction.ID(.launch, "auto-1"))
        fixture.run(20)
        #expect(fixture.takeActions() == ["terminate:auto-1"] && fixture.provisioned.isEmpty)
    }

    @Test func `a successor deletes the machine of a trial that fails, and no launch is delayed`()
        throws
    {
        var first = try settled()
        first.becomesReady = false
        _ = try first.machine.changeTrial(ChangeTrial())
        first.run(2)
        var second = ScalerFixture(first.machine.policy, settings: first.machine.context.settings)
        second.cluster = first.cluster
        second.provisioned = first.provisioned
        second.machine.restore(try #require(ScalerState(decoding: first.machine.state.encode())))
        second.run(25)
        #expect(trial(second)?.failure?.contains("has not used its invitation") == true)
        second.run(700)
        #expect(second.provisioned.isEmpty && second.machine.roster.backoff.failures == 0)
    }

    @Test(arguments: ["dry-run", "off"])
    func `a trial needs a scaler that acts`(mode: String) throws {
        var fixture = try settled(mode: mode)
        #expect(throws: AdminRefusal.self) { try fixture.machine.changeTrial(ChangeTrial()) }
    }
}
