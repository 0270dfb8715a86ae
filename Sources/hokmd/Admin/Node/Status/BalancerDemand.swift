import Gossip
import Link
import Monitoring
import Policy

/// How many balancers the present players need.
package struct BalancerDemand: Codable, Sendable {
    /// What one balancer uses of its limits, from 0 to 1.
    package struct Usage {
        package var connections: Double
        package var cpu: Double
    }

    package var ready: Int
    package var needed: Int
    /// Nil unless the scaler adds and removes balancers.
    package var wanted: Int?
    /// `connections` or `cpu`; nil while the balancers suffice.
    package var bottleneck: String?
    /// The mean usage of the tighter of these two limits.
    package var usage: Double

    init?(_ balancers: [Usage]) {
        guard !balancers.isEmpty else { return nil }
        let connections = balancers.reduce(0) { $0 + $1.connections }
        let total = max(connections, balancers.reduce(0) { $0 + $1.cpu })
        ready = balancers.count
        needed = max(1, Int((total / CapacityLearner.usageMax).rounded(.up)))
        usage = (total / Double(ready) * 100).rounded() / 100
        if needed > ready { bottleneck = total == connections ? "connections" : "cpu" }
    }

    init?(_ reading: ClusterReading) {
        self.init(
            reading.statuses.compactMap { member, status -> Usage? in
                guard member.modes.contains(.balancer), member.state != .draining,
                    let limit = status.metrics?.connectionsMax, limit > 0
                else { return nil }
                // Rooms and bots may use the CPU of a node of mode `all`, and a few players cause no load.
                let hasOwnCPU =
                    !member.modes.contains(.server)
                    && status.connections >= OverloadLimit.playersMin
                return Usage(
                    connections: Double(status.connections) / Double(limit),
                    cpu: hasOwnCPU ? Double(status.cpuPermille ?? 0) / 1_000 : 0)
            })
        wanted = reading.scaling.flatMap { $0.balancersWanted > 0 ? $0.balancersWanted : nil }
    }

    /// Nil while the balancers suffice, or the scaler adds them.
    package var text: String? {
        guard wanted == nil else { return nil }
        return bottleneck.map {
            "the balancers are the bottleneck, at \(Int((usage * 100).rounded())) % of their "
                + "\($0 == "cpu" ? "CPU" : $0): run \(needed) instead of \(ready), and one more for a failure"
        }
    }
}
