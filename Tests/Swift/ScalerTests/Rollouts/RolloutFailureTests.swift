import Link
import Policy
import Testing

@testable import Provisioners
@testable import Scaler

@Suite struct RolloutFailureTests {
    enum Fault: String, CaseIterable {
        case errors = "the new servers fail 200 of 1000 requests"
        case delay = "the new servers respond in 300 ms"
        case crash = "1 new server crashed"
        case start = "2 new servers did not start"
    }

    @Test(arguments: ["rolling", "canary", "blue-green"], Fault.allCases)
    func `a worse version goes back by itself`(strategy: String, fault: Fault) throws {
        var fixture = try RolloutFixture()
        if fault == .errors { fixture.errors["2.0"] = 0.2 }
        if fault == .delay { fixture.responseTimes["2.0"] = 0.3 }
        fixture.scaler.becomesReady = fault != .start
        fixture.command("start", strategy)
        if fault == .crash { fixture.scaler.kill("auto-4") }
        try fixture.run(until: .rolledBack)
        #expect(fixture.status?.text.hasPrefix("2.0 was rolled back: \(fault.rawValue)") == true)
        #expect(fixture.scaler.machine.report.alarms == [.scalerBadRelease])
        fixture.run(15)
        #expect(fixture.servers == ["1.0 active": 3])
        #expect(fixture.scaler.provisioned.keys.sorted() == ["auto-1", "auto-2", "auto-3"])
    }

    @Test func `servers that fail the synthetic match get no rooms`() throws {
        var fixture = try RolloutFixture()
        fixture.scaler.checkFailure = "no cards were dealt"
        fixture.command("start", "blue-green")
        try fixture.run(until: .rolledBack)
        #expect(fixture.status?.text.hasSuffix("failed: no cards were dealt.") == true)
        #expect(!fixture.scaler.all.contains(.rollout(.assign(.active, to: InstanceID("auto-4")))))
    }

    @Test func `a synthetic match that fails for a moment is repeated`() throws {
        var fixture = try RolloutFixture()
        fixture.scaler.checkFailure = "no link"
        fixture.command("start", "blue-green")
        fixture.run(2)
        fixture.scaler.checkFailure = nil
        try fixture.run(until: .completed)
    }

    @Test func `a restarted scaler that sees only the canary leaves its share alone`() throws {
        var fixture = try RolloutFixture()
        fixture.command("start", "canary")
        try fixture.restart()
        fixture.scaler.cluster.servers.removeAll { $0.version == "1.0" }
        fixture.run(5)
        #expect(fixture.servers == ["2.0 canary(percent: 10)": 1])
    }

    @Test func `a new rollout ends a rollback whose version does not start`() throws {
        var fixture = try RolloutFixture()
        fixture.command("start")
        try fixture.run(until: .completed)
        fixture.scaler.becomesReady = false
        fixture.command("undo")
        fixture.run(60)
        #expect(fixture.servers == ["2.0 active": 3])
        fixture.scaler.becomesReady = true
        #expect(fixture.command("start", version: "3.0") == nil)
        try fixture.run(until: .completed)
        #expect(fixture.servers == ["3.0 active": 3] && fixture.status?.from == "2.0")
    }

    @Test(arguments: [ClusterState.Server.State.warming, .draining])
    func `a server whose role reaches the view late has not crashed`(
        state: ClusterState.Server.State
    ) throws {
        var fixture = try RolloutFixture()
        fixture.command("start", "canary")
        fixture.scaler.change("auto-4") {
            ($0.state, $0.role, $0.isViewAtOdds) = (state, nil, true)
        }
        fixture.run(2)
        fixture.scaler.change("auto-4") { ($0.state, $0.isViewAtOdds) = (.ready, false) }
        #expect(fixture.scaler.takeActions() == ["launch:auto-4"])
        try fixture.run(until: .completed)
    }

    @Test func `a version that slows the old servers down too is found`() throws {
        var fixture = try RolloutFixture()
        fixture.command("start")
        fixture.responseTimes = ["1.0": 0.3, "2.0": 0.3]
        try fixture.run(until: .rolledBack)
        #expect(fixture.status?.text.hasSuffix("against 2 ms before the rollout.") == true)
    }

    @Test func `faults that the old version has too, and a short spike, stop no rollout`() throws {
        var fixture = try RolloutFixture()
        fixture.errors = ["1.0": 0.1, "2.0": 0.15]
        fixture.run(15)
        fixture.command("start")
        for name in ["auto-1", "auto-4"] { fixture.scaler.kill(name) }
        fixture.responseTimes["2.0"] = 5
        fixture.run(10)
        fixture.responseTimes = [:]
        try fixture.run(until: .completed)
    }

    @Test(arguments: ["requests", "reports", "role"])
    func `a canary does not pass without evidence`(missing: String) throws {
        var fixture = try RolloutFixture()
        if missing == "requests" { fixture.idle = ["2.0"] }
        if missing == "reports" { (fixture.idle, fixture.scaler.silent) = (["1.0"], ["auto-4"]) }
        if missing == "role" { (fixture.idle, fixture.scaler.followsRoles) = (["1.0"], false) }
        fixture.command("start", "canary")
        fixture.run(60)
        #expect(fixture.status?.step == 1)
        (fixture.idle, fixture.scaler.silent, fixture.scaler.followsRoles) = ([], [], true)
        try fixture.run(until: .completed)
    }

    @Test func `rooms leave a bad version while the provisioner does not answer`() throws {
        var fixture = try RolloutFixture("observe: 5m")
        fixture.command("start", "canary")
        fixture.scaler.answersLists = false
        fixture.run(40)
        fixture.errors["2.0"] = 0.2
        try fixture.run(until: .rollingBack)
        #expect(fixture.servers == ["1.0 active": 3, "2.0 standby": 1])
    }

    @Test func `a failure only pauses the rollout if the policy chooses that`() throws {
        var fixture = try RolloutFixture("observe: 10s, failure: {then: pause}")
        fixture.command("start")
        fixture.run(15)
        for name in ["auto-4", "auto-5"] { fixture.scaler.kill(name) }
        fixture.run(30)
        #expect(fixture.status?.isPaused == true && fixture.servers == ["1.0 active": 3])
        #expect(fixture.scaler.machine.report.alarms == [.scalerBadRelease])
        fixture.command("resume")
        try fixture.run(until: .completed)
    }

    @Test func `an old server that returns after the rollout is drained`() throws {
        var fixture = try RolloutFixture()
        fixture.scaler.change("auto-1") { $0.state = .failed }
        fixture.run(1)
        fixture.command("start")
        try fixture.run(until: .completed)
        fixture.scaler.serve("auto-1", rooms: 9)
        fixture.run(2)
        #expect(fixture.servers == ["2.0 active": 3])
    }

    @Test func `a rollout can bring back a version that the guard gave up`() throws {
        var fixture = try RolloutFixture()
        (fixture.scaler.version, fixture.errors) = ("2.0", ["2.0": 0.5])
        fixture.scaler.kill("auto-1")
        fixture.run(50)
        #expect(fixture.scaler.machine.goal.isBad("2.0"))
        fixture.errors = [:]
        fixture.command("start")
        try fixture.run(until: .completed)
        fixture.run(30)
        #expect(fixture.servers == ["2.0 active": 3])
    }
}
