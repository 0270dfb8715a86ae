import Core
import Policy
import Testing
import YAML

@Suite struct EngineTests {
    private static let rules = """
          thresholds:
            cooldown: {up: 5m, down: 15m}
            rules:
            - {name: emergency, when: max(cpu) > 90%, for: 1m, do: up 3, ignoreCooldown: true}
            - {name: crowded, when: players / instances > 100, for: 3m, do: up 1}
            - {name: idle, when: players / instances < 20, for: 15m, do: down 2}
        """

    private func thresholds() throws -> ScalingPolicy {
        try read(file(Self.rules, active: "thresholds"))
    }

    @Test func `a rule acts when it has held for its time, and then cools down`() throws {
        var fixture = EngineFixture(try thresholds(), ready: 4)
        #expect(fixture.run(.seconds(180), players: 1000).target == 4)
        let decision = fixture.run(.seconds(15), players: 1000)
        #expect(decision.target == 5 && decision.current == 4 && decision.missing == 1)
        #expect(
            decision.line.contains(
                "servers 4 → 5: rule crowded (players / instances > 100, now 250)"))
        // Held again after 3 minutes, but the cooldown has 5.
        let limited = fixture.run(.seconds(285), players: 1000)
        #expect(limited.target == 5 && limited.outcome.limits.map(\.step) == [.cooldown])
        #expect(fixture.run(.seconds(15), players: 1000).target == 6)
    }

    @Test func `a decision reports missing servers even if the target stays`()
        throws
    {
        var fixture = EngineFixture(try thresholds(), ready: 4)
        fixture.run(.seconds(30), players: 300)
        fixture.ready = 3
        let decision = fixture.run(.seconds(15), players: 300)
        #expect(decision.target == 4 && decision.missing == 1)
        #expect(decision.line == "servers 4: 300 players")
    }

    @Test func `a rule that stops holding begins anew`() throws {
        var fixture = EngineFixture(try thresholds(), ready: 4)
        fixture.run(.seconds(170), players: 1000)
        fixture.run(.seconds(15), players: 300)
        #expect(fixture.run(.seconds(180), players: 1000).target == 4)
    }

    @Test func `an idle cluster shrinks by steps to the minimum and not below`() throws {
        var fixture = EngineFixture(try thresholds(), ready: 7)
        fixture.run(.seconds(3 * 3600), players: 10)
        #expect(fixture.targets.last == 2)
        #expect(Set(fixture.targets) == [7, 5, 3, 2])
    }

    @Test func `instances go only if no rule wants more`() throws {
        let both = """
              thresholds:
                cooldown: {up: 1m, down: 1m}
                rules:
                - {name: queue, when: queue_length > 20, for: 1h, do: up 2}
                - {name: idle, when: players / instances < 20, for: 1m, do: down 1}
            """
        var fixture = EngineFixture(try read(file(both, active: "thresholds")), ready: 6)
        let decision = fixture.run(.seconds(600), players: 10) {
            $0[.queueLength] = .even(30, servers: 1)
        }
        #expect(decision.target == 6)
        #expect(fixture.run(.seconds(600), players: 10).target < 6)
    }

    @Test func `instances go only if all rules that go in agree`() throws {
        var fixture = EngineFixture(try shipped("thresholds"), ready: 6)
        let opposed = fixture.run(.seconds(3600), players: 125, cpu: 0.1)
        #expect(
            opposed.target == 6 && opposed.line.contains("rule idle-players does not allow fewer"))
        #expect(fixture.run(.seconds(16 * 60), players: 110, cpu: 0.1).target == 5)
    }

    @Test(arguments: ["thresholds", "buffer", "predictive", "evening"])
    func `emergencies act under every policy`(active: String) throws {
        var fixture = EngineFixture(try shipped(active), ready: 4)
        let decision = fixture.run(.seconds(90), players: 300, cpu: 0.95)
        #expect(fixture.targets.contains(7), "\(decision.line)")
        // The rule does not fire again before new servers can be ready.
        #expect(fixture.targets.max() == 7)
        #expect(fixture.run(.seconds(60), players: 300, cpu: 0.95).target == 10)
    }

    @Test(arguments: ["thresholds", "target", "buffer", "predictive", "evening"])
    func `errors for two minutes are an emergency under every policy`(active: String) throws {
        var fixture = EngineFixture(try shipped(active), ready: 2)
        for (seconds, target) in [(120, 2), (15, 4)] {
            let decision = fixture.run(.seconds(seconds), players: 100) {
                ($0[.errors], $0[.requests]) = (.even(6, servers: 2), .even(100, servers: 2))
            }
            #expect(decision.target == target)
        }
    }

    @Test func `the largest of the targets wins`() throws {
        var fixture = EngineFixture(try shipped("target"), ready: 5)
        let decision = fixture.run(.seconds(15), players: 560, cpu: 0.95)
        #expect(decision.target == 7 && decision.outcome.proposals.map(\.desired).contains(5))
        #expect(fixture.run(.seconds(240), players: 560, cpu: 0.1).target == 7)
        #expect(fixture.run(.seconds(120), players: 560, cpu: 0.1).target == 5)
    }

    @Test func `a buffer keeps its room`() throws {
        var fixture = EngineFixture(try shipped("buffer"), ready: 4)
        // 900 + 20 % = 1080 = 7.2 instances; 100 + 60 = 160.
        #expect(fixture.run(.seconds(30), players: 900).target == 8)
        #expect(fixture.run(.seconds(3600), players: 100).target == 2)
    }

    @Test(arguments: [
        ("buffer", 900.0, ExternalServers(count: 3, withinLimits: 3, capacity: 3), 5),
        // One of them carries as much as four launched servers.
        ("buffer", 900.0, ExternalServers(count: 3, withinLimits: 3, capacity: 6), 2),
        ("buffer", 100.0, ExternalServers(count: 3, withinLimits: 3, capacity: 3), 0),
        // The node that runs the scaler, too: it is not one of the two that there are to be at least.
        ("buffer", 100.0, ExternalServers(count: 1, withinLimits: 0, capacity: 1), 2),
        ("buffer", 9_000.0, ExternalServers(count: 3, withinLimits: 3, capacity: 3), 17),
        ("buffer", 9_000.0, ExternalServers(count: 25, withinLimits: 25, capacity: 25), 0),
        ("target", 1_120.0, ExternalServers(count: 3, withinLimits: 3, capacity: 3), 7),
    ])
    func `servers that the scaler did not launch are counted on`(
        active: String, players: Double, external: ExternalServers, launched: Int
    ) throws {
        var fixture = EngineFixture(try shipped(active), ready: 2)
        let decision = fixture.run(.seconds(3600), players: players) { $0.external = external }
        #expect(decision.target == launched, "\(decision.line)")
    }

    @Test func `a fixed number includes the servers that the scaler did not launch`() throws {
        var fixture = EngineFixture(try read(file("  five: {fixed: 5}", active: "five")), ready: 2)
        let external = ExternalServers(count: 2, withinLimits: 2, capacity: 1)
        #expect(fixture.run(.seconds(60), players: 0) { $0.external = external }.target == 3)
    }

    @Test func `a chain follows its schedule`() throws {
        var fixture = EngineFixture(try shipped("evening"), ready: 2)
        // The servers are ordered two minutes ahead.
        fixture.now = try #require(Moment(text: "2027-07-18T17:57:30Z"))
        #expect(fixture.run(.seconds(15), players: 100).target == 2)
        #expect(fixture.run(.seconds(90), players: 100).input.links == ["default"])
        #expect(fixture.targets.suffix(6) == [5, 8, 11, 14, 17, 18])
        #expect(fixture.run(.seconds(45), players: 100).input.links == ["cup-final"])
    }

    @Test func `a missing metric lets the cluster grow and never shrink`() throws {
        var fixture = EngineFixture(try shipped("buffer"), ready: 8)
        let held = fixture.run(.seconds(3600), players: 100) { $0[.memory] = .missing }
        #expect(held.target == 8)
        #expect(held.outcome.limits.map(\.step) == [.missingMetrics])
        #expect(held.outcome.alerts.contains(.metricsMissing))
        let grown = fixture.run(.seconds(15), players: 1300) { $0[.memory] = .missing }
        #expect(grown.target == 11)
        let blind = fixture.run(.seconds(3600), players: 0) { $0[.players] = .missing }
        #expect(blind.target == 11)
    }

    @Test func `a quorum of servers is enough, and the others count as average`() throws {
        for (fresh, target) in [(6, 4), (5, 10)] {
            var fixture = EngineFixture(try shipped("buffer"), ready: 10)
            let decision = fixture.run(.seconds(3600), players: 500) {
                $0[.players] = .even(50, servers: fresh)
                $0[.players].expected = 10
            }
            #expect(decision.target == target)
        }
    }

    @Test func `a collapse freezes scale-in until the players are back`() throws {
        var fixture = EngineFixture(try shipped("buffer"), ready: 14)
        fixture.run(.seconds(1800), players: 1700)
        let size = fixture.ready
        let frozen = fixture.run(.seconds(45 * 60), players: 300)
        #expect(frozen.target == size)
        #expect(frozen.outcome.limits.map(\.step) == [.collapse])
        #expect(frozen.outcome.alerts == [.collapsed])
        // If it does not come back, the instances go after all.
        #expect(fixture.run(.seconds(3600), players: 300).target < size)
    }

    @Test func `a lowered maximum raises an alert only if more servers are needed`() throws {
        var policy = try shipped("buffer")
        var fixture = EngineFixture(policy, ready: 5)
        fixture.run(.seconds(15), players: 40)
        policy.limits.max = 2
        fixture.engine.reload(policy)
        let lowered = fixture.run(.seconds(15), players: 40)
        #expect(lowered.target == 2 && lowered.outcome.alerts.isEmpty)
        #expect(fixture.run(.seconds(15), players: 400).outcome.alerts == [.atMaximum])
    }

    @Test func `an emergency rule stops when its servers have not helped`() throws {
        var fixture = EngineFixture(try shipped("buffer"), ready: 2)
        let decision = fixture.run(.seconds(1_800), players: 0, cpu: 0.01) {
            $0[.memory] = MetricSummary(
                [0.9] + Array(repeating: 0.1, count: $0.ready - 1), expected: $0.ready)
        }
        #expect(fixture.targets.max() == 5 && decision.outcome.alerts == [.emergencyPersists])
        #expect(fixture.run(.seconds(15), players: 0, cpu: 0.01).outcome.alerts == [])
    }

    @Test func `an emergency rule goes on while all servers are busy`() throws {
        var fixture = EngineFixture(try shipped("buffer"), ready: 2)
        #expect(fixture.run(.seconds(600), players: 100, cpu: 1).target == 20)
    }

    @Test func `a target keeps the reserve for a failed server`() throws {
        var fixture = EngineFixture(try shipped("target", players: nil), ready: 2)
        let decision = fixture.run(.seconds(600), players: 52, cpu: 0.1) { $0.serverLimit = 40 }
        #expect(decision.line == "servers 3: 52 players, 40 a server + 1 server in reserve")
    }

    @Test(arguments: [(2, "but limits.min is 2"), (4, "but the policy's hold time runs until ")])
    func `an idle cluster names what keeps its servers`(ready: Int, obstacle: String) throws {
        let policy = file("  buffer: {of: players, free: 20%, hold: 15m}", active: "buffer")
        var fixture = EngineFixture(try read(policy), ready: ready)
        #expect(fixture.run(.seconds(60), players: 10).line.contains(obstacle))
    }

    @Test func `a target that more servers can't lower is refused`() throws {
        func target(_ metric: String) -> String {
            file("  target: {targets: [{metric: \(metric), value: 20}]}", active: "target")
        }
        let error = #expect(throws: YAMLError.self) { try read(target("players")) }
        #expect(error?.description.contains("divide by instances") == true)
        #expect(throws: Never.self) { try read(target("players / instances")) }
    }

    @Test func `a server that died is missing at once`() throws {
        var fixture = EngineFixture(try thresholds(), ready: 4)
        fixture.run(.seconds(60), players: 200)
        let decision = fixture.engine.decide(
            metrics: metrics(players: 200, ready: 3), at: fixture.now)
        #expect(decision.target == 4 && decision.missing == 1)
        let starting = metrics(players: 200, ready: 3, starting: 1)
        #expect(fixture.engine.decide(metrics: starting, at: fixture.now).missing == 0)
    }

    @Test func `too many changes of direction widen the hold`() throws {
        let buffer = "  buffer: {of: players, free: 0, hold: 30s}"
        let guarded = "guards: {flap: {budget: 3, per: 1h, then: widen}}"
        var free = EngineFixture(try read(file(buffer, active: "buffer")), ready: 4)
        var widened = EngineFixture(
            try read(file(buffer, active: "buffer", more: guarded)), ready: 4)
        for _ in 0..<12 {
            for players in [900.0, 600] {
                free.run(.seconds(45), players: players)
                widened.run(.seconds(45), players: players)
            }
        }
        func changes(_ fixture: EngineFixture) -> Int {
            fixture.decisions.count { $0.target != $0.current }
        }
        #expect(changes(free) == 24)
        #expect(changes(widened) <= 5)
        #expect(widened.decisions.last?.outcome.alerts == [.flapping])
    }

    @Test(arguments: [("hold", 7), ("cap", 4), ("alert", 10)])
    func `a budget is kept as the file says`(reaction: String, target: Int) throws {
        let more = "cost: {pricePerInstanceHour: 1, budgetPerDay: 96, onBudget: \(reaction)}"
        var fixture = EngineFixture(
            try read(file("  buffer: {of: players, free: 0}", active: "buffer", more: more)),
            ready: 4)
        fixture.run(.seconds(60), players: 1000)
        // 7 instances spend 96 in some 14 hours.
        fixture.run(.seconds(16 * 3600), players: 1000)
        let decision = fixture.run(.seconds(60), players: 1500)
        #expect(decision.target == target, "\(decision.line)")
        #expect(decision.outcome.alerts.contains(.overBudget) == (reaction != "cap"))
    }

    @Test func `a spent budget keeps the surplus servers that players fill again`() throws {
        let more = "cost: {pricePerInstanceHour: 1, budgetPerDay: 0.001}"
        var fixture = EngineFixture(
            try read(file("  buffer: {of: players, free: 0}", active: "buffer", more: more)),
            ready: 2)
        fixture.run(.seconds(60), players: 100)
        #expect(fixture.run(.seconds(15), players: 900) { $0.ready = 4 }.target == 4)
    }

    @Test func `a dry run decides and changes nothing`() throws {
        var policy = try shipped("buffer")
        policy.mode = .dryRun
        var engine = PolicyEngine(policy)
        for tick in 1...10 {
            let decision = engine.decide(
                metrics: metrics(players: 900, ready: 4), at: monday + .seconds(15 * tick))
            #expect(decision.target == 7 && decision.current == 4 && !decision.outcome.acts)
        }
        policy.mode = .off
        engine.reload(policy)
        let off = engine.decide(
            metrics: metrics(players: 900, ready: 4), at: monday + .seconds(200))
        #expect(off.target == 4 && off.outcome.limits.map(\.step).contains(.mode))
    }

    @Test func `a clock that is put back does not block scaling`() throws {
        var fixture = EngineFixture(try shipped("buffer"), ready: 4)
        fixture.run(.seconds(600), players: 900)
        fixture.now = monday - .seconds(86_400)
        #expect(fixture.run(.seconds(15), players: 2000).target > 8)
        #expect(fixture.run(.seconds(3600), players: 100).target == 2)
    }
}
