package import Core

/// Collects the servers' reports and summarises them, taking into account how old each value is and
/// which servers do not report.
///
/// Servers report counters as totals since their start. The rate is calculated here, from two reports
/// of one instance of the server. The instance number shows a restart; the first report after one is
/// only what the next one is compared with.
package struct MetricCollector: Sendable {
    private var servers: [String: Server] = [:]
    /// When each active server was first seen as active.
    private var servingSince: [String: Moment] = [:]
    /// The metrics that move between servers with the rooms.
    private var moving: [Metric: MovingTotal] = [
        .players: MovingTotal(), .rooms: MovingTotal(), .connections: MovingTotal(),
    ]

    /// Reports that were held up arrive together. An increase is never divided by less than this, half the
    /// time from one report to the next.
    private static let intervalMin = Duration.milliseconds(500)

    private struct Server: Sendable {
        let instance: UInt64
        var samples = [Sample?](repeating: nil, count: Metric.allCases.count)
        var totals = [Sample?](repeating: nil, count: Metric.allCases.count)
    }

    private struct Sample: Sendable {
        let value: Double
        let at: Moment
    }

    package init() {}

    /// Handles a server's report. Values that are negative or not finite are ignored.
    ///
    /// - Parameter instance: A number that differs after each start of the server.
    package mutating func receive(
        _ values: [Metric: Double], from server: String, instance: UInt64 = 0, at moment: Moment
    ) {
        var known = servers[server] ?? Server(instance: instance)
        if known.instance != instance {
            // The rates stand until the new instance has sent two reports.
            known = Server(instance: instance, samples: known.samples)
        }
        for (metric, value) in values where value.isFinite && value >= 0 {
            let index = Int(metric.rawValue)
            guard metric.kind == .counter else {
                known.samples[index] = Sample(value: value, at: moment)
                moving[metric]?.receive(value, from: server, at: moment)
                continue
            }
            if let before = known.totals[index], moment >= before.at {
                let time = moment - before.at
                guard time >= Self.intervalMin else { continue }
                // A total that falls counts as no increase.
                let increase = max(0, value - before.value)
                known.samples[index] = Sample(value: increase / time.inSeconds, at: moment)
            }
            // The first total, or one after the clock was put back, has none to be compared with.
            known.totals[index] = Sample(value: value, at: moment)
        }
        servers[server] = known
    }

    /// Removes servers that no longer exist, so that their reports are not expected.
    package mutating func keep(_ present: Set<String>) {
        servers = servers.filter { present.contains($0.key) }
        servingSince = servingSince.filter { present.contains($0.key) }
        for metric in Array(moving.keys) { moving[metric]?.keep(present) }
    }

    /// Corrects the sums in which a room that has just moved is counted twice or not at all. Must be
    /// called for each decision, with the arguments that gave `metrics`.
    package mutating func settle(
        _ metrics: inout ClusterMetrics, serving: [String], at moment: Moment
    ) {
        for metric in Array(moving.keys) {
            let reporting = serving.filter { servers[$0]?.samples[Int(metric.rawValue)] != nil }
            metrics[metric].setTotal(moving[metric]?.update(reporting: reporting, at: moment) ?? 0)
        }
    }

    /// Records which servers are active, so that a new one has time for its first report.
    package mutating func updateServing(_ serving: [String], at moment: Moment) {
        let before = servingSince
        servingSince = [:]
        for name in serving { servingSince[name] = min(before[name] ?? moment, moment) }
        // The rooms of a server that has stopped serving are elsewhere, also if it returns.
        for name in before.keys where servingSince[name] == nil {
            for metric in Array(moving.keys) {
                servers[name]?.samples[Int(metric.rawValue)] = nil
                moving[metric]?.remove(name)
            }
        }
    }

    /// The latest value of one server; for a counter, its rate.
    package func value(_ metric: Metric, of server: String, notBefore oldest: Moment) -> Double? {
        servers[server]?.samples[Int(metric.rawValue)].flatMap { $0.at >= oldest ? $0.value : nil }
    }

    /// - Parameter serving: the names of the servers that should report.
    package func metrics(
        serving: [String], starting: Int, startTime: Duration?, at moment: Moment,
        staleAfter: Duration
    ) -> ClusterMetrics {
        var metrics = ClusterMetrics(ready: serving.count, starting: starting, startTime: startTime)
        for metric in Metric.allCases {
            var values: [Double] = []
            var joining = 0
            for name in serving {
                let sample = servers[name]?.samples[Int(metric.rawValue)]
                // If the server's clock is ahead, the value seems too recent but is still correct.
                if let sample, moment - sample.at <= staleAfter {
                    values.append(sample.value)
                } else if sample == nil, let since = servingSince[name],
                    moment - since <= staleAfter
                {
                    joining += 1
                }
            }
            // Only some nodes run the queue, and their value is valid for the whole cluster.
            let isEverywhere = metric != .queueLength
            metrics[metric] = MetricSummary(
                values, expected: isEverywhere ? serving.count : values.count,
                joining: isEverywhere ? joining : 0)
            guard isEverywhere, metric.kind == .amount || metric.kind == .counter else { continue }
            // A silent server counts with its last value, and not with a guess that could buy servers.
            metrics[metric].setTotal(
                serving.reduce(0) { $0 + (servers[$1]?.samples[Int(metric.rawValue)]?.value ?? 0) })
        }
        return metrics
    }
}
