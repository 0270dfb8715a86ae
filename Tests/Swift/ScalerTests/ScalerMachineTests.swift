import Core
import Gossip
import Policy
import Testing

@testable import Scaler

@Suite struct ScalerMachineTests {
    @Test func `the minimum is launched at once, and each launch is audited first`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.cluster.servers = [
            .init(
                name: "all", version: "1.0", state: .ready, isInView: true, rooms: 3,
                isCombined: true)
        ]
        fixture.turn()
        #expect(fixture.takeActions() == ["launch:auto-1", "launch:auto-2"])
        #expect(fixture.phases == ["auto-1 ready", "auto-2 ready"])
        let steps = fixture.takeEffects().compactMap { effect -> String? in
            switch effect {
            case .list: "list"
            case .share(let state): "share \(state.instances.count)"
            case .audit(let action): "audit \(action.id)"
            case .perform(let action): "perform \(action.id)"
            default: nil
            }
        }
        #expect(
            steps.prefix(8) == [
                "list", "share 2", "audit launch:auto-1", "audit launch:auto-2", "share 2",
                "perform launch:auto-1", "perform launch:auto-2", "share 2",
            ])
        fixture.run(120)
        #expect(fixture.takeActions() == [], "the one that nobody provisioned is let be")
    }

    @Test func `more players bring more servers, and fewer send the emptiest away`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.turn()
        fixture.players = 150
        fixture.run(3)
        #expect(fixture.takeActions().suffix(2) == ["launch:auto-3", "launch:auto-4"])
        for (name, rooms) in [("auto-1", 2), ("auto-2", 9), ("auto-3", 2), ("auto-4", 7)] {
            fixture.change(name) { $0.rooms = rooms }
        }
        fixture.players = 100
        fixture.run(60)
        #expect(
            fixture.takeActions() == ["drain:auto-3", "terminate:auto-3"],
            "the newer of the two with the fewest rooms")
        #expect(fixture.phases == ["auto-1 ready", "auto-2 ready", "auto-4 ready"])
    }

    @Test func `servers that join do not inflate the number of players`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.silent = ["auto-3", "auto-4", "auto-5", "auto-6"]
        fixture.run(5)
        // With 20 free places, these players need three servers of 50.
        fixture.players = 110
        fixture.run(4)
        #expect(fixture.takeActions().last == "launch:auto-3")
        #expect(fixture.machine.engine.state.target == 3)
    }

    @Test func `an instance is ended only without rooms and out of the view`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.players = 150
        fixture.run(3)
        fixture.answer = .refused("nobody drains here")
        fixture.players = 0
        fixture.run(25)
        #expect(fixture.takeActions().contains("drain:auto-4"))
        fixture.answer = .accepted()
        for name in ["auto-3", "auto-4"] {
            fixture.change(name) { ($0.state, $0.rooms) = (.draining, 4) }
        }
        fixture.run(60)
        #expect(!fixture.takeActions().contains { $0.hasPrefix("terminate") })
        fixture.change("auto-4") { $0.isInView = false }
        fixture.run(10)
        #expect(!fixture.takeActions().contains { $0.hasPrefix("terminate") })
        fixture.change("auto-4") { $0.rooms = 0 }
        fixture.change("auto-3") { $0.rooms = 0 }
        fixture.run(2)
        #expect(fixture.takeActions() == ["terminate:auto-4"], "auto-3 is in the view")
    }

    @Test func `a server that runs although its launch was refused is not ended while it joins`()
        throws
    {
        var fixture = ScalerFixture(try testPolicy())
        fixture.answer = .refused("timeout")
        fixture.turn()
        fixture.answer = .accepted()
        fixture.provisioned["auto-1"] = fixture.now
        fixture.serve("auto-1", rooms: 2)
        fixture.run(3)
        #expect(fixture.takeActions().filter { $0.hasPrefix("terminate") } == ["terminate:auto-2"])
    }

    @Test func `a launch that does not become ready is cancelled, with growing backoff`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.becomesReady = false
        fixture.turn()
        #expect(fixture.takeActions() == ["launch:auto-1", "launch:auto-2"])
        fixture.run(19)
        #expect(fixture.takeActions() == [])
        fixture.turn()
        #expect(fixture.takeActions() == ["terminate:auto-1", "terminate:auto-2"])
        #expect(fixture.machine.state.backoff.failures == 1, "those launched together count once")
        fixture.run(2)
        #expect(fixture.takeActions() == ["launch:auto-3", "launch:auto-4"], "after 2 s")
        fixture.run(22)
        #expect(fixture.takeActions() == ["terminate:auto-3", "terminate:auto-4"])
        fixture.run(3)
        #expect(fixture.takeActions() == ["launch:auto-5", "launch:auto-6"], "after 4 s")
        fixture.run(20)
        #expect(fixture.machine.report.alarms == [.scalerLaunchesFail])
        fixture.becomesReady = true
        fixture.run(20)
        #expect(fixture.machine.report.alarms == [] && fixture.machine.servers.ready == 2)
    }

    @Test func `a server that died is replaced at once`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.run(5)
        _ = fixture.takeActions()
        fixture.kill("auto-1")
        fixture.turn()
        #expect(fixture.performed.map(\.reason) == ["replaces auto-1, which died"])
        #expect(fixture.takeActions() == ["launch:auto-3"])
        fixture.run(5)
        #expect(fixture.phases == ["auto-2 ready", "auto-3 ready"])
    }

    @Test(arguments: ["draining", "left"])
    func `a server that is restarted externally is replaced, and its next run is not ended`(
        seen: String
    ) throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.run(5)
        _ = fixture.takeActions()
        if seen == "draining" {
            fixture.change("auto-1") { ($0.state, $0.rooms) = (.draining, 0) }
            fixture.turn()
            fixture.change("auto-1") { $0.isInView = false }
            fixture.run(3)
        }
        fixture.change("auto-1") { ($0.state, $0.isInView) = (.left, false) }
        fixture.run(8)
        let why = seen == "draining" ? "which somebody else drained" : "which left"
        #expect(fixture.performed.map(\.reason) == ["replaces auto-1, \(why)"])
        #expect(fixture.takeActions() == ["launch:auto-3"])
        // The view still has the former instance for a moment.
        fixture.change("auto-1") { $0.state = .draining }
        fixture.turn()
        fixture.change("auto-1") { $0.state = .joining }
        fixture.turn()
        #expect(fixture.phases.first == "auto-1 launching")
        fixture.serve("auto-1")
        fixture.run(40)
        let reason = fixture.performed.first?.reason ?? ""
        #expect(reason.hasPrefix("servers 2: "), "\(reason)")
        #expect(fixture.takeActions() == ["drain:auto-3", "terminate:auto-3"], "one too many")
        #expect(fixture.phases == ["auto-1 ready", "auto-2 ready"])
    }

    @Test func `a server that was drained externally, or left and hangs, is ended later`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.run(5)
        _ = fixture.takeActions()
        fixture.change("auto-1") { ($0.state, $0.isInView, $0.rooms) = (.draining, false, 0) }
        fixture.change("auto-2") { ($0.state, $0.isInView, $0.rooms) = (.left, false, 0) }
        fixture.run(14)
        #expect(fixture.takeActions() == ["launch:auto-3", "launch:auto-4"])
        fixture.run(10)
        #expect(fixture.takeActions().sorted() == ["terminate:auto-1", "terminate:auto-2"])
        #expect(fixture.phases.suffix(2) == ["auto-3 ready", "auto-4 ready"])
    }

    @Test func `concurrent calls are limited, and waiting ones do not time out`()
        throws
    {
        let most = ScalerLimits.callsAtOnce
        var fixture = ScalerFixture(try testPolicy(limits: "{min: \(most + 4), max: 40}"))
        (fixture.becomesReady, fixture.answersCalls) = (false, false)
        fixture.run(15)
        #expect(fixture.takeActions() == (1...most).map { "launch:auto-\($0)" })
        fixture.answersCalls = true
        for number in 1...most { fixture.carryOut(ScalerAction.ID(.launch, "auto-\(number)")) }
        fixture.turn()
        #expect(fixture.takeActions() == (1...4).map { "launch:auto-\(most + $0)" })
        fixture.answersCalls = false
        fixture.run(6)
        #expect(fixture.takeActions() == (1...most).map { "terminate:auto-\($0)" }, "after 20 s")
        fixture.run(18)
        #expect(!fixture.takeActions().contains { $0.hasPrefix("terminate") })
        fixture.answersCalls = true
        for number in 1...most { fixture.carryOut(ScalerAction.ID(.terminate, "auto-\(number)")) }
        fixture.turn()
        #expect(
            fixture.takeActions().filter { $0.hasPrefix("terminate") }
                == (1...4).map { "terminate:auto-\(most + $0)" })
    }

    @Test func `a call has the timeout of the policy, also after a reload`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.run(5)
        var settings = fixture.machine.context.settings
        settings.outcomeWithin = .seconds(125)
        fixture.machine.reload(try testPolicy(), settings: settings)
        fixture.change("auto-1") { ($0.state, $0.isInView, $0.rooms) = (.left, false, 0) }
        fixture.run(10)
        fixture.answersCalls = false
        fixture.run(10)
        #expect(fixture.takeActions().last == "terminate:auto-1")
        fixture.run(100)
        #expect(fixture.takeActions() == [])
        fixture.run(30)
        #expect(fixture.takeActions() == ["terminate:auto-1"])
    }

    @Test func `a server out of reach is replaced, and not ended while it may run rooms`() throws {
        var settings = ScalerSettings()
        settings.lostFor = .seconds(100)
        var fixture = ScalerFixture(try testPolicy(), settings: settings)
        fixture.run(5)
        _ = fixture.takeActions()
        fixture.change("auto-1") { ($0.state, $0.isInView, $0.rooms) = (.failed, false, 8) }
        fixture.turn()
        #expect(fixture.takeActions() == ["launch:auto-3"])
        fixture.run(98)
        #expect(fixture.takeActions() == [])
        fixture.change("auto-2") { ($0.state, $0.isInView, $0.rooms) = (.failed, false, 8) }
        fixture.run(3)
        #expect(fixture.takeActions() == ["launch:auto-4", "terminate:auto-1"])
        fixture.serve("auto-2", rooms: 8)
        fixture.run(30)
        #expect(
            fixture.takeActions() == ["drain:auto-4", "terminate:auto-4"], "one too many again")
    }

    @Test func `without a majority, a list or an audit nothing is done`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.cluster.seesMajority = false
        fixture.run(60)
        #expect(fixture.takeEffects().allSatisfy { if case .keep = $0 { true } else { false } })
        #expect(!fixture.machine.isActing && fixture.machine.report.acting == nil)
        fixture.cluster.seesMajority = true
        fixture.answersLists = false
        fixture.run(31)
        #expect(
            fixture.takeActions() == []
                && fixture.machine.report.alarms == [.scalerProvisionerSilent])
        fixture.answersLists = true
        fixture.writesAudits = false
        fixture.run(40)
        #expect(fixture.takeActions() == [] && fixture.machine.report.alarms == [.scalerAuditFails])
        fixture.writesAudits = true
        fixture.run(10)
        #expect(fixture.takeActions() == ["launch:auto-1", "launch:auto-2"])
    }

    @Test(arguments: ["dry-run", "off"])
    func `another mode decides, records and does nothing`(mode: String) throws {
        var fixture = ScalerFixture(try testPolicy(mode: mode))
        fixture.players = 400
        fixture.run(60)
        let effects = fixture.takeEffects()
        #expect(fixture.takeActions() == [])
        #expect(
            effects.contains {
                if case .record(let made) = $0 { !made.outcome.acts } else { false }
            })
        fixture.machine.reload(try testPolicy())
        fixture.run(10)
        #expect(fixture.takeActions().count > 2)
    }

    @Test func `a dry run records a standing decision once per interval`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.run(3)
        fixture.machine.reload(try testPolicy(mode: "dry-run"))
        fixture.players = 400
        fixture.run(120)
        _ = fixture.takeEffects()
        fixture.run(Int(ScalerSettings().recordEvery.inSeconds))
        let recorded = fixture.takeEffects().compactMap {
            if case .record(let made) = $0 { made } else { nil }
        }
        #expect(recorded.map { $0.target != $0.current } == [true])
    }

    @Test func `a dry run stays one whatever the policy says`() throws {
        var settings = ScalerSettings()
        settings.isDryRun = true
        var fixture = ScalerFixture(try testPolicy(), settings: settings)
        fixture.machine.reload(try testPolicy())
        fixture.run(60)
        #expect(fixture.takeActions() == [] && fixture.machine.report.mode == .dryRun)
        #expect(fixture.machine.report.target == 2, "it reports what it would do")
    }

    @Test func `unknown instances of the provisioner are adopted or ended`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.provisioned = ["auto-4": monday, "auto-9": monday, "db": monday]
        fixture.serve("auto-9")
        fixture.run(3)
        #expect(fixture.phases == ["auto-4 launching", "auto-9 ready"])
        #expect(fixture.machine.report.alarms == [.scalerForeignInstances])
        #expect(fixture.takeActions() == [], "two are there or coming")
        fixture.run(20)
        #expect(fixture.takeActions() == ["terminate:auto-4", "launch:auto-10"])
        #expect(fixture.machine.state.backoff.failures == 0, "it was not we who launched it")
        #expect(fixture.provisioned["db"] != nil)
    }

    @Test func `an old unreachable instance may run rooms, and is waited for`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.provisioned = ["auto-4": monday - .seconds(3600)]
        fixture.run(600)
        #expect(!fixture.takeActions().contains("terminate:auto-4"))
        #expect(fixture.phases.first == "auto-4 lost")
        fixture.run(90)
        #expect(fixture.takeActions() == ["terminate:auto-4"])
    }

    @Test func `unexpected inputs are counted and change nothing`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.run(5)
        let before = fixture.phases
        fixture.machine.receive(
            [.cpu: .nan, .players: -1, .rooms: .infinity], from: "x", at: fixture.now)
        fixture.machine.handleAnswer(to: .init(.launch, "auto-1"), .accepted())
        fixture.machine.handleAnswer(to: .init(.terminate, "auto-2"), .accepted())
        fixture.machine.handleAuditResult(.init(.launch, "auto-99"), true)
        fixture.machine.handleList([], request: 12_345)
        fixture.machine.handleListFailure(request: 1, reason: "no luck")
        fixture.turn()
        #expect(fixture.phases == before)
        let counters = fixture.machine.report.counters
        #expect(counters[.inputsIgnored] == 3 + 5)
    }

    @Test func `a clock that goes back makes no wait longer`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.becomesReady = false
        fixture.run(5)
        fixture.now = fixture.now - .seconds(86_400)
        fixture.run(24)
        #expect(fixture.takeActions().contains("terminate:auto-1"))
        #expect(fixture.machine.report.counters[.clockSteps] == 1)
    }

    @Test func `surplus launches that were not requested yet are dropped`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.writesAudits = false
        fixture.players = 300
        fixture.run(5)
        fixture.machine.reload(try testPolicy(limits: "{min: 1, max: 2, maxUp: 3, maxDown: 2}"))
        fixture.writesAudits = true
        fixture.run(10)
        #expect(fixture.takeActions().count == 2)
    }
}
