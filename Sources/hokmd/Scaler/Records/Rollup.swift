/// Figures in steps of equal length, for a limited time back. Minutes are folded in when they end,
/// so a query reads only the points that it returns.
struct Rollup: Sendable {
    let stepMinutes: Int64
    let stepsKept: Int64
    /// By the number of the step since 1970.
    var steps: [Int64: PeriodFigures] = [:]

    /// The numbers of the steps that are kept at a minute, including its own step.
    func window(at minute: Int64) -> ClosedRange<Int64> {
        (minute / stepMinutes - stepsKept + 1)...(minute / stepMinutes)
    }

    /// - Parameter now: the present minute.
    mutating func add(_ figures: PeriodFigures, of minute: Int64, now: Int64) {
        let (step, kept) = (minute / stepMinutes, window(at: now))
        guard kept.contains(step) else { return }
        steps[step, default: PeriodFigures()].fold(figures)
        // Deleting in batches avoids a scan for each step. Only the oldest steps go, because the
        // window is wrong while the clock is.
        if steps.count > stepsKept + stepsKept / 8 {
            let outside = steps.keys.filter { !kept.contains($0) }.sorted()
            for step in outside.prefix(Int(stepsKept / 16) + 1) { steps[step] = nil }
        }
    }

    func total(at minute: Int64) -> PeriodFigures {
        window(at: minute).compactMap { steps[$0] }.reduce(into: PeriodFigures()) { $0.fold($1) }
    }
}
