import Core
import JSON
import Testing
import YAML

@testable import Policy

@Suite struct ReloadTests {
    private func rules(_ crowded: String, more: String = "") -> String {
        """
          thresholds:
            cooldown: {up: 5m, down: 15m}
            rules:
            \(more)
            - {name: crowded, when: players / instances > \(crowded), for: 3m, do: up 1}
        """
    }

    @Test func `a rule that did not change keeps its timer, also in another place`() throws {
        var fixture = EngineFixture(try read(file(rules("100"), active: "thresholds")), ready: 4)
        fixture.run(.seconds(150), players: 1000)
        let more = "- {name: queue, when: queue_length > 20, for: 1m, do: up 2}"
        fixture.engine.reload(try read(file(rules("100", more: more), active: "thresholds")))
        #expect(fixture.run(.seconds(45), players: 1000).target == 5)
    }

    @Test func `a rule that changed begins anew`() throws {
        var fixture = EngineFixture(try read(file(rules("100"), active: "thresholds")), ready: 4)
        fixture.run(.seconds(150), players: 1000)
        fixture.engine.reload(try read(file(rules("101"), active: "thresholds")))
        #expect(fixture.run(.seconds(165), players: 1000).target == 4)
        #expect(fixture.run(.seconds(30), players: 1000).target == 5)
    }

    @Test func `the cooldown goes on after a reload`() throws {
        let policy = try read(file(rules("100"), active: "thresholds"))
        var fixture = EngineFixture(policy, ready: 4)
        #expect(fixture.run(.seconds(195), players: 2000).target == 5)
        fixture.engine.reload(policy)
        #expect(fixture.run(.seconds(270), players: 2000).target == 5)
    }

    @Test func `a forecast keeps what it learned unless its metric changed`() throws {
        var policy = try shipped()
        var engine = PolicyEngine(policy)
        for minute in 0..<3 * 1440 {
            engine.learn(
                metrics: metrics(players: 700, ready: 5), at: monday + .seconds(60 * minute))
        }
        let now = monday + .seconds(3 * 86_400)
        #expect(
            engine.decide(metrics: metrics(players: 700, ready: 5), at: now).input.forecast?
                .unusableReason
                == nil)
        policy.limits.max = 15
        policy.policies = policy.policies.map { named in
            guard case .predictive(var predictive) = named.body else { return named }
            predictive.quantile = 0.9
            return NamedPolicy(name: named.name, mark: named.mark, body: .predictive(predictive))
        }
        engine.reload(policy)
        #expect(
            engine.decide(metrics: metrics(players: 700, ready: 5), at: now).input.forecast?
                .unusableReason
                == nil)
        let text = String(
            decoding: try repositoryFile("packaging/examples/policies.yaml"), as: UTF8.self)
        let changed = Array(
            text.split(separator: "metric: players\n").joined(separator: "metric: connections\n")
                .utf8)
        engine.reload(try ScalingPolicy(changed.span, file: "p", zone: tehran))
        let decision = engine.decide(metrics: metrics(players: 700, ready: 5), at: now)
        #expect(decision.input.forecast?.unusableReason == .shortHistory)
    }

    @Test func `a watching scaler learns the same forecast as the active one`() throws {
        let policy = try shipped()
        var (acting, watching) = (PolicyEngine(policy), PolicyEngine(policy))
        var now = monday
        for minute in 0..<1000 {
            now = monday + .seconds(60 * minute)
            // A crash of the game among them.
            let load = (900...910).contains(minute) ? 100 : 900 + Double(minute * 37 % 50)
            var given = metrics(players: load, ready: 8)
            given.startTime = .seconds(300)
            _ = acting.decide(metrics: given, at: now)
            watching.learn(metrics: given, at: now)
        }
        #expect(watching.state.frozenUntil == nil && watching.state.collapses.count == 1)
        now = now + .seconds(60)
        var given = metrics(players: 900, ready: 8)
        given.startTime = .seconds(300)
        let one = acting.decide(metrics: given, at: now).input.forecast
        #expect(one != nil && one == watching.decide(metrics: given, at: now).input.forecast)
    }

    @Test func `another switch acts at once and waits its own hold`() throws {
        var fixture = EngineFixture(try shipped("buffer"), ready: 8)
        fixture.run(.seconds(1200), players: 900)
        fixture.engine.reload(try shipped("target"))
        #expect(fixture.run(.seconds(15), players: 1200).target == 11)
    }

    @Test func `a new maximum holds with the next decision`() throws {
        var fixture = EngineFixture(try shipped("buffer"), ready: 14)
        fixture.run(.seconds(60), players: 1700)
        var policy = try shipped("buffer")
        policy.limits.max = 10
        fixture.engine.reload(policy)
        #expect(fixture.run(.seconds(15), players: 1700).target == 10)
    }

    @Test func `another scaler's state is resumed, also under another policy`() throws {
        let policy = try read(file(rules("100"), active: "thresholds"))
        var fixture = EngineFixture(policy, ready: 4)
        fixture.run(.seconds(195), players: 2000)
        var other = PolicyEngine(policy)
        other.resume(fixture.engine.state)
        #expect(other.state == fixture.engine.state)
        let more = "- {name: queue, when: queue_length > 20, for: 1m, do: up 2}"
        var changed = PolicyEngine(try read(file(rules("100", more: more), active: "thresholds")))
        changed.resume(fixture.engine.state)
        #expect(changed.state.target == 5 && changed.state.lastOut == fixture.engine.state.lastOut)
        #expect(changed.state.timers.count == 2)
        let text = changed.state.json.description
        #expect(try EngineState(json: JSONValue.parse(Array(text.utf8))) == changed.state)
    }
}
