/// Finds the largest (or smallest) of the values of a recent period in a few steps. A value is
/// dropped once a later one exceeds it, because it can then never be the result again.
package struct StabilizationWindow: Equatable, Sendable {
    package struct Entry: Equatable, Sendable {
        package let at: Moment
        package let wish: Double

        package init(at: Moment, wish: Double) {
            self.at = at
            self.wish = wish
        }
    }

    package private(set) var entries: [Entry]

    package init(entries: [Entry] = []) {
        self.entries = entries
    }

    /// - Parameters:
    ///   - keep: how long values are kept.
    ///   - outdoes: whether the later value makes the earlier one irrelevant.
    mutating func add(
        _ wish: Double, at moment: Moment, keep: Duration,
        outdoes: (_ later: Double, _ earlier: Double) -> Bool
    ) {
        while let last = entries.last, outdoes(wish, last.wish) || last.at > moment {
            entries.removeLast()
        }
        let stale = entries.prefix { moment - $0.at > keep }.count
        if stale > 0 { entries.removeFirst(stale) }
        entries.append(Entry(at: moment, wish: wish))
    }

    mutating func mapTimes(_ map: (Moment) -> Moment) {
        entries = entries.map { Entry(at: map($0.at), wish: $0.wish) }
    }

    /// Returns the largest (or smallest) value of the last `span`.
    func first(within span: Duration, of moment: Moment) -> Double? {
        entries.first { moment - $0.at <= span }?.wish
    }
}
