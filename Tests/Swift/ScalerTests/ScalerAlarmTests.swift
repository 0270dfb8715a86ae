import Core
import Link
import Monitoring
import Policy
import TestSupport
import Testing

@testable import Scaler

/// Tests of the alarms about scaling, and of how long they last.
@Suite struct ScalerAlarmTests {
    /// A scaler under test, whose servers cost 1 an hour.
    private func fixture(
        limits: String = "{min: 1, max: 3, maxUp: 3, maxDown: 2}", cost: String = "",
        guards: String = ""
    ) throws -> ScalerFixture {
        let text = """
            apiVersion: hokmd/v1
            kind: ScalingPolicy
            policy: buffer
            limits: \(limits)
            capacity: {playersPerInstance: 50, startTime: 5s}
            \(cost)
            guards: {missingMetrics: {staleAfter: 5s, quorum: 60%}\(guards)}
            policies: {buffer: {of: players, free: 20, hold: 20s}}
            """
        return ScalerFixture(
            try ScalingPolicy(Array(text.utf8).span, file: "p", zone: { _ in nil }))
    }

    private func text(of alarm: AlarmKind, _ fixture: ScalerFixture) -> String? {
        fixture.machine.report.raisedAlarms.first { $0.alarm == alarm }?.text
    }

    @Test func `more load than the maximum serves is an alarm until a minute after it is over`()
        throws
    {
        var fixture = try fixture()
        fixture.run(10)
        #expect(fixture.machine.report.alarms == [])
        fixture.players = 400
        fixture.run(1)
        let since = fixture.now
        fixture.run(30)
        #expect(
            fixture.machine.report.raisedAlarms == [
                RaisedAlarm(
                    alarm: .scalerAtMaximum, since: since,
                    text: "9 servers are needed, but limits.max is 3.")
            ])
        fixture.players = 10
        fixture.run(59)
        #expect(fixture.machine.report.alarms == [.scalerAtMaximum])
        fixture.run(30)
        #expect(fixture.machine.report.alarms == [])
    }

    @Test(arguments: ["hold", "alert"])
    func `a spent budget is an alarm until the next day`(reaction: String) throws {
        var fixture = try fixture(
            cost: "cost: {pricePerInstanceHour: 3600, budgetPerDay: 10, onBudget: \(reaction)}")
        fixture.run(8)
        #expect(!fixture.machine.report.alarms.contains(.scalerBudgetSpent))
        fixture.run(8)
        #expect(text(of: .scalerBudgetSpent, fixture) == "The day's budget of 10 is spent.")
        #expect(
            text(of: .scalerBudgetBelowMinimum, fixture)
                == "The policy's minimum costs 86400 a day, more than the budget of 10.")
        // The simulated clock started at midnight.
        fixture.now = monday + .seconds(86_400)
        fixture.run(5)
        #expect(!fixture.machine.report.alarms.contains(.scalerBudgetSpent))
    }

    @Test func `a budget that is rationed is an alarm where it keeps servers away`() throws {
        var fixture = try fixture(
            cost: "cost: {pricePerInstanceHour: 1, budgetPerDay: 50, onBudget: cap}")
        fixture.players = 100
        fixture.run(10)
        #expect(
            text(of: .scalerBudgetSpent, fixture)
                == "What is left of the day's budget of 50 pays for 2 servers until midnight UTC, and "
                + "3 are needed.")
        fixture.players = 10
        fixture.run(120)
        #expect(fixture.machine.report.alarms == [])
    }

    @Test func `players who leave at once are an alarm that keeps its numbers`() throws {
        var fixture = try fixture(guards: ", collapse: {drop: 50%, within: 1m, freezeScaleIn: 5m}")
        fixture.players = 100
        fixture.run(90)
        fixture.players = 20
        fixture.run(200)
        #expect(
            text(of: .scalerPlayersCollapsed, fixture)
                == "The scaler removes no server, since the players dropped from 100 to 20 at once."
        )
        fixture.run(240)
        #expect(fixture.machine.report.alarms == [])
    }

    private static let collapse = ", collapse: {drop: 50%, within: 10m, freezeScaleIn: 45m}"

    private func report(leaves: Int, to fixture: inout ScalerFixture) {
        let metrics = ReportedMetrics(
            instance: 1, uptimeSeconds: 1_000, totals: Counts([.seatsLeft: leaves]))
        let status = NodeReport.Status(
            connections: 0, cpuPermille: nil, memoryBytes: 0, scaler: nil, alarms: [],
            metrics: metrics, cluster: nil)
        let now = fixture.now
        fixture.machine.alarms.receive(
            NodeReport(node: "b1", instance: 1, values: [:], status: status), at: now)
    }

    @Test func `players who give up their seats are no alarm, and hide no later outage`() throws {
        var fixture = try fixture(guards: Self.collapse)
        fixture.players = 100
        report(leaves: 0, to: &fixture)
        fixture.run(90)
        fixture.players = 0
        fixture.run(2)
        report(leaves: 100, to: &fixture)
        for _ in 0..<90 {
            fixture.run(1)
            #expect(fixture.machine.report.alarms == [])
        }
        fixture.players = 80
        fixture.run(60)
        fixture.players = 0
        fixture.run(10)
        #expect(fixture.machine.report.alarms == [.scalerPlayersCollapsed])
    }

    @Test func `the alarm of a collapse ends when the players are back`() throws {
        var fixture = try fixture(guards: Self.collapse)
        fixture.players = 100
        fixture.run(90)
        fixture.players = 0
        fixture.run(900)
        #expect(fixture.machine.report.alarms == [.scalerPlayersCollapsed])
        fixture.players = 90
        fixture.run(70)
        #expect(fixture.machine.report.alarms == [])
    }

    @Test func `a collapse is no alarm in a dry run`() throws {
        var fixture = try fixture(guards: Self.collapse)
        fixture.players = 100
        fixture.run(90)
        var policy = fixture.machine.policy
        policy.mode = .dryRun
        fixture.machine.reload(policy)
        fixture.players = 0
        fixture.run(30)
        #expect(
            fixture.machine.planner.decisions.latest?.outcome.alerts.contains(.collapsed) == true)
        #expect(fixture.machine.report.alarms == [])
    }

    @Test func `metrics that do not come are an alarm after a minute, and not at the start`() throws
    {
        var fixture = try fixture()
        fixture.run(10)
        #expect(fixture.machine.report.alarms == [])
        fixture.silent = ["auto-1"]
        fixture.run(60)
        #expect(fixture.machine.report.alarms == [])
        fixture.run(20)
        #expect(fixture.machine.report.alarms == [.scalerMetricsMissing])
        fixture.silent = []
        fixture.run(2)
        #expect(fixture.machine.report.alarms == [])
    }

    @Test(.tier(.check))
    func `a server that failed and was replaced is given up on after an hour`() throws {
        var fixture = try fixture()
        fixture.run(10)
        fixture.kill("auto-1")
        fixture.cluster.servers.append(
            .init(name: "s1", version: "1.0", state: .failed, isInView: false))
        fixture.run(3_600)
        #expect(fixture.phases == ["auto-2 ready"])
        #expect(!fixture.takeEffects().contains(.forget(node: "auto-1")))
        fixture.run(20)
        #expect(fixture.takeEffects().count { $0 == .forget(node: "auto-1") } == 1)
        fixture.run(3_700)
        let forgotten = fixture.takeEffects().contains {
            if case .forget = $0 { true } else { false }
        }
        #expect(!forgotten, "s1 is not the scaler's")
    }

    @Test func `launches that fail are an alarm with the reason of the last`() throws {
        var fixture = try fixture()
        fixture.becomesReady = false
        fixture.answer = .refused("no space left")
        fixture.run(200)
        let text = text(of: .scalerLaunchesFail, fixture)
        #expect(text?.contains("A launch failed: no space left.") == true, "\(text ?? "-")")
    }

    @Test func `an action that is needed no more ends the alarm that it could not be audited`()
        throws
    {
        var fixture = try fixture()
        fixture.run(10)
        fixture.writesAudits = false
        fixture.players = 60
        fixture.run(5)
        #expect(
            text(of: .scalerAuditFails, fixture)
                == "The audit log cannot be written, so 1 action of the scaler waits.")
        fixture.players = 10
        fixture.run(60)
        #expect(fixture.machine.report.alarms == [])
    }

    @Test func `a scaler that acts no more leaves the alarms to the one that does`() throws {
        var fixture = try fixture()
        fixture.players = 400
        fixture.run(10)
        #expect(fixture.machine.report.alarms == [.scalerAtMaximum])
        _ = fixture.takeEffects()
        fixture.cluster.seesMajority = false
        fixture.turn()
        #expect(fixture.machine.report.alarms == [])
        #expect(fixture.takeEffects().contains(.alarm(.scalerAtMaximum, isRaised: false)))
    }
}
