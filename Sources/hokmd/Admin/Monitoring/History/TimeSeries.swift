internal import Core
package import JSON

/// Metrics in steps of equal length, for a limited time back. All times are seconds since one origin.
package struct TimeSeries: Sendable {
    package let stepSeconds: Int64
    package let stepsKept: Int64
    /// By the number of the step since the origin.
    package var steps: [Int64: PeriodMetrics] = [:]

    package init(stepSeconds: Int64, stepsKept: Int64) {
        self.stepSeconds = stepSeconds
        self.stepsKept = stepsKept
    }

    /// The numbers of the steps that are kept at a time, including its own step.
    package func window(at now: Int64) -> ClosedRange<Int64> {
        (now / stepSeconds - stepsKept + 1)...(now / stepSeconds)
    }

    /// The same without the steps before the first one that has metrics.
    package func recorded(at now: Int64) -> Range<Int64> {
        let kept = Range(window(at: now))
        return kept.drop { steps[$0] == nil }
    }

    package mutating func add(_ metrics: PeriodMetrics, at time: Int64, now: Int64) {
        let step = time / stepSeconds
        let kept = window(at: now)
        guard kept.contains(step) else { return }
        steps[step, default: PeriodMetrics()].fold(metrics)
        // Deleting in batches avoids a scan for each step. Only the oldest steps go, because the
        // window is wrong while the clock is.
        if steps.count > stepsKept + stepsKept / 8 {
            let outside = steps.keys.filter { !kept.contains($0) }.sorted()
            for step in outside.prefix(Int(stepsKept / 16) + 1) { steps[step] = nil }
        }
    }

    package func total(at now: Int64) -> PeriodMetrics {
        window(at: now).compactMap { steps[$0] }.reduce(into: PeriodMetrics()) { $0.fold($1) }
    }

    /// The answer of a history: the `recorded` steps, with an array for each metric. A gap is `null`.
    ///
    /// - Parameter origin: in seconds since 1970.
    package func json(
        _ metrics: [HistoryMetric], range: HistoryRange, source: String, now: Int64,
        origin: Int64 = 0
    ) -> JSONValue {
        let numbers = recorded(at: now)
        let start = (origin + numbers.lowerBound * stepSeconds) * 1_000_000_000
        let head: JSONValue = [
            "range": .string(range.rawValue), "source": .string(source),
            "start": .string(RFC3339.text(nanoseconds: start).prefix(19) + "Z"),
            "step_seconds": .int(stepSeconds),
        ]
        let series = metrics.map { metric in
            let row = metric.row
            let values = numbers.map { JSONValue.rounded(steps[$0]?[metric], digits: row.digits) }
            return (row.name, JSONValue.array(values))
        }
        return head.adding(series)
    }
}
