import Link
import Platform
import Policy
import TestSupport
import Testing

@testable import Provisioners
@testable import Scaler

@Suite struct RolloutTests {
    @Test func `a rolling release starts each new server before it drains an old one`() throws {
        var fixture = try RolloutFixture()
        fixture.command("start")
        try fixture.run(until: .completed)
        let kinds = fixture.scaler.performed.map(\.id.kind).filter { $0 != .terminate }
        #expect(kinds == [.launch, .drain, .launch, .drain, .launch, .drain])
        fixture.scaler.players = 160
        fixture.run(10)
        #expect(fixture.servers == ["2.0 active": 4], "later launches have the new version")
    }

    @Test func `the share of a canary grows in steps`() throws {
        var fixture = try RolloutFixture()
        fixture.command("start", "canary")
        fixture.run(5)
        #expect(fixture.servers == ["1.0 active": 3, "2.0 canary(percent: 10)": 1])
        fixture.run(10)
        #expect(fixture.servers == ["1.0 active": 3, "2.0 canary(percent: 50)": 2])
        fixture.run(12)
        #expect(fixture.servers == ["1.0 standby": 3, "2.0 active": 3])
        try fixture.run(until: .completed)
        #expect(fixture.servers == ["2.0 active": 3])
    }

    @Test func `blue-green checks each new server, and goes back without a launch`() throws {
        var fixture = try RolloutFixture()
        fixture.command("start", "blue-green")
        try fixture.run(until: .holding)
        #expect(fixture.servers == ["1.0 standby": 3, "2.0 active": 3])
        for name in ["auto-4", "auto-5", "auto-6"] {
            #expect(fixture.scaler.all.contains(.rollout(.check(InstanceID(name)))))
        }
        fixture.command("undo")
        #expect(fixture.servers == ["1.0 active": 3])
        #expect(fixture.scaler.performed.count { $0.id.kind == .launch } == 3)
        #expect(fixture.scaler.machine.report.alarms == [])
    }

    @Test func `the next release need not wait for the old set of blue-green`() throws {
        var fixture = try RolloutFixture()
        fixture.command("start", "blue-green")
        try fixture.run(until: .holding)
        #expect(fixture.command("start", version: "3.0") == nil)
        #expect(fixture.status?.from == "2.0")
        #expect(fixture.servers == ["2.0 active": 3, "3.0 active": 1])
    }

    @Test(arguments: ["rolling", "canary", "blue-green"])
    func `a rollout survives restarts of the scaler, and can be undone after its end`(
        strategy: String
    ) throws {
        var fixture = try RolloutFixture()
        fixture.command("start", strategy)
        for _ in 0..<8 {
            try fixture.restart()
            fixture.run(18)
        }
        #expect(fixture.status?.phase == .completed)
        #expect(fixture.scaler.performed.count { $0.id.kind == .launch } == 3)
        fixture.scaler.players = 160
        fixture.run(10)
        fixture.command("undo")
        try fixture.run(until: .rolledBack)
        #expect(fixture.servers == ["1.0 active": 4])
    }

    @Test func `a paused rollout keeps its step while the cluster scales`() throws {
        var fixture = try RolloutFixture()
        fixture.command("start")
        fixture.command("pause")
        fixture.scaler.players = 1_000
        fixture.run(60)
        #expect(fixture.servers == ["1.0 active": 6, "2.0 active": 1])
        fixture.command("resume")
        try fixture.run(until: .completed)
        #expect(fixture.servers == ["2.0 active": 6])
    }

    @Test func `players who are counted twice while rooms move cause no launch`() throws {
        var fixture = try RolloutFixture()
        fixture.command("start")
        fixture.scaler.players = 220
        fixture.run(2)
        fixture.scaler.players = 110
        fixture.run(5)
        #expect(fixture.scaler.takeActions() == ["launch:auto-4"])
    }

    @Test func `idle servers of a rollout do not lower the average load`() {
        var metrics = ClusterMetrics(ready: 4)
        metrics[.cpu] = MetricSummary([0.8, 0.8, 0, 0], expected: 4)
        metrics[.memory] = .even(0.5, servers: 4)
        let seen = RolloutLoadFilter.removing(surplus: 2, from: metrics)
        #expect(seen[.cpu].value(.average) == 0.8 && seen[.memory].value(.average) == 0.5)
        #expect(seen.serving == 2 && seen.ready + seen.starting == 4)
    }

    @Test func `the version of the policy file is rolled out once`() throws {
        var fixture = try RolloutFixture("version: 1.5")
        #expect(fixture.servers == ["1.5 active": 3] && fixture.status == nil)
        fixture.errors["2.0"] = 0.5
        try fixture.reload("version: 2.0")
        try fixture.run(until: .rolledBack)
        try fixture.restart()
        fixture.run(30)
        #expect(fixture.servers == ["1.5 active": 3] && fixture.status?.id == 1)
        try fixture.reload("version: 2.1")
        try fixture.reload("version: 2.2")
        try fixture.run(until: .completed)
        #expect(fixture.servers == ["2.2 active": 3])
    }

    @Test(arguments: [true, false])
    func `a new default of the provisioner is rolled out if the policy has the section`(
        hasSection: Bool
    ) throws {
        var fixture = try RolloutFixture(hasSection ? "observe: 10s" : nil)
        fixture.scaler.machine.commands.defaultVersion = "1.0"
        fixture.command("start")
        try fixture.run(until: .completed)
        (fixture.scaler.version, fixture.scaler.players) = ("3.0", 160)
        fixture.scaler.machine.commands.defaultVersion = "3.0"
        fixture.run(80)
        let expected = hasSection ? ["3.0 active": 4] : ["2.0 active": 3, "3.0 active": 1]
        #expect(fixture.servers == expected)
    }

    @Test func `a dry run reports a rollout and starts none`() throws {
        var fixture = try RolloutFixture()
        try fixture.reload("version: 2.0", mode: "dry-run")
        fixture.run(10)
        #expect(fixture.command("start") == .conflict)
        #expect(fixture.scaler.all.count { $0 == .rollout(.skipped(version: "2.0")) } == 1)
        #expect(fixture.scaler.takeActions() == [])
        try fixture.reload("version: 2.0")
        try fixture.run(until: .completed)
    }

    @Test func `commands that make no sense are refused`() throws {
        var fixture = try RolloutFixture()
        for action in ["pause", "resume", "undo"] { #expect(fixture.command(action) == .conflict) }
        for version in [nil, "", "../x", "-f", "a b"] {
            #expect(fixture.command("start", version: version) == .invalid)
        }
        #expect(fixture.command("stop") == .invalid)
        #expect(fixture.command("start", "red") == .invalid)
        #expect(fixture.command("start", version: "absent") == .unsupported)
        #expect(fixture.command("start", version: "1.0") == .conflict)
        #expect(fixture.command("start") == nil)
        #expect(fixture.command("start", version: "3.0") == .conflict)
    }

    @Test func `the stored form of a rollout does not change`() throws {
        let path = "\(Checkout.root)/Tools/fuzz/corpus/scalerState/rollout"
        let golden = try File.read(path, bytesMax: 1 << 16)
        let state = try #require(ScalerState(decoding: golden))
        #expect(state.rollouts.active?.share == 0.25 && state.instances.last?.rollout == 2)
        #expect(
            String(decoding: state.encode(), as: UTF8.self)
                == String(decoding: golden, as: UTF8.self))
    }
}
