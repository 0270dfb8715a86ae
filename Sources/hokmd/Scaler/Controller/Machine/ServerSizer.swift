internal import Core
internal import Link
internal import Policy

/// Determines the most players that a server should carry, for `playersPerInstance: auto`: what the
/// `CapacityLearner` has measured, but no more than the servers' `capacity`.
struct ServerSizer: Sendable {
    var learner = CapacityLearner()
    /// Nil if the policy has a fixed number.
    private(set) var limit: Double?

    var reason: String? {
        guard let limit else { return nil }
        var cause = "a server's capacity is \(Int(limit)) players"
        if let measured = learner.tightest {
            cause = measured.limit <= limit ? measured.text : "\(cause), and \(measured.text)"
        } else {
            cause += ", and the load has shown no lower limit of CPU or memory"
        }
        return "\(cause); the rest is reserved for a failed server's rooms"
    }

    /// Must be called before each decision.
    mutating func update(
        _ collector: MetricCollector, _ policy: ScalingPolicy, _ roster: Roster,
        _ context: ScalerContext
    ) {
        guard policy.capacity.playersPerInstance == nil else {
            limit = nil
            return
        }
        let inherited =
            Self.launchedShare(beside: roster, context) / Double(NodeReport.Load.usualWeight)
        let servers = Self.models(in: roster, capacity: policy.mode == .act ? inherited : nil)
        let oldest = context.now - policy.guards.missing.staleAfter
        func total(_ metric: Metric) -> Double {
            servers.reduce(0) {
                $0 + (collector.value(metric, of: $1.name, notBefore: oldest) ?? 0)
            }
        }
        let everyone = total(.players)
        learner.observe(pace: everyone > 0 ? total(.requests) / everyone : nil) { resource in
            servers.reduce(into: [:]) { samples, server in
                guard let players = collector.value(.players, of: server.name, notBefore: oldest),
                    let usage = collector.value(resource, of: server.name, notBefore: oldest)
                else { return }
                samples[server.name] = .init(players: players, usage: usage)
            }
        }
        let capacity = servers.compactMap(\.capacity).min() ?? inherited
        limit = max(min(capacity, learner.tightest?.limit ?? capacity), 1)
    }

    /// The share that the next launched server is expected to have. Other servers are a better guess than the
    /// scaler's own container.
    static func launchedShare(beside roster: Roster, _ context: ScalerContext) -> Double {
        guard context.settings.isLaunchedShareGuessed,
            let capacity = models(in: roster, capacity: nil).compactMap(\.capacity).min(),
            capacity > 0
        else { return context.settings.launchedShare }
        return capacity * Double(NodeReport.Load.usualWeight)
    }

    /// The ready servers that are most like the next launched one.
    ///
    /// - Parameter capacity: the capacity of the next launched server; nil if the scaler launches none.
    private static func models(in roster: Roster, capacity: Double?) -> [ClusterState.Server] {
        let launched = roster.instances.compactMap { roster.members[$0.id.name] }
        // `Goal` already counts a server of another capacity as a multiple of a launched one.
        let others = roster.unmanaged.filter { capacity == nil || $0.capacity == capacity }
        let groups: [[ClusterState.Server]] = [launched, others.filter { !$0.isCombined }, others]
        return groups.map { $0.filter { $0.state == .ready } }.first { !$0.isEmpty } ?? []
    }
}
