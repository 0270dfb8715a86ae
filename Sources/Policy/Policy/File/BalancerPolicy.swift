package import YAML

/// The kind of node that a policy scales.
package enum Tier: String, Sendable {
    case server, balancer

    /// What the nodes carry.
    var unit: String { self == .server ? "player" : "connection" }
    /// The section of the file that has `min` and `max`.
    var section: String { self == .server ? "limits" : "balancers" }
}

/// The section `balancers` of a policy file.
package struct BalancerPolicy: Equatable, Sendable {
    package var mark: SourcePosition?
    var limits: InstanceLimits
    /// The share of its connections and of its CPU that a balancer may use after another one has failed.
    package var target = CapacityLearner.usageMax
    /// How long fewer balancers must have been enough before any is removed.
    var hold = Duration.seconds(900)

    /// Without the section, launched balancers are removed as long as another balancer remains.
    static let absent = BalancerPolicy(limits: InstanceLimits(min: 1, max: 1, maxUp: 1, maxDown: 1))
}

extension BalancerPolicy {
    init(_ node: YAMLNode) throws(YAMLError) {
        _ = try node.mapping(allowedKeys: ["min", "max", "maxUp", "maxDown", "target", "hold"])
        _ = try node.required("max")
        self.init(mark: node.mark, limits: try InstanceLimits(node))
        target = try node["target"]?.share(in: 0.1...0.95) ?? target
        hold = try node["hold"]?.span() ?? hold
    }
}

extension ScalingPolicy {
    /// The policy by which the same engine scales the balancers. Its metric `players` stands for their connections.
    ///
    /// It forecasts as the shipped policy does. The target leaves the margin, so it keeps no further buffer.
    package var forBalancers: ScalingPolicy {
        let section = balancers ?? .absent
        let load = Expression.metric(.players, .sum)
        let present = PolicyBody.buffer(
            Buffer(of: load, free: .number(0), text: "connections", hold: section.hold))
        let forecast = Predictive(
            id: "balancers", metric: load, metricText: "connections",
            models: ForecastModel.allCases,
            history: .seconds(28 * 86_400), quantile: 0.9993, quantileIn: 0.995,
            historyMin: .seconds(7_200), errorMax: 0.25, leadOut: .startTime, leadIn: .time(1_200),
            cushion: 0, band: 0, hold: section.hold, settle: section.hold, floor: present,
            fallback: present)
        var policy = self
        policy.tier = .balancer
        policy.active = forecast.id
        policy.policies = [
            NamedPolicy(name: forecast.id, mark: policies[0].mark, body: .predictive(forecast))
        ]
        policy.limits = section.limits
        policy.capacity.playersPerInstance = nil
        policy.cost = nil
        return policy
    }
}
