internal import Core
internal import JSON
internal import Link
internal import Monitoring

/// The recorded metrics in memory, at each resolution that the reports need.
struct MetricHistory: Sendable {
    private(set) var day = TimeSeries(stepSeconds: 120, stepsKept: 720)
    private(set) var week = TimeSeries(stepSeconds: 900, stepsKept: 672)
    private(set) var fiveWeeks = TimeSeries(stepSeconds: 3_600, stepsKept: 840)
    private(set) var days = TimeSeries(stepSeconds: 86_400, stepsKept: Int64(CostsReport.daysMax))
    var demand = DemandHistory()
    private(set) var lastShortMinute: Int64?

    /// The counts in the line of a day.
    private static let dayCounts: [Counter] = [
        .matchesStarted, .matchesCompleted, .matchesAbandoned, .visitors, .returnedWithinDay,
        .returnedWithinWeek, .matchesLost, .answeredInTime, .answersMissed, .secondsDown,
    ]

    func series(of range: HistoryRange) -> TimeSeries {
        switch range {
        case .live, .day: day
        case .week: week
        case .fiveWeeks: fiveWeeks
        }
    }

    /// - Parameter now: the present minute.
    mutating func add(_ metrics: PeriodMetrics, of minute: Int64, now: Int64) {
        var metrics = metrics
        // The stored minutes of 0.1.0 have neither pauses nor counts.
        if metrics[.pauseMax] != nil, let seconds = metrics[.seconds] {
            metrics[.refusedPerMinute] = Double(metrics.counts[.errorsSent]) * 60 / max(seconds, 60)
        }
        for series in [\Self.day, \.week, \.fiveWeeks, \.days] {
            self[keyPath: series].add(metrics, at: minute * 60, now: now * 60)
        }
        demand.add(metrics, of: minute)
        if (metrics[.shortSeconds] ?? 0) > 0 { lastShortMinute = minute }
    }

    /// Raises the cost of a day to what the policy counted against the budget. That amount includes
    /// the time in which this scaler did not run.
    mutating func include(spent: Double, on day: Int64) {
        if spent > (days.steps[day]?[.cost] ?? 0) { days.steps[day]?[.cost] = spent }
    }

    /// The recorded ones of the given days, for `costs.jsonl` and `/v1/costs`.
    func lines(of numbers: some Sequence<Int64>) -> [JSONValue] {
        numbers.compactMap { number in
            guard let metrics = days.steps[number] else { return nil }
            let line: JSONValue = [
                "day": .string(Moment(seconds: number * days.stepSeconds).date),
                "cost": .money(metrics[.cost]),
                "player_hours": .rounded(metrics[.playerHours], digits: 2),
            ]
            return line.adding(metrics.members(for: Self.dayCounts))
        }
    }

    /// Replaces the metrics of a past day by its stored line. An invalid line is ignored.
    mutating func restore(line: JSONValue, now: Moment) {
        guard let start = line["day"]?.string.flatMap(Moment.init(date:)), start.day < now.day
        else { return }
        var metrics = PeriodMetrics()
        metrics[.cost] = line["cost"]?.double
        metrics[.playerHours] = line["player_hours"]?.double
        for counter in Self.dayCounts {
            metrics.counts[counter] = counter.row.historyName.flatMap { line[$0]?.int } ?? 0
        }
        days.steps[start.day] = nil
        days.add(metrics, at: start.seconds, now: now.seconds)
    }
}
