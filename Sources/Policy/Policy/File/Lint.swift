package import YAML

/// Finds settings of a policy that are valid but probably do not have the intended effect.
struct Lint {
    private let policy: ScalingPolicy
    private let root: YAMLNode
    private(set) var warnings: [PolicyWarning] = []

    init(policy: ScalingPolicy, root: YAMLNode) {
        self.policy = policy
        self.root = root
        for named in policy.policies {
            check(named.body, at: named.mark, node: root["policies"]?[named.name])
        }
        // A rule that can't act does no harm. Its warnings appear once the file selects its policy.
        let idle = Set(policy.idleRules.map(\.mark))
        warnings.removeAll { !$0.isFatal && idle.contains($0.mark) }
        checkBudget()
        for conflict in policy.conflicts {
            warn(
                at: conflict.mark, "\(conflict.reason), or policy \(conflict.policy) cannot be used"
            )
        }
        checkStartTime()
    }

    private mutating func warn(at mark: SourcePosition, _ reason: String, isFatal: Bool = false) {
        warnings.append(PolicyWarning(mark: mark, reason: reason, isFatal: isFatal))
    }

    private mutating func checkStartTime() {
        let limit = policy.guards.failed.readyWithin
        guard let start = policy.capacity.startTime, start >= limit else { return }
        warn(
            at: root["capacity"]?["startTime"]?.mark ?? root.mark,
            "servers start in \(start.text), but are stopped if they are not ready "
                + "after \(limit.text): raise guards.failedAction.readyWithin")
    }

    private mutating func check(_ body: PolicyBody, at mark: SourcePosition, node: YAMLNode?) {
        switch body {
        case .thresholds(let thresholds): check(thresholds)
        case .target(let target): check(target, at: node?["targets"]?.mark ?? mark)
        case .predictive(let predictive): check(predictive, at: mark, node: node)
        case .chain(let links): check(links, at: mark)
        case .buffer, .fixed, .named: break
        }
    }

    private var startTime: Duration {
        policy.capacity.startTime ?? Capacity.unlearnedStartTime
    }

    private mutating func check(_ thresholds: Thresholds) {
        for rule in thresholds.rules {
            check(rule)
            if rule.change > 0, rule.condition.isUpward, !rule.condition.left.fallsWithMoreServers {
                warn(
                    at: rule.mark,
                    "\(rule.name): more instances do not lower "
                        + "\(quoted(rule.condition.text)), so it ratchets to the maximum while "
                        + "it holds; divide by instances")
            }
        }
        for up in thresholds.rules where up.change > 0 && up.condition.isUpward {
            for down in thresholds.rules
            where down.change < 0 && !down.condition.isUpward
                && down.condition.left == up.condition.left
            {
                check(up, down)
            }
        }
    }

    private mutating func check(_ rule: Rule) {
        guard (rule.change > 0) == rule.condition.isUpward else {
            return warn(
                at: rule.mark,
                "\(rule.name): goes \(rule.change > 0 ? "up" : "down") where "
                    + "\(quoted(rule.condition.text)): the wrong way round?")
        }
        let limit = rule.change > 0 ? policy.limits.maxUp : policy.limits.maxDown
        guard abs(rule.change) > limit else { return }
        warn(
            at: rule.mark,
            "\(rule.name): \(abs(rule.change)) at once, but the limit is \(limit)")
    }

    /// Compares two rules for the same metric, one for scale-out and one for scale-in.
    private mutating func check(_ up: Rule, _ down: Rule) {
        guard let high = up.condition.right.constant, let low = down.condition.right.constant,
            high > 0
        else { return }
        let names = "\(up.name) and \(down.name)"
        if low >= high {
            return warn(
                at: down.mark,
                "\(names): down below \(number(low)) is not under up above "
                    + "\(number(high)): guaranteed flapping", isFatal: true)
        }
        guard up.condition.left.isShared else { return }
        let few = Double(max(1, policy.limits.min))
        let after = high * few / (few + Double(up.change))
        if low > after {
            return warn(
                at: down.mark,
                "\(names): going up from \(Int(few)) instances leaves "
                    + "\(number(after)), which is below \(number(low)): flapping")
        }
        guard low < high / 2 else { return }
        warn(
            at: down.mark,
            "\(names): after a peak no instance goes before the load falls to "
                + "\(percent(low / high)) of it: this ratchets towards the maximum")
    }

    private mutating func check(_ target: TargetTracking, at mark: SourcePosition) {
        guard let players = policy.capacity.playersPerInstance else { return }
        let perInstance = Expression.arithmetic(.over, .metric(.players, .sum), .instances)
        for one in target.targets where one.metric == perInstance && one.value > players {
            warn(
                at: mark,
                "a target of \(number(one.value)) players is above the "
                    + "\(number(players)) that an instance holds")
        }
    }

    private mutating func check(_ predictive: Predictive, at mark: SourcePosition, node: YAMLNode?)
    {
        let context = EvaluationContext(
            metrics: ClusterMetrics(ready: 1), startTimeSeconds: startTime.inSeconds, quorum: 1)
        if let lead = predictive.leadOut.reading(in: context).value,
            lead < startTime.inSeconds
        {
            warn(
                at: node?["lead"]?.mark ?? mark,
                "lead out \(number(lead))s is shorter than the start time "
                    + "\(startTime.text): new instances come too late")
        }
        var floor = predictive.floor
        if case .named(let name) = floor {
            floor = policy.policies.first { $0.name == name }?.body ?? floor
        }
        if case .buffer(let buffer) = floor {
            var context = context
            context.whole = 1000
            let free = buffer.free.reading(in: context).value ?? 0
            if free > 1000 * (predictive.cushion + 0.05) {
                warn(
                    at: node?["floor"]?.mark ?? mark,
                    "the floor alone keeps \(percent(free / 1000)) free, so the "
                        + "forecast hardly ever decides")
            }
        }
    }

    private mutating func check(_ links: [ChainLink], at mark: SourcePosition) {
        guard let first = links.firstIndex(where: { $0.schedule == nil }), first + 1 < links.count
        else { return }
        warn(
            at: mark,
            "link \(links[first].id) is always in force, so \(links[first + 1].id) "
                + "never is")
    }

    private mutating func checkBudget() {
        guard let cost = policy.cost, let budget = cost.budgetPerDay else { return }
        let least = Double(policy.limits.min) * cost.blendedPrice * 24
        guard least > budget else { return }
        warn(
            at: root["cost"]?["budgetPerDay"]?.mark ?? root.mark,
            "the minimum number of instances alone costs \(number(least)) a day")
    }
}

extension Expression {
    /// Whether twice the servers give a lower value, under a small load or a large one.
    var fallsWithMoreServers: Bool {
        func value(load: Double, servers: Int) -> Double {
            var metrics = ClusterMetrics(ready: servers)
            for metric in Metric.allCases {
                // With more servers, the totals of these two metrics fall too. The totals of all other metrics stay
                // the same.
                let isTrouble = metric == .errors || metric == .queueLength
                let share = load / Double(isTrouble ? servers * servers : servers)
                metrics[metric] = .even(share, servers: servers)
            }
            let context = EvaluationContext(metrics: metrics, startTimeSeconds: 1, quorum: 1)
            return reading(in: context).value ?? 0
        }
        return [1, 100_000].contains { value(load: $0, servers: 4) < value(load: $0, servers: 2) }
    }

    /// Whether the value is shared among the instances, so that it falls when instances are added.
    var isShared: Bool {
        contains {
            guard case .metric(let metric, let aggregate) = $0 else { return $0 == .instances }
            return aggregate == .average && metric != .responseTime
        }
    }
}

/// Formats a number with at most two decimals.
func number(_ value: Double) -> String {
    guard value.isFinite, abs(value) < 1e15 else { return "\(value)" }
    let rounded = (value * 100).rounded() / 100
    return rounded == rounded.rounded() ? "\(Int(rounded))" : "\(rounded)"
}

/// A setting that is valid but probably not intended.
package struct PolicyWarning: Hashable, Sendable, CustomStringConvertible {
    package let mark: SourcePosition
    package let reason: String
    /// Whether the problem is so serious that the file is refused.
    let isFatal: Bool

    package var description: String { "\(mark): warning: \(reason)" }
}
