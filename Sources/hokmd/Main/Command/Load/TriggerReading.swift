import NodeAdmin
import Policy

/// The scaler's latest measurements, taken from its newest decision.
struct TriggerReading {
    private let metrics: [Metric: Double]
    let servers: Int

    init(_ report: ScalingReport) {
        let shown = report.decisions.first?.figures
        let ready = report.instances.count { $0.state == "ready" }
        servers = max(1, shown?["instances"].map { Int($0) } ?? ready)
        var metrics: [Metric: Double] = [:]
        for metric in Metric.allCases { metrics[metric] = shown?[metric.name] }
        self.metrics = metrics
    }

    /// Players who wait for a seat.
    var waiting: Int { Int(metrics[.queueLength] ?? 0) }

    /// Whether these values fulfil the condition. The report contains the highest value of all
    /// servers for shares and times, and the sum for other metrics. So averages of shares and times
    /// are overestimated.
    func holds(_ step: TriggerPlan.Step) -> Bool {
        var all = ClusterMetrics(ready: servers)
        for (metric, value) in metrics {
            let isLevel = metric.kind == .share || metric.kind == .time
            all[metric] = .even(isLevel ? value : value / Double(servers), servers: servers)
        }
        return step.condition.holds(for: all, capacity: step.capacity) == true
    }

    /// The values of these metrics: `cpu 12.3 %, players 40`.
    func text(_ wanted: Set<Metric>) -> String {
        let known = wanted.sorted { $0.rawValue < $1.rawValue }.map { metric in
            guard let value = metrics[metric] else { return "\(metric.name) unknown" }
            let isShare = metric.kind == .share
            let tenths = ((isShare ? value * 100 : value) * 100).rounded() / 100
            return "\(metric.name) \(tenths)\(isShare ? " %" : "")"
        }
        return known.joined(separator: ", ")
    }
}
