package import Core

/// Finds the largest (or smallest) of the values of a recent period in a few steps. A value is
/// dropped once a later one exceeds it, because it can then never be the result again.
package struct StabilizationWindow: Equatable, Sendable {
    package struct Entry: Equatable, Sendable {
        package let at: Moment
        package let value: Double
    }

    package private(set) var entries: [Entry] = []

    /// - Parameters:
    ///   - keep: how long values are kept.
    ///   - supersedes: whether the later value makes the earlier one irrelevant.
    mutating func add(
        _ value: Double, at moment: Moment, keep: Duration,
        supersedes: (_ later: Double, _ earlier: Double) -> Bool
    ) {
        while let last = entries.last, supersedes(value, last.value) || last.at > moment {
            entries.removeLast()
        }
        let stale = entries.prefix { moment - $0.at > keep }.count
        if stale > 0 { entries.removeFirst(stale) }
        entries.append(Entry(at: moment, value: value))
    }

    mutating func mapTimes(_ map: (Moment) -> Moment) {
        entries = entries.map { Entry(at: map($0.at), value: $0.value) }
    }

    /// Returns the largest (or smallest) value of the last `span`.
    func first(within span: Duration, of moment: Moment) -> Double? {
        entries.first { moment - $0.at <= span }?.value
    }
}
