internal import Scaler

/// Injects the bugs of scalers, between `ScalerNode` and the simulated cluster.
extension InjectedClusterBug {
    package var isOfScalers: Bool {
        switch self {
        case .endedInsteadOfDrained, .emptinessAssumed, .everyScalerActs, .deathUnseen,
            .cordonNotAwaited:
            true
        default: false
        }
    }

    func changed(_ cluster: ClusterState) -> ClusterState {
        var cluster = cluster
        switch self {
        case .cordonNotAwaited: cluster.cordons = nil
        case .emptinessAssumed:
            cluster.cordons = nil
            for index in cluster.servers.indices
            where [.draining, .failed].contains(cluster.servers[index].state) {
                cluster.servers[index].rooms = 0
                cluster.servers[index].isInView = false
                // Otherwise the scaler waits, and the drain is over by then.
                cluster.servers[index].state = .left
            }
        case .everyScalerActs: cluster.scalers = [cluster.own]
        case .deathUnseen:
            for index in cluster.servers.indices where cluster.servers[index].state == .failed {
                cluster.servers[index].state = .ready
                cluster.servers[index].isInView = true
            }
        default: break
        }
        return cluster
    }
}
