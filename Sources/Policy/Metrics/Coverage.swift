/// Whether enough servers have reported a metric.
package enum Coverage: Int, Comparable, Sendable {
    /// Enough servers have reported, so the cluster may shrink on the basis of the metric.
    case complete
    /// Only expected reports are missing: a server has just joined, or none serves yet.
    case awaited
    /// Too many servers do not report.
    case insufficient

    package static func < (one: Coverage, other: Coverage) -> Bool { one.rawValue < other.rawValue }

    /// Combines the coverage of several metrics. The worst one counts.
    mutating func include(_ other: Coverage) { self = max(self, other) }
}
