import YAML

extension PolicyDecoder {
    func rollout(_ node: YAMLNode) throws(YAMLError) -> RolloutPolicy {
        _ = try node.mapping(allowedKeys: [
            "version", "strategy", "surge", "steps", "keepOld", "observe", "minRequests", "failure",
        ])
        var rollout = RolloutPolicy()
        if let value = node["version"] {
            let version = try value.string()
            guard RolloutPolicy.isVersion(version) else {
                throw value.expected(RolloutPolicy.versionForm)
            }
            (rollout.version, rollout.versionMark) = (version, value.mark)
        }
        if let value = node["strategy"] { rollout.strategy = try value.choice() }
        if let value = node["surge"] {
            rollout.surge = try value.int(in: 1...PolicyLimits.instancesMax)
        }
        if let value = node["steps"] { rollout.steps = try canarySteps(value) }
        if let value = node["keepOld"] { rollout.keepOld = try value.span() }
        if let value = node["observe"] { rollout.observe = try value.span() }
        if let value = node["minRequests"] {
            rollout.requestsMin = try value.int(in: 0...1_000_000_000)
        }
        if let value = node["failure"] { rollout.tolerance = try tolerance(value) }
        return rollout
    }

    private func canarySteps(_ node: YAMLNode) throws(YAMLError) -> [Double] {
        var steps: [Double] = []
        for value in try node.sequence() {
            let share = try value.share(in: 0.01...1)
            guard share > steps.last ?? 0 else {
                throw YAMLError(at: value.mark, "each step must be larger than the one before")
            }
            steps.append(share)
        }
        if let last = steps.last, last < 1 { steps.append(1) }
        guard (1...RolloutPolicy.stepsMax).contains(steps.count) else {
            throw YAMLError(
                at: node.mark, "a canary has 1 to \(RolloutPolicy.stepsMax) steps, 100% included")
        }
        return steps
    }

    private func tolerance(_ node: YAMLNode) throws(YAMLError) -> RolloutPolicy.Tolerance {
        _ = try node.mapping(allowedKeys: [
            "errors", "responseTime", "factor", "for", "crashes", "then",
        ])
        var tolerance = RolloutPolicy.Tolerance()
        if let value = node["errors"] { tolerance.errors = try value.share() }
        if let value = node["responseTime"] { tolerance.responseTime = try value.span() }
        if let value = node["factor"] { tolerance.factor = try value.double(in: 1...1_000) }
        if let value = node["for"] { tolerance.duration = try value.span(min: .seconds(1)) }
        if let value = node["crashes"] { tolerance.crashes = try value.int(in: 0...1_000) }
        if let value = node["then"] { tolerance.reaction = try value.choice() }
        return tolerance
    }
}
