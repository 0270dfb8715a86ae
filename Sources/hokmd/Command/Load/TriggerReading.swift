import JSON
import Policy

/// The scaler's latest measurements, taken from its newest decision.
struct TriggerReading {
    private let figures: [Metric: Double]
    let servers: Int

    init(_ report: JSONValue) {
        let shown = report["decisions"]?[0]?["figures"]
        let ready = report["instances"]?.array?.count { $0["state"]?.string == "ready" }
        servers = max(1, shown?["instances"]?.double.map { Int($0) } ?? ready ?? 1)
        var figures: [Metric: Double] = [:]
        for figure in Metric.allCases { figures[figure] = shown?[figure.name]?.double }
        self.figures = figures
    }

    /// Players who wait for a seat.
    var waiting: Int { Int(figures[.queueLength] ?? 0) }

    /// Whether these values fulfil the condition. The report contains the highest value of all
    /// servers for shares and times, and the sum for other metrics. So averages of shares and times
    /// are overestimated.
    func holds(_ condition: Condition) -> Bool {
        var all = ClusterMetrics(ready: servers)
        for (figure, value) in figures {
            let isLevel = figure.kind == .share || figure.kind == .time
            all[figure] = .even(isLevel ? value : value / Double(servers), servers: servers)
        }
        return condition.holds(for: all, startTime: .seconds(45)) == true
    }

    /// The values of these metrics: `cpu 12.3 %, players 40`.
    func text(_ wanted: Set<Metric>) -> String {
        let known = wanted.sorted { $0.rawValue < $1.rawValue }.map { figure in
            guard let value = figures[figure] else { return "\(figure.name) unknown" }
            let isShare = figure.kind == .share
            let tenths = ((isShare ? value * 100 : value) * 100).rounded() / 100
            return "\(figure.name) \(tenths)\(isShare ? " %" : "")"
        }
        return known.joined(separator: ", ")
    }
}
