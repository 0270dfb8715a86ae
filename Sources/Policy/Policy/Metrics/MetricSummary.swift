/// The summary of one metric over all servers, with the number of servers that reported it. An
/// unknown value is not treated as zero: without a recent report there is no value.
package struct MetricSummary: Hashable, Sendable {
    /// The number of servers with a recent value.
    package var fresh: Int
    /// The number of servers that should have reported.
    package var expected: Int
    /// How many of the expected servers joined so recently that their first report is still to come. They have no
    /// load yet, so a sum counts them as zero and not as average servers.
    package var joining: Int
    package var sum: Double
    package var smallest: Double
    package var largest: Double
    package var p95: Double

    package init(
        fresh: Int, expected: Int, joining: Int = 0, sum: Double, smallest: Double,
        largest: Double, p95: Double
    ) {
        self.fresh = fresh
        self.expected = expected
        self.joining = joining
        self.sum = sum
        self.smallest = smallest
        self.largest = largest
        self.p95 = p95
    }

    package static let missing = MetricSummary(
        fresh: 0, expected: 1, sum: 0, smallest: 0, largest: 0, p95: 0)

    /// Creates a summary in which all servers have the same recent value.
    package static func even(_ value: Double, servers: Int) -> MetricSummary {
        MetricSummary(
            fresh: servers, expected: servers, sum: value * Double(servers), smallest: value,
            largest: value, p95: value)
    }

    /// - Parameters:
    ///   - values: the recent values of the servers; all must be finite.
    ///   - joining: the expected servers whose first report is still to come.
    package init(_ values: [Double], expected: Int, joining: Int = 0) {
        guard !values.isEmpty else {
            self = .missing
            self.expected = max(1, expected)
            self.joining = joining
            return
        }
        let sorted = values.sorted()
        self.init(
            fresh: values.count, expected: max(expected, values.count), joining: joining,
            sum: values.reduce(0, +), smallest: sorted[0], largest: sorted[sorted.count - 1],
            p95: sorted[(sorted.count * 95 + 99) / 100 - 1])
    }

    package func value(_ aggregate: Aggregate) -> Double? {
        guard fresh > 0 else { return nil }
        switch aggregate {
        case .average: return sum / Double(fresh)
        case .largest: return largest
        case .smallest: return smallest
        case .p95: return p95
        case .sum, .rate: return fresh == loaded ? sum : sum * Double(loaded) / Double(fresh)
        }
    }

    private var loaded: Int { max(expected - joining, fresh) }

    /// Sets the total of all servers, also of those without a recent value. `sum` is the share of the others.
    mutating func setTotal(_ total: Double) {
        sum = fresh == loaded ? total : total * Double(fresh) / Double(loaded)
    }

    /// - Parameter quorum: the fraction of the expected servers, 0…1, that must have reported.
    package func coverage(_ quorum: Double) -> Coverage {
        func isEnough(of servers: Int) -> Bool { Double(fresh) >= quorum * Double(servers) }
        if fresh > 0, isEnough(of: expected) { return .complete }
        return joining > 0 && isEnough(of: expected - joining) ? .awaited : .insufficient
    }
}

/// Whether enough servers have reported a metric.
package enum Coverage: Comparable, Sendable {
    /// Enough servers have reported, so the cluster may shrink on the basis of the metric.
    case complete
    /// Only expected reports are missing: a server has just joined, or none serves yet.
    case awaited
    /// Too many servers do not report.
    case insufficient

    /// Combines the coverage of several metrics. The worst one counts.
    mutating func include(_ other: Coverage) { self = max(self, other) }
}
