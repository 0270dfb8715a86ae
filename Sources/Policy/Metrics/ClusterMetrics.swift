/// The complete input of a decision, apart from the engine's own state.
package struct ClusterMetrics: Equatable, Sendable {
    /// The number of launched servers that are active.
    package var ready: Int
    /// The number of launched servers that are not ready yet.
    package var starting: Int
    /// The measured time from launch to readiness (95th percentile), if there were enough launches.
    package var startTime: Duration?
    package var external = ExternalServers.none
    private var summaries: [MetricSummary]

    package init(ready: Int, starting: Int = 0, startTime: Duration? = nil) {
        self.ready = ready
        self.starting = starting
        self.startTime = startTime
        summaries = Array(repeating: .missing, count: Metric.allCases.count)
    }

    /// The capacity of all active servers, measured in launched servers.
    package var serving: Double { Double(ready) + external.capacity }

    package subscript(metric: Metric) -> MetricSummary {
        get { summaries[Int(metric.rawValue)] }
        set { summaries[Int(metric.rawValue)] = newValue }
    }
}
