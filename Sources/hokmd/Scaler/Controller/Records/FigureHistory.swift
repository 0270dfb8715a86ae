internal import Core
internal import JSON
internal import Link
internal import Monitoring

/// The recorded figures in memory, at each resolution that the reports need.
struct FigureHistory: Sendable {
    private(set) var day = Rollup(stepMinutes: 2, stepsKept: 720)
    private(set) var week = Rollup(stepMinutes: 15, stepsKept: 672)
    private(set) var fiveWeeks = Rollup(stepMinutes: 60, stepsKept: 840)
    private(set) var days = Rollup(
        stepMinutes: DemandHistory.minutesPerDay, stepsKept: Int64(CostsReport.daysMax))
    var demand = DemandHistory()
    private(set) var lastShortMinute: Int64?

    /// The counts in the line of a day.
    private static let dayCounts: [(name: String, kind: ActivityCounts.Kind)] = [
        ("matches_started", .matchesStarted), ("matches_completed", .matchesCompleted),
        ("matches_abandoned", .matchesAbandoned), ("visitors", .visitors),
        ("returned_1d", .returnedWithinDay), ("returned_7d", .returnedWithinWeek),
        ("matches_lost", .matchesLost), ("requests_in_time", .answeredInTime),
        ("requests_missed", .answersMissed), ("down_seconds", .secondsDown),
    ]

    func rollup(of range: HistoryRange) -> Rollup {
        switch range {
        case .live, .day: day
        case .week: week
        case .fiveWeeks: fiveWeeks
        }
    }

    /// - Parameter now: the present minute.
    mutating func add(_ figures: PeriodFigures, of minute: Int64, now: Int64) {
        day.add(figures, of: minute, now: now)
        week.add(figures, of: minute, now: now)
        fiveWeeks.add(figures, of: minute, now: now)
        days.add(figures, of: minute, now: now)
        demand.add(figures, of: minute)
        if (figures[.shortSeconds] ?? 0) > 0 { lastShortMinute = minute }
    }

    /// Raises the cost of a day to what the policy counted against the budget. That amount includes
    /// the time in which this scaler did not run.
    mutating func include(spent: Double, on day: Int64) {
        if spent > (days.steps[day]?[.cost] ?? 0) { days.steps[day]?[.cost] = spent }
    }

    /// The recorded ones of the given days, for `costs.jsonl` and `/v1/costs`.
    func lines(of numbers: some Sequence<Int64>) -> [JSONValue] {
        numbers.compactMap { number in
            guard let figures = days.steps[number] else { return nil }
            let line: JSONValue = [
                "day": .string(Moment(minute: number * days.stepMinutes).date),
                "cost": .money(figures[.cost]),
                "player_hours": .figure(figures[.playerHours], digits: 2),
            ]
            return line.adding(Self.dayCounts.map { ($0.name, .count(figures.counts[$0.kind])) })
        }
    }

    /// Replaces the figures of a past day by its stored line. An invalid line is ignored.
    mutating func restore(line: JSONValue, now: Moment) {
        guard let start = line["day"]?.string.flatMap(Moment.init(date:)), start.day < now.day
        else { return }
        var figures = PeriodFigures()
        figures[.cost] = line["cost"]?.double
        figures[.playerHours] = line["player_hours"]?.double
        for (name, kind) in Self.dayCounts { figures.counts[kind] = line[name]?.int ?? 0 }
        days.steps[start.day] = nil
        days.add(figures, of: start.minute, now: now.minute)
    }
}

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
        let step = minute / stepMinutes
        let kept = window(at: now)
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
