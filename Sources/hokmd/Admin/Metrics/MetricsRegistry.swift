internal import Synchronization

/// All metrics of this process. Code either adds to counters, gauges and histograms that it gets
/// here, or registers a collector, which converts existing counters for each scrape.
package final class MetricsRegistry: Sendable {
    /// The largest number of series per name. Labels must have few values, so never use a room or a
    /// player as a label.
    package static let seriesMax = 64
    /// The largest number of names. hokmd itself has about a hundred.
    static let familiesMax = 512

    package typealias Collector = @Sendable () async -> [MetricFamily]

    private enum Cell: Sendable {
        case counter(CounterCell)
        case gauge(GaugeCell)
        case histogram(HistogramCell)
    }

    private struct Family {
        var kind: MetricFamily.Kind
        var help: String
        var series: [[MetricFamily.Label]: Cell] = [:]
    }

    private struct State {
        var families: [String: Family] = [:]
        var collectors: [Collector] = []
    }

    private let state = Mutex(State())
    /// Counts series that were dropped because of these limits.
    private let dropped = CounterCell()

    package init() {}

    /// Returns the counter with these labels, and creates it if it does not exist. Beyond
    /// `seriesMax` series, or if a metric of another type has the name, the counter works but is
    /// not shown.
    package func counter(
        _ name: String, _ help: String, labels: [MetricFamily.Label] = []
    ) -> CounterCell {
        let cell = cell(name, .counter, help, labels) { .counter(CounterCell()) }
        guard case .counter(let counter) = cell else { return CounterCell() }
        return counter
    }

    package func gauge(
        _ name: String, _ help: String, labels: [MetricFamily.Label] = []
    ) -> GaugeCell {
        let cell = cell(name, .gauge, help, labels) { .gauge(GaugeCell()) }
        guard case .gauge(let gauge) = cell else { return GaugeCell() }
        return gauge
    }

    package func histogram(
        _ name: String, _ help: String, bounds: [Double] = HistogramCell.secondsBounds,
        labels: [MetricFamily.Label] = []
    ) -> HistogramCell {
        let cell = cell(name, .histogram, help, labels) {
            .histogram(HistogramCell(bounds: bounds))
        }
        guard case .histogram(let histogram) = cell else { return HistogramCell(bounds: bounds) }
        return histogram
    }

    /// Registers a collector, which is called for each scrape.
    package func collect(_ collector: @escaping Collector) {
        state.withLock { $0.collectors.append(collector) }
    }

    /// All metrics, in Prometheus' text format.
    package func exposition() async -> [UInt8] {
        let (own, collectors) = state.withLock { (families($0), $0.collectors) }
        var all = own
        for collector in collectors { all += await collector() }
        all.append(
            MetricFamily(
                "hokmd_metrics_dropped_total", .counter,
                "Series that were dropped because of a limit or a conflicting metric type.",
                Double(dropped.value)))
        return Exposition.text(of: all)
    }

    private func cell(
        _ name: String, _ kind: MetricFamily.Kind, _ help: String, _ labels: [MetricFamily.Label],
        make: () -> Cell
    ) -> Cell {
        let labels = labels.sorted { $0.name < $1.name }
        return state.withLock { state in
            if state.families[name] == nil, state.families.count < Self.familiesMax {
                state.families[name] = Family(kind: kind, help: help)
            }
            if let present = state.families[name]?.series[labels],
                state.families[name]?.kind == kind
            {
                return present
            }
            let cell = make()
            guard let family = state.families[name], family.kind == kind,
                family.series.count < Self.seriesMax
            else {
                dropped.add()
                return cell
            }
            state.families[name]?.series[labels] = cell
            return cell
        }
    }

    private func families(_ state: borrowing State) -> [MetricFamily] {
        state.families.map { name, family in
            let samples = family.series.sorted { Self.text($0.key) < Self.text($1.key) }
                .flatMap { labels, cell in
                    switch cell {
                    case .counter(let counter):
                        [MetricFamily.Sample(Double(counter.value), labels: labels)]
                    case .gauge(let gauge): [MetricFamily.Sample(gauge.value, labels: labels)]
                    case .histogram(let histogram): histogram.samples(labels: labels)
                    }
                }
            return MetricFamily(name, family.kind, family.help, samples: samples)
        }
    }

    private static func text(_ labels: [MetricFamily.Label]) -> String {
        labels.map { "\($0.name)=\($0.value)" }.joined(separator: ",")
    }
}
