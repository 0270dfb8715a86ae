import Core
import JSON
import TestSupport
import Testing

@testable import Policy

/// Properties that hold for every policy and every load.
@Suite struct PropertyTests {
    private static let conditions = [
        "max(cpu) > 80%", "avg(cpu) > 60%", "players / instances > 100", "queue_length > 20",
        "players > 900", "p95(memory) > 70%",
    ]
    private static let idle = [
        "avg(cpu) < 20%", "players / instances < 30", "max(cpu) < 10%", "players < 200",
    ]

    private func policy(
        collapse: Bool, using generator: inout SplitMix64
    ) throws -> ScalingPolicy {
        func pick<T>(_ list: [T]) -> T { list[Int.random(in: 0..<list.count, using: &generator)] }
        var rules: [String] = []
        for index in 0..<Int.random(in: 1...4, using: &generator) {
            let urgent = pick([true, false])
            rules.append(
                "{name: u\(index), when: \(pick(Self.conditions)), for: \(pick(["0", "30s", "3m"])), "
                    + "do: up \(pick([1, 2, 3])), ignoreCooldown: \(urgent)}")
        }
        for index in 0..<Int.random(in: 1...3, using: &generator) {
            rules.append(
                "{name: d\(index), when: \(pick(Self.idle)), for: \(pick(["0", "1m", "5m"])), "
                    + "do: down \(pick([1, 2]))}")
        }
        let free = pick(["20%", "max(10%, 50)", "0", "300"])
        let low = Int.random(in: 1...4, using: &generator)
        let high = low + Int.random(in: 0...20, using: &generator)
        let limits =
            "{min: \(low), max: \(high), maxUp: \(pick([1, 2, 3])), maxDown: \(pick([1, 2]))}"
        let policies = """
              thresholds:
                cooldown: {up: \(pick(["0", "2m"])), down: \(pick(["1m", "5m"]))}
                rules: [\(rules.joined(separator: ", "))]
              target:
                targets: [{metric: players / instances, value: \(pick([60, 112]))}, {metric: avg(cpu), value: 60%}]
                stabilise: {up: \(pick(["0", "30s"])), down: \(pick(["0", "2m"]))}
              buffer: {of: players, free: '\(free)', hold: \(pick(["0", "2m"]))}
              predictive:
                forecast: {metric: players, speaksAfter: \(pick(["0", "10m"]))}
                lead: {out: start+60s, in: 5m}
                hold: \(pick(["0", "2m"]))
                fallback: buffer
              night: {chain: [{id: n, schedule: {cron: '*/10 * * * *', duration: 3m}, use: target}, {id: d, use: buffer}]}
            """
        var more =
            "guards: {\(collapse ? "collapse: {drop: 25%, within: 10m, freezeScaleIn: 5m}, " : "")"
        more += "flap: {budget: 3, per: 30m, then: \(pick(["widen", "freeze"]))}}"
        if pick([true, false]) {
            more += "\ncost: {pricePerInstanceHour: 1, budgetPerDay: \(pick([1, 50, 500])), "
            more += "onBudget: \(pick(["hold", "cap", "alert"]))}"
        }
        let active = pick(["thresholds", "target", "buffer", "predictive", "night"])
        return try read(file(policies, active: active, limits: limits, more: more))
    }

    private func random(using generator: inout SplitMix64, ready: Int) -> ClusterMetrics {
        var given = metrics(
            players: .random(in: 0...3000, using: &generator), ready: ready,
            starting: .random(in: 0...2, using: &generator),
            cpu: .random(in: 0...1, using: &generator),
            memory: .random(in: 0...1, using: &generator),
            queue: .random(in: 0...60, using: &generator))
        if Int.random(in: 0..<8, using: &generator) == 0 { given[.players] = .missing }
        if Int.random(in: 0..<8, using: &generator) == 0 { given[.cpu].expected *= 3 }
        if Int.random(in: 0..<4, using: &generator) == 0 {
            given.external = ExternalServers(
                count: 3, withinLimits: .random(in: 0...3, using: &generator),
                capacity: .random(in: 0...4, using: &generator))
        }
        return given
    }

    @Test func `every decision keeps the limits, can be made again, and explains itself`() throws {
        var generator = SplitMix64(seed: seed)
        for _ in 0..<Rounds.share(of: 25) {
            let policy = try policy(collapse: true, using: &generator)
            var engine = PolicyEngine(policy)
            var (now, ready) = (monday, policy.limits.min)
            for _ in 0..<80 {
                now = now + .milliseconds(.random(in: 1...60_000, using: &generator))
                let decision = engine.decide(
                    metrics: random(using: &generator, ready: ready), at: now)
                let hint: Comment = "SEED=\(seed) \(decision.line)"
                check(decision, policy, hint)
                let replayed = try #require(decision.replayed(by: policy))
                #expect(replayed.decision == decision && replayed.state == engine.state, hint)
                let text = decision.json.description
                let read = try Decision(json: JSONValue.parse(Array(text.utf8)), policy: policy)
                #expect(read == decision, hint)
                #expect(!decision.line.contains("\n"), hint)
                ready = decision.target
            }
        }
    }

    private func check(_ decision: Decision, _ policy: ScalingPolicy, _ hint: Comment) {
        let limits = policy.limits
        let range = limits.launched(beside: decision.input.metrics.external)
        #expect(range.contains(decision.target), hint)
        let step = decision.target - decision.current
        #expect(step <= limits.maxUp || decision.target == range.lowerBound, hint)
        #expect(step >= -limits.maxDown || decision.target == range.upperBound, hint)
        let isMissing = decision.input.metrics[.players].fresh == 0
        if isMissing, policy.active != "thresholds", policy.active != "night" {
            let isBudget = decision.outcome.limits.contains { $0.step == .budget }
            #expect(step >= 0 || isBudget || decision.current > range.upperBound, hint)
        }
        // The explanation: the largest proposal, cut by each limit in turn, is the result.
        let outcome = decision.outcome
        let damping: Set<Limitation.Step> = [.hold, .cooldown]
        #expect(outcome.proposals.map(\.desired).max() == max(outcome.wanted, outcome.urgent), hint)
        var value = outcome.wanted
        for limitation in outcome.limits where damping.contains(limitation.step) {
            #expect(limitation.from == value, hint)
            value = limitation.to
        }
        value = max(value, outcome.urgent)
        for limitation in outcome.limits where !damping.contains(limitation.step) {
            #expect(limitation.from == value, hint)
            value = limitation.to
        }
        #expect(value == decision.target, hint)
    }

    @Test func `more load never means fewer instances`() throws {
        var generator = SplitMix64(seed: seed)
        for _ in 0..<Rounds.share(of: 50) {
            // The collapse guard keeps instances when the load drops, so it is switched off here.
            let policy = try policy(collapse: false, using: &generator)
            var engine = PolicyEngine(policy)
            var (now, ready) = (monday, policy.limits.min)
            for _ in 0..<25 {
                now = now + .seconds(Int.random(in: 1...60, using: &generator))
                let less = random(using: &generator, ready: ready)
                var more = less
                for metric in [Metric.players, .cpu, .memory, .queueLength] {
                    let factor = Double.random(in: 1...2, using: &generator)
                    more[metric].sum *= factor
                    more[metric].smallest *= factor
                    more[metric].largest *= factor
                    more[metric].p95 *= factor
                }
                var other = engine
                let one = engine.decide(metrics: less, at: now)
                let two = other.decide(metrics: more, at: now)
                // A lower value can show that an emergency rule has helped, and may go on.
                let isFutile = two.outcome.alerts.contains(.emergencyPersists)
                #expect(
                    two.target >= one.target || isFutile, "SEED=\(seed)\n\(one.line)\n\(two.line)")
                ready = one.target
            }
        }
    }

    /// Uses the shipped cooldowns. Scale-out never waits, so this bounds the changes of direction:
    /// in each cooldown at most one scale-out is followed by a scale-in.
    @Test(arguments: [("thresholds", 15), ("target", 5), ("buffer", 15), ("predictive", 15)])
    func `whatever the load does, no instance goes within a cooldown of one that came`(
        active: String, minutes: Int64
    ) throws {
        var generator = SplitMix64(seed: seed)
        var fixture = EngineFixture(try shipped(active), ready: 4)
        var (players, ins) = (700.0, 0)
        var lastOut: Moment?
        for _ in 0..<12 * 240 {
            // Wanders, and now and then jumps.
            let isJump = Int.random(in: 0..<200, using: &generator) == 0
            let change = Double.random(in: -20...20, using: &generator)
            players = isJump ? .random(in: 0...2800, using: &generator) : max(players + change, 0)
            let decision = fixture.run(.seconds(15), players: players)
            if decision.target > decision.current { lastOut = decision.time }
            guard decision.target < decision.current else { continue }
            ins += 1
            let since = lastOut.map { decision.time - $0 } ?? .seconds(86_400)
            #expect(since >= .seconds(60 * minutes), "SEED=\(seed) \(decision.line)")
        }
        #expect(ins > 0 || active == "thresholds", "SEED=\(seed)")
    }

    @Test func `the same metrics make the same decisions`() throws {
        var generator = SplitMix64(seed: seed)
        for _ in 0..<8 {
            let policy = try policy(collapse: true, using: &generator)
            var (one, other) = (PolicyEngine(policy), PolicyEngine(policy))
            for tick in 1...100 {
                let given = random(using: &generator, ready: 3)
                let now = monday + .seconds(15 * tick)
                let decision = one.decide(metrics: given, at: now)
                #expect(decision == other.decide(metrics: given, at: now), "SEED=\(seed)")
            }
        }
    }

    @Test func `no mutation of the shipped file traps`() throws {
        var generator = SplitMix64(seed: seed)
        let original = try repositoryFile("packaging/examples/policies.yaml")
        var taken = 0
        for _ in 0..<300 {
            var bytes = original
            for _ in 0..<Int.random(in: 1...3, using: &generator) {
                let place = Int.random(in: 0..<bytes.count, using: &generator)
                switch Int.random(in: 0..<3, using: &generator) {
                case 0: bytes[place] = .random(in: 32...126, using: &generator)
                case 1: bytes.removeSubrange(place..<min(bytes.count, place + 4))
                default: bytes.insert(contentsOf: "9%(".utf8, at: place)
                }
            }
            guard let policy = try? ScalingPolicy(bytes.span, file: "p", zone: tehran) else {
                continue
            }
            taken += 1
            var fixture = EngineFixture(policy, ready: policy.limits.min)
            fixture.run(.seconds(60), players: 700)
            #expect(
                fixture.targets.allSatisfy { (policy.limits.min...policy.limits.max).contains($0) },
                "SEED=\(seed)")
        }
        #expect(taken > 5, "SEED=\(seed): only \(taken) were taken")
    }
}
