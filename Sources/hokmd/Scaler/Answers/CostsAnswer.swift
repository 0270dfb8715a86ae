internal import JSON
internal import Link
internal import Policy

/// The answer to `/v1/costs`.
struct CostsAnswer {
    let snapshot: RecordsSnapshot

    private var history: FigureHistory { snapshot.records.history }

    func answer(_ parameters: [String: String]) -> NodeAnswer {
        guard let days = Int64(parameters["days"] ?? "35"),
            (1...history.days.stepsKept).contains(days)
        else { return .refused(.invalid, "days must be from 1 to \(history.days.stepsKept)") }
        let (now, prices) = (snapshot.now, snapshot.machine.policy.cost)
        let today = snapshot.records.summary(of: snapshot.machine).cost
        let week = history.week.total(at: now.minute)
        let matches = Double(week.counts[.matchesCompleted])
        // The days also contain what was spent while this scaler did not run.
        let daily = (now.day - 6...now.day).compactMap { history.days.steps[$0]?[.cost] }
        // Version 0.1.0 counted no matches, so the cost of its time must not be divided by them.
        let counted = history.week.window(at: now.minute).compactMap { history.week.steps[$0] }
            .filter { $0[.pauseMax] != nil }.compactMap { $0[.cost] }
        return .object([
            "source": .string(snapshot.source), "currency": .text(prices?.currency),
            "budget": .money(prices?.budgetPerDay), "today": .money(today?.today),
            "forecast": .money(today?.forecast),
            "week": .money(week[.cost].map { max($0, daily.reduce(0, +)) }),
            "week_before": .money(weekBefore),
            "per_1000_player_hours": Self.perThousand(week[.cost], of: week[.playerHours] ?? 0),
            "per_1000_matches": Self.perThousand(
                counted.isEmpty ? nil : counted.reduce(0, +), of: matches),
            "revenue_per_1000_matches": .money(prices?.revenuePerMatch.map { $0 * 1_000 }),
            "revenue_week": .money(prices?.revenuePerMatch.map { $0 * matches }),
            "fixed_per_day": .money(prices?.fixedPerHour.map { $0 * 24 }),
            "days": .array(history.lines(of: now.day - days + 1...now.day)),
        ])
    }

    /// Nil unless 95 % of that week were recorded, since a part can't be compared with a whole week.
    private var weekBefore: Double? {
        let length = DemandHistory.minutesPerWeek
        let minutes = history.demand.slice(from: snapshot.now.minute - 2 * length, count: length)
        return minutes.count >= length * 95 / 100 && minutes.cost > 0 ? minutes.cost : nil
    }

    private static func perThousand(_ cost: Double?, of count: Double) -> JSONValue {
        .money(count > 0 ? cost.map { $0 / count * 1_000 } : nil)
    }
}
