package import Gossip
package import Link

/// The latest reports of all members that are present and belong to this node's cluster.
package struct ClusterReading {
    package let load: ClusterLoad
    package let statuses: [(member: ClusterMember, status: NodeReport.Status)]
    /// Servers that take players.
    package var readyServers: Int { capacities.count }
    /// The `capacity` of each of them; nil until it has reported.
    private let capacities: [Int?]

    package init(_ snapshot: ClusterSnapshot, _ reports: ReportStore) {
        let members = snapshot.participants
        load = ClusterLoad(of: members, on: reports)
        statuses = members.compactMap { member in
            let isOwn = member.id == snapshot.own.id
            return (isOwn ? reports.own?.status : reports.status(of: member.id)).map {
                (member, $0)
            }
        }
        let ready = members.filter { snapshot.view?.server($0.id)?.state == .serving }
        capacities = ready.map { [load] in load.capacities[$0.id] }
    }

    package var metrics: [ReportedMetrics] { statuses.compactMap(\.status.metrics) }
    /// The metrics of the active scaler.
    package var scaling: ScalerMetrics? { statuses.compactMap(\.status.cluster).first }

    /// The players' connections that all balancers together accept; nil until one has reported.
    package var connectionsMax: Int? {
        let balancers = statuses.filter { $0.member.modes.contains(.balancer) }
        let total = balancers.reduce(0) { $0 + ($1.status.metrics?.connectionsMax ?? 0) }
        return total > 0 ? total : nil
    }

    /// The server with the longest response time, and that time.
    package var slowest: (node: String, seconds: Double)? {
        statuses.compactMap { member, status in
            status.metrics?.commitP99Seconds.map { (node: member.name, seconds: $0) }
        }.max { $0.seconds < $1.seconds }
    }

    /// The seats that the policy plans with, as far as the servers' `capacity` allows them.
    ///
    /// - Parameter perServer: the policy's `playersPerInstance`, if it is known.
    func seats(perServer: Int?) -> Int {
        let planned = scaling?.seatsPerServer ?? perServer
        return capacities.reduce(0) { $0 + ([$1, planned].compactMap { $0 }.min() ?? 0) }
    }

    /// The metrics of all nodes together. Only the CPU of servers counts.
    func sample(seatsPerServer: Int?) -> PeriodMetrics {
        var sample = PeriodMetrics()
        for (member, status) in statuses {
            var node = PeriodMetrics(status)
            if !member.modes.contains(.server) { node[.cpu] = nil }
            node[.cpuMax] = node[.cpu]
            sample.add(node: node)
        }
        for metric in [HistoryMetric.players, .playersMax] { sample[metric] = Double(load.players) }
        for metric in [HistoryMetric.waiting, .waitingMax] { sample[metric] = Double(load.queue) }
        sample[.rooms] = Double(load.rooms)
        sample[.servers] = Double(readyServers)
        sample[.seats] = Double(seats(perServer: seatsPerServer))
        return sample
    }
}

extension PeriodMetrics {
    /// The metrics in a node's status.
    init(_ status: NodeReport.Status?) {
        self.init()
        self[.connections] = Double(status?.connections ?? 0)
        self[.cpu] = status?.cpuPermille.map { Double($0) / 1_000 }
        self[.memoryBytes] = status.map { Double($0.memoryBytes) }
        self[.commitP99] = status?.metrics?.commitP99Seconds
        self[.pauseMax] = status?.metrics?.longestPauseSeconds ?? 0
        self[.networkIn] = status?.metrics?.network.map { Double($0.read) }
        self[.networkOut] = status?.metrics?.network.map { Double($0.written) }
    }
}
