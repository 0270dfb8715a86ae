import Testing
import YAML

@testable import Policy

@Suite struct PolicyFileTests {
    @Test func `the examples say what their comments say`() throws {
        let policy = try shipped()
        #expect(policy.active == "predictive" && policy.mode == .act)
        #expect(policy.limits == InstanceLimits(min: 2, max: 20, maxUp: 3, maxDown: 2))
        #expect(
            policy.policies.map(\.name) == [
                "thresholds", "target", "buffer", "predictive", "evening",
            ])
        #expect(policy.capacity.startTime == nil && policy.provisioner.type == .process)
        #expect(abs((policy.cost?.blendedPrice ?? 0) - 0.032) < 1e-12)
        #expect(try edited("config/policy.yaml").cost == nil, "no invented price is shipped")
    }

    private func edited(_ path: String, _ edits: [String: String] = [:]) throws -> ScalingPolicy {
        let text = String(decoding: try repositoryFile(path), as: UTF8.self)
        let bytes = Array(edits.reduce(text) { $0.replacing($1.key, with: $1.value) }.utf8)
        return try ScalingPolicy(bytes.span, file: "policy.yaml", zone: tehran)
    }

    @Test func `the short file has the settings of the examples`() throws {
        // A rule's ID begins with the name of its policy.
        let short = try edited(
            "config/policy.yaml", ["emergencies:\n    thresholds:": "thresholds:"])
        let long = try edited("packaging/examples/policies.yaml")
        #expect(short.active == long.active && short.limits == long.limits)
        #expect(short.capacity == long.capacity && short.cost == long.cost)
        #expect(short.guards == long.guards && short.idleRules == [])
        for name in ["predictive", "buffer", "target"] {
            let bodies = [short, long].map { $0.policies.first { $0.name == name }?.body }
            #expect(bodies[0] != nil && bodies[0] == bodies[1], "\(name)")
        }
        let emergencies = [short, long].map {
            $0.policies.flatMap(\.body.rules).filter(\.ignoresCooldown)
        }
        #expect(emergencies[0].elementsEqual(emergencies[1]) { $0.isSame(as: $1) })
    }

    @Test(arguments: ["predictive", "buffer", "target"], ["min: 2, max: 3", "min: 1, max: 1"])
    func `the short file takes each policy with any limits`(name: String, limits: String) throws {
        let edits = ["policy: predictive": "policy: \(name)", "min: 2, max: 20": limits]
        let policy = try edited("config/policy.yaml", edits)
        #expect(policy.active == name && policy.warnings == [] && policy.limits.max < 20)
    }

    @Test(arguments: ["min: 2, max: 3", "min: 19, max: 20"])
    func `a conflict with the limits is an error only in the selected policy`(limits: String) throws
    {
        let path = "packaging/examples/policies.yaml"
        let policy = try edited(path, ["min: 2, max: 20": limits])
        #expect(policy.choosing("evening") == nil && policy.choosing("buffer") != nil)
        #expect(policy.warnings.contains { $0.reason.hasSuffix("policy evening cannot be used") })
        let error = #expect(throws: YAMLError.self) {
            try edited(path, ["min: 2, max: 20": limits, "policy: predictive": "policy: evening"])
        }
        #expect(error?.description.contains("18 is not between") == true)
    }

    @Test(arguments: [
        ("tolerance: 10%", "tolerance: 20%", true), ("instances > 100", "instances > 90", true),
        ("max(cpu) > 90%", "max(cpu) > 80%", false), ("hold: 15m", "hold: 20m", false),
        ("max: 20", "max: 30", false), ("# Keeps", "# It keeps", false),
    ])
    func `an edit is idle if the selected policy does not use it`(
        old: String, new: String, isIdle: Bool
    ) throws {
        let path = "packaging/examples/policies.yaml"
        #expect(try edited(path, [old: new]).isIdleEdit(of: edited(path)) == isIdle)
    }

    @Test func `the shipped thresholds ratchet, and lint says where`() throws {
        let text = String(
            decoding: try repositoryFile("packaging/examples/policies.yaml"), as: UTF8.self)
        let bytes = Array(text.replacing("policy: predictive", with: "policy: thresholds").utf8)
        let policy = try ScalingPolicy(bytes.span, file: "policy.yaml", zone: tehran)
        #expect(policy.idleRules == [])
        let reasons = policy.warnings.map(\.description)
        #expect(reasons.count == 2)
        #expect(reasons.contains { $0.contains("crowded and idle-players: after a peak") })
        #expect(reasons.contains { $0.contains("creations: more instances do not lower") })
        #expect(reasons.allSatisfy { $0.hasPrefix("policy.yaml:") })
    }

    @Test func `the examples have idle rules and no warning`() throws {
        let policy = try shipped(players: nil)
        #expect(policy.warnings == [] && policy.capacity.playersPerInstance == nil)
        #expect(
            policy.idleRules.map(\.name) == [
                "crowded", "creations", "queue", "idle-cpu", "idle-players",
            ])
    }

    @Test func `a rule that a chain can reach is not idle`() throws {
        let rules = "{thresholds: {rules: [{name: r, when: players > 5, do: up 1}]}}"
        let policies = """
              a: \(rules)
              b: \(rules)
              c: {chain: [{id: x, use: \(rules)}, {id: y, use: a}]}
            """
        #expect(try read(file(policies, active: "c")).idleRules.map(\.id) == ["b/r"])
    }

    @Test(arguments: ["automatic", "0", "[1]"])
    func `the players of an instance are auto or a number`(value: String) {
        let text = file(Self.buffer, active: "buffer").replacing("150", with: value)
        #expect(problem(text)?.contains("auto or a number from 1 to 1000000") == true)
    }

    private static let buffer = "  buffer: {of: players, free: max(20%, 60)}"

    @Test func `a call within braces keeps its commas`() throws {
        let policy = try read(file(Self.buffer, active: "buffer"))
        guard case .buffer(let buffer) = policy.policies[0].body else {
            Issue.record("not a buffer")
            return
        }
        #expect(buffer.free == .largest([.share(0.2), .number(60)]))
    }

    @Test(arguments: [
        ("", "p:1:1: the file is empty"), ("[]", "p:1:1: a list where keys with values"),
        ("apiVersion: hokmd/v2", "p:1:1: key 'kind' is missing"),
        ("foo: 1", "p:1:1: unknown key 'foo'"), ("polcy: 1", "did you mean policy?"),
    ])
    func `a file that is no policy is refused`(text: String, reason: String) throws {
        let found = try #require(problem(text))
        // Without the version a file is refused for that first.
        #expect(
            found.contains(reason) || found.contains("'apiVersion' is missing")
                || found.contains("hokmd/v1 is expected"), "\(found)")
    }

    @Test(arguments: [
        (
            "  buffer: {of: players, free: 20%, fre: 1}",
            "p:8:36: unknown key 'fre'; did you mean free?"
        ),
        ("  buffer: {of: players}", "p:8:11: key 'free' is missing"),
        (
            "  buffer: {of: playrs, free: 1}",
            "p:8:16: unknown metric 'playrs'; did you mean players?"
        ),
        ("  buffer: {of: avg(cpu), free: 1}", "p:8:16: a share where a number of players"),
        ("  buffer: {of: players, free: 5m}", "p:8:31: a time where"),
        ("  buffer: {of: players, free: 1, hold: 5}", "p:8:40: '5' where a time"),
        ("  buffer: {of: players, free: 1, hold: 900d}", "is not between 0 and 400d"),
        ("  other: {fixed: 2}", "p:3:9: no policy 'buffer'"),
        ("  buffer: {of: \"players +\", free: 1}", "p:8:26: the end where"),
    ])
    func `an error names its line and column`(policies: String, reason: String) throws {
        let found = try #require(problem(file(policies, active: "buffer")))
        #expect(found.contains(reason), "\(found)")
    }

    @Test(arguments: [
        ("{min: 5, max: 2}", "min 5 is above max 2"), ("{max: 0}", "0 is not between 1 and 10000"),
        ("{min: 2, max: 20, maxup: 3}", "did you mean maxUp?"), ("{max: 1e9}", "a whole number"),
    ])
    func `impossible limits are refused`(limits: String, reason: String) throws {
        let found = try #require(problem(file(Self.buffer, active: "buffer", limits: limits)))
        #expect(found.hasPrefix("p:4:") && found.contains(reason), "\(found)")
    }

    @Test(arguments: [
        (
            "guards: {collapse: {drop: 250%, within: 1m, freezeScaleIn: 1m}}",
            "250% is not between 1%"
        ),
        ("guards: {missingMetrics: {then: zero}}", "holdIn"),
        ("guards: {failedAction: {backoff: 15m..1m}}", "two times with .. between"),
        ("guards: {badRelease: {then: ignore}}", "rollback, the only reaction to a bad release"),
        ("guards: {badRelease: {watch: 0s}}", "1"),
        ("guards: {badRelease: {errors: 0%}}", "0% is not between 1%"),
        ("guards: {flap: {budget: 0, per: 1h}}", "0 is not between 1 and 1000"),
        ("guards: {flap: {budget: 6, per: 1h, then: panic}}", "known here: widen, freeze"),
        ("cost: {spotPrice: 1}", "'pricePerInstanceHour' is missing"),
        ("cost: {pricePerInstanceHour: -1}", "is not between 0.0"),
        ("mode: dryrun", "did you mean dry-run?"), ("provisioner: {type: magic}", "unknown word"),
    ])
    func `bad guards, costs and modes are refused`(more: String, reason: String) throws {
        let found = try #require(problem(file(Self.buffer, active: "buffer", more: more)))
        #expect(found.hasPrefix("p:6:") && found.contains(reason), "\(found)")
    }

    @Test(arguments: [
        ("[{name: a, when: players > 1, do: up 0}]", "from 1 to 10000"),
        ("[{name: a, when: players > 1, do: left 1}]", "'up' or 'down'"),
        (
            "[{name: a, when: players > 1, do: down 1, ignoreCooldown: true}]",
            "only a rule that goes up"
        ),
        (
            "[{name: a, when: players > 1, do: up 1}, {name: a, when: players > 2, do: up 1}]",
            "a second rule"
        ),
        ("[{name: 'a b', when: players > 1, do: up 1}]", "a name of letters"),
        ("[]", "expected 1 to 100 rules"),
        (
            "[{name: up, when: players / instances > 50, do: up 1}, {name: down, when: players / instances < 60, do: down 1}]",
            "guaranteed flapping"
        ),
    ])
    func `bad rules are refused`(rules: String, reason: String) throws {
        let text = file("  thresholds: {rules: \(rules)}", active: "thresholds")
        let found = try #require(problem(text))
        #expect(found.hasPrefix("p:8:") && found.contains(reason), "\(found)")
    }

    @Test(arguments: [
        (
            "[{id: a, use: {fixed: 3}, schedule: {cron: '0 25 * * *', duration: 1h}}, {id: b, use: {fixed: 2}}]",
            "'25' is no hour of cron"
        ),
        (
            "[{id: a, use: {fixed: 3}, schedule: {cron: '0 1 * * *', duration: 1h}}]",
            "nothing decides"
        ),
        ("[{id: a, use: c}]", "leads back to itself"),
        ("[{id: a, use: nobody}]", "no policy 'nobody'"),
        ("[{id: a, use: {fixed: 21}}]", "21 is not between 2 and 20"),
        (
            "[{id: a, use: {fixed: 3}, schedule: {between: [2027-01-02T00:00Z, 2027-01-01T00:00Z]}}, {id: b, use: {fixed: 2}}]",
            "ends before"
        ),
        (
            "[{id: a, use: {fixed: 3}, schedule: {between: [2027-02-30T00:00Z, 2027-03-01T00:00Z]}}, {id: b, use: {fixed: 2}}]",
            "whole minute"
        ),
        (
            "[{id: a, use: {fixed: 3}, schedule: {cron: '0 1 * * *', duration: 1h, timezone: Mars/Base}}, {id: b, use: {fixed: 2}}]",
            "no time zone 'Mars/Base'"
        ),
        (
            "[{id: a, use: {fixed: 3}, schedule: {cron: '0 1 * * *', duration: 1h, timezone: ../../etc/passwd}}, {id: b, use: {fixed: 2}}]",
            "no time zone"
        ),
    ])
    func `bad chains are refused`(links: String, reason: String) throws {
        let found = try #require(problem(file("  c: {chain: \(links)}", active: "c")))
        #expect(found.contains(reason), "\(found)")
    }

    @Test(arguments: [
        (
            "  thresholds: {rules: [{name: a, when: max(cpu) > 50%, do: down 1}]}", "thresholds",
            "the wrong way round?"
        ),
        (
            "  thresholds: {rules: [{name: a, when: max(cpu) > 50%, do: up 5}]}", "thresholds",
            "the limit is 3"
        ),
        (
            "  thresholds: {rules: [{name: a, when: players > 500, do: up 1}]}", "thresholds",
            "ratchets to the maximum"
        ),
        (
            "  thresholds: {rules: [{name: a, when: avg(cpu) > 60%, do: up 2}, {name: b, when: avg(cpu) < 40%, do: down 1}]}",
            "thresholds", "flapping"
        ),
        (
            "  target: {targets: [{metric: players / instances, value: 200}]}", "target",
            "above the 150"
        ),
        ("  c: {chain: [{id: a, use: {fixed: 3}}, {id: b, use: {fixed: 2}}]}", "c", "never is"),
        (
            "  predictive: {forecast: {metric: players}, lead: {out: 10s, in: 15m}, fallback: {fixed: 2}}",
            "predictive", "come too late"
        ),
        (
            "  predictive: {forecast: {metric: players}, lead: {out: start+60s, in: 15m}, floor: {buffer: {of: players, free: 20%}}}",
            "predictive", "hardly ever decides"
        ),
    ])
    func `settings that are probably unintended cause warnings`(
        policies: String, active: String, reason: String
    ) throws {
        let warnings = try read(file(policies, active: active)).warnings
        #expect(warnings.contains { $0.reason.contains(reason) }, "\(warnings)")
        #expect(warnings.allSatisfy { $0.mark.line >= 3 })
    }

    @Test func `without time zones only the active policy needs those that it names`() throws {
        let policies = """
              evening: {chain: [{id: a, use: {fixed: 3}, schedule: {cron: '0 1 * * *', duration: 1h, timezone: Asia/Tehran}}, {id: b, use: plain}]}
              plain: {chain: [{id: a, use: {fixed: 3}, schedule: {cron: '0 1 * * *', duration: 1h, timezone: UTC}}, {id: b, use: {fixed: 2}}]}
              indirect: {chain: [{id: a, use: evening}]}
            """
        func read(_ active: String) throws(YAMLError) -> ScalingPolicy {
            let bytes = Array(file(policies, active: active).utf8)
            return try ScalingPolicy(bytes.span, file: "p", hasZones: false) { _ in nil }
        }
        let plain = try read("plain")
        #expect(plain.warnings.map(\.reason).contains { $0.contains("policy evening cannot") })
        for name in ["evening", "indirect"] {
            let error = #expect(throws: YAMLError.self) { _ = try read(name) }
            #expect(error?.description.hasSuffix("install the package tzdata") == true)
            #expect(throws: YAMLError.self) { try plain.requireUsable(name) }
        }
    }

    @Test func `a file beyond the limit is refused by its size`() {
        let bytes = [UInt8](repeating: UInt8(ascii: " "), count: 100 << 20)
        #expect(throws: YAMLError.self) {
            _ = try ScalingPolicy(bytes.span, file: "p", zone: tehran)
        }
    }
}
