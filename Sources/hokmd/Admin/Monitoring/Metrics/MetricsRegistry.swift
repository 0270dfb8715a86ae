internal import Synchronization

/// All metrics of this process, from collectors that convert existing counters for each scrape.
package final class MetricsRegistry: Sendable {
    package typealias Collector = @Sendable () async -> [MetricFamily]

    private let collectors = Mutex<[Collector]>([])

    package init() {}

    /// Registers a collector, which is called for each scrape.
    package func collect(_ collector: @escaping Collector) {
        collectors.withLock { $0.append(collector) }
    }

    package func families() async -> [MetricFamily] {
        var all: [MetricFamily] = []
        for collector in collectors.withLock({ $0 }) { all += await collector() }
        // No series is ever dropped. The metric stays for queries that name it.
        all.append(
            MetricFamily(
                "hokmd_metrics_dropped_total", .counter,
                "Series that were dropped because of a limit or a conflicting metric type.", 0))
        return all
    }
}
