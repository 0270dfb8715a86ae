package import CoreMetrics

/// Adds metrics that libraries record through swift-metrics to the registry.
///
/// Names are converted to Prometheus' conventions: counters end in `_total`, and timers count
/// seconds.
package struct MetricsBackend: MetricsFactory {
    private let registry: MetricsRegistry

    package init(_ registry: MetricsRegistry) {
        self.registry = registry
    }

    package func makeCounter(
        label: String, dimensions: [(String, String)]
    ) -> any CounterHandler {
        let name = Self.name(label, suffix: "_total")
        let labels = Self.labels(dimensions)
        return CounterAdapter(
            name, labels, registry.counter(name, Self.help(label), labels: labels))
    }

    package func makeMeter(label: String, dimensions: [(String, String)]) -> any MeterHandler {
        let name = Self.name(label)
        let labels = Self.labels(dimensions)
        return GaugeAdapter(name, labels, registry.gauge(name, Self.help(label), labels: labels))
    }

    package func makeRecorder(
        label: String, dimensions: [(String, String)], aggregate: Bool
    ) -> any RecorderHandler {
        let name = Self.name(label)
        let labels = Self.labels(dimensions)
        guard aggregate else {
            return GaugeAdapter(
                name, labels, registry.gauge(name, Self.help(label), labels: labels))
        }
        let bounds =
            name.hasSuffix("_bytes") ? HistogramCell.bytesBounds : HistogramCell.secondsBounds
        return HistogramAdapter(
            name, labels, registry.histogram(name, Self.help(label), bounds: bounds, labels: labels)
        )
    }

    package func makeTimer(label: String, dimensions: [(String, String)]) -> any TimerHandler {
        let name = Self.name(label, suffix: "_seconds")
        let labels = Self.labels(dimensions)
        return HistogramAdapter(
            name, labels, registry.histogram(name, Self.help(label), labels: labels))
    }

    package func destroyCounter(_ handler: any CounterHandler) {
        unregister(handler as? CounterAdapter)
    }
    package func destroyMeter(_ handler: any MeterHandler) { unregister(handler as? GaugeAdapter) }
    package func destroyRecorder(_ handler: any RecorderHandler) {
        unregister(handler as? GaugeAdapter)
        unregister(handler as? HistogramAdapter)
    }
    package func destroyTimer(_ handler: any TimerHandler) {
        unregister(handler as? HistogramAdapter)
    }

    private func unregister(_ series: (some RegisteredSeries)?) {
        if let series { registry.remove(series.name, labels: series.labels) }
    }

    private static func labels(_ dimensions: [(String, String)]) -> [MetricFamily.Label] {
        dimensions.map { MetricFamily.Label(name($0.0), $0.1) }.sorted { $0.name < $1.name }
    }

    private static func help(_ label: String) -> String {
        "Measured by a library as \(label)."
    }

    /// Converts a label to a valid metric name, `[a-zA-Z_][a-zA-Z0-9_]*`, with the suffix at its
    /// end.
    static func name(_ label: String, suffix: String = "") -> String {
        var name = String(
            decoding: label.utf8.map { byte -> UInt8 in
                switch byte {
                case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                    UInt8(ascii: "0")...UInt8(ascii: "9"):
                    byte
                default: UInt8(ascii: "_")
                }
            }, as: UTF8.self)
        if name.isEmpty || name.utf8.first.map({ (0x30...0x39).contains($0) }) == true {
            name = "_" + name
        }
        return name.hasSuffix(suffix) ? name : name + suffix
    }
}

/// The name and the labels under which a handler is registered, to remove it again.
private protocol RegisteredSeries {
    var name: String { get }
    var labels: [MetricFamily.Label] { get }
}

/// A swift-metrics counter, backed by a counter of the registry.
private final class CounterAdapter: CounterHandler, RegisteredSeries {
    let name: String
    let labels: [MetricFamily.Label]
    private let cell: CounterCell

    init(_ name: String, _ labels: [MetricFamily.Label], _ cell: CounterCell) {
        self.name = name
        self.labels = labels
        self.cell = cell
    }

    func increment(by number: Int64) { cell.add(UInt64(max(0, number))) }
    func reset() { cell.reset() }
}

/// A swift-metrics meter or recorder that keeps only the latest value, backed by a gauge.
private final class GaugeAdapter: MeterHandler, RecorderHandler, RegisteredSeries {
    let name: String
    let labels: [MetricFamily.Label]
    private let cell: GaugeCell

    init(_ name: String, _ labels: [MetricFamily.Label], _ cell: GaugeCell) {
        self.name = name
        self.labels = labels
        self.cell = cell
    }

    func set(_ value: Int64) { cell.set(Double(value)) }
    func set(_ value: Double) { cell.set(value) }
    func increment(by amount: Double) { cell.add(amount) }
    func decrement(by amount: Double) { cell.add(-amount) }
    func record(_ value: Int64) { cell.set(Double(value)) }
    func record(_ value: Double) { cell.set(value) }
}

/// A swift-metrics recorder or timer, backed by a histogram.
private final class HistogramAdapter: RecorderHandler, TimerHandler, RegisteredSeries {
    let name: String
    let labels: [MetricFamily.Label]
    private let cell: HistogramCell

    init(_ name: String, _ labels: [MetricFamily.Label], _ cell: HistogramCell) {
        self.name = name
        self.labels = labels
        self.cell = cell
    }

    func record(_ value: Int64) { cell.record(Double(value)) }
    func record(_ value: Double) { cell.record(value) }
    func recordNanoseconds(_ duration: Int64) { cell.record(.nanoseconds(duration)) }
}
