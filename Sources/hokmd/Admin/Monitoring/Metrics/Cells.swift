internal import Synchronization

/// A counter metric. Any thread may add to it, at the cost of one relaxed atomic instruction.
package final class CounterCell: Sendable {
    private let count = Atomic<UInt64>(0)

    package init() {}

    package var value: UInt64 { count.load(ordering: .relaxed) }

    package func add(_ number: UInt64 = 1) {
        count.wrappingAdd(number, ordering: .relaxed)
    }
}

/// A gauge metric: a number that can increase and decrease.
package final class GaugeCell: Sendable {
    private let bits = Atomic<UInt64>(0)

    package init() {}

    package var value: Double { Double(bitPattern: bits.load(ordering: .relaxed)) }

    package func set(_ value: Double) {
        bits.store(value.bitPattern, ordering: .relaxed)
    }

    package func add(_ number: Double) {
        var old = bits.load(ordering: .relaxed)
        while true {
            let new = (Double(bitPattern: old) + number).bitPattern
            let (exchanged, original) = bits.weakCompareExchange(
                expected: old, desired: new, ordering: .relaxed)
            if exchanged { return }
            old = original
        }
    }

    /// Returns the value and sets it to zero.
    func take() -> Double { Double(bitPattern: bits.exchange(0, ordering: .relaxed)) }
}

/// A histogram metric: counts values in buckets with fixed bounds.
package final class HistogramCell: Sendable {
    /// The largest number of bounds. One more slot counts the values above all of them.
    static let boundsMax = 23
    /// In seconds, for times that players wait: half a millisecond to ten seconds. A percentile is
    /// only as exact as its bucket, so `AlarmKind.slowAnswerSeconds` must be one of the bounds.
    package static let secondsBounds = [
        0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.15, 0.2, 0.25, 0.5, 1, 2.5, 5, 10,
    ]

    /// Ascending. A value is counted at the first bound that is not below it.
    package let bounds: [Double]
    private let counters: InlineArray<24, Atomic<UInt64>>
    private let sum = GaugeCell()

    package init(bounds: [Double] = HistogramCell.secondsBounds) {
        precondition(
            (1...Self.boundsMax).contains(bounds.count)
                && zip(bounds, bounds.dropFirst()).allSatisfy { $0 < $1 },
            "a histogram needs 1 to \(Self.boundsMax) ascending bounds")
        self.bounds = bounds
        counters = InlineArray { _ in Atomic(0) }
    }

    /// The number of values per bound, and last the number above all bounds.
    package var counts: [UInt64] {
        (0...bounds.count).map { counters[$0].load(ordering: .relaxed) }
    }

    package func record(_ value: Double) {
        guard !value.isNaN else { return }
        let slot = bounds.firstIndex { value <= $0 } ?? bounds.count
        counters[slot].wrappingAdd(1, ordering: .relaxed)
        sum.add(value)
    }

    package func record(_ duration: Duration) {
        record(duration / .seconds(1))
    }

    func family(_ name: String, _ help: String) -> MetricFamily {
        MetricFamily(
            name, .histogram, help,
            samples: Self.samples(bounds: bounds, counts: counts, sum: sum.value))
    }

    /// The samples: cumulative buckets, the sum and the count. The count is taken from the last bucket, so that the
    /// two agree even while other threads record values.
    package static func samples(bounds: [Double], counts: [UInt64], sum total: Double)
        -> [MetricFamily.Sample]
    {
        var samples: [MetricFamily.Sample] = []
        var sum: UInt64 = 0
        for slot in 0...bounds.count {
            sum += counts[slot]
            let bound = slot < bounds.count ? bounds[slot] : .infinity
            let label = MetricFamily.Label("le", Exposition.number(bound))
            samples.append(MetricFamily.Sample(Double(sum), labels: [label], suffix: "_bucket"))
        }
        samples.append(MetricFamily.Sample(total, suffix: "_sum"))
        samples.append(MetricFamily.Sample(Double(sum), suffix: "_count"))
        return samples
    }
}
