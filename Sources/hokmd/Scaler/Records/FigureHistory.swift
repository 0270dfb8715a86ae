internal import JSON
internal import Link
internal import Policy

/// The recorded figures in memory, at each resolution that the reports need.
struct FigureHistory: Sendable {
    private(set) var day = Rollup(stepMinutes: 2, stepsKept: 720)
    private(set) var week = Rollup(stepMinutes: 15, stepsKept: 672)
    private(set) var fiveWeeks = Rollup(stepMinutes: 60, stepsKept: 840)
    private(set) var days = Rollup(stepMinutes: DemandHistory.minutesPerDay, stepsKept: 400)
    private(set) var demand = DemandHistory()
    private(set) var lastShortMinute: Int64?

    /// The counts in the line of a day.
    private static let dayCounts: [(name: String, kind: ActivityCounts.Kind)] = [
        ("matches_started", .matchesStarted), ("matches_completed", .matchesCompleted),
        ("matches_abandoned", .matchesAbandoned), ("visitors", .visitors),
        ("returned_1d", .returnedWithinDay), ("returned_7d", .returnedWithinWeek),
        ("matches_lost", .matchesLost), ("requests_in_time", .answeredInTime),
        ("requests_missed", .answersMissed),
    ]

    func rollup(of range: String) -> Rollup? { ["24h": day, "7d": week, "35d": fiveWeeks][range] }

    /// - Parameter now: the present minute.
    mutating func add(_ figures: PeriodFigures, of minute: Int64, now: Int64) {
        day.add(figures, of: minute, now: now)
        week.add(figures, of: minute, now: now)
        fiveWeeks.add(figures, of: minute, now: now)
        days.add(figures, of: minute, now: now)
        demand.add(figures, of: minute)
        if figures[.shortSeconds] ?? 0 > 0 { lastShortMinute = minute }
    }

    /// Raises the cost of a day to what the policy counted against the budget. That amount includes
    /// the time in which this scaler did not run.
    mutating func include(spent: Double, on day: Int64) {
        if spent > days.steps[day]?[.cost] ?? 0 { days.steps[day]?[.cost] = spent }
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
        (figures[.cost], figures[.playerHours]) = (
            line["cost"]?.double, line["player_hours"]?.double
        )
        for (name, kind) in Self.dayCounts { figures.counts[kind] = line[name]?.int ?? 0 }
        days.steps[start.day] = nil
        days.add(figures, of: start.minute, now: now.minute)
    }
}
