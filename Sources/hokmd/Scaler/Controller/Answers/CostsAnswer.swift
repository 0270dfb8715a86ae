internal import Calls
internal import Core
internal import JSON
internal import Link
internal import Policy

/// The answer to `/v1/costs`. An amount is nil if the policy has no price for it.
package struct CostsReport: CallAnswer, Codable {
    package static let daysMax = 400

    package struct Day: Codable, Sendable {
        package var day: String
        package var cost: Double?
        package var playerHours: Double?
        package var matchesStarted: Int
        package var matchesCompleted: Int
        package var matchesAbandoned: Int
        package var visitors: Int
        package var returned1d: Int
        package var returned7d: Int
        package var matchesLost: Int?
        package var requestsInTime: Int?
        package var requestsMissed: Int?
        package var downSeconds: Int?
    }

    package var source: String
    package var currency: String?
    package var budget: Double?
    package var today: Double?
    package var forecast: Double?
    package var week: Double?
    package var weekBefore: Double?
    package var per1000PlayerHours: Double?
    package var per1000Matches: Double?
    package var revenuePer1000Matches: Double?
    package var revenueWeek: Double?
    package var fixedPerDay: Double?
    package var days: [Day]
    /// The policy's `revenueField`. With it, the revenue is nil unless there are `results`.
    package var revenueField: String?
    package var results: ResultTotals?

    /// Replaces the estimated revenue. The estimate stays for completed matches without an amount.
    ///
    /// - Parameter totals: nil if no replica has answered.
    package mutating func replaceEstimate(by totals: ResultTotals?) {
        let estimate = (revenuePer1000Matches ?? 0) / 1_000
        results = totals
        revenueWeek = rounded(
            totals.map { $0.amount + estimate * Double($0.completedWithoutAmount) })
        revenuePer1000Matches = CostsAnswer.perThousand(
            revenueWeek, of: Double(totals?.completed ?? 0))
    }
}

/// Sums over the stored results of the last seven days.
package struct ResultTotals: CallAnswer, Codable, Equatable {
    package var completed = 0
    package var completedWithoutAmount = 0
    /// The sum of the amounts of the results that have a winner.
    package var amount = 0.0

    package init() {}

    package mutating func add(_ other: ResultTotals) {
        completed += other.completed
        completedWithoutAmount += other.completedWithoutAmount
        amount += other.amount
    }
}

/// Computes a `CostsReport`.
struct CostsAnswer {
    let snapshot: RecordsSnapshot

    private var history: MetricHistory { snapshot.records.history }

    func report(days: Int64) -> CostsReport {
        let now = snapshot.now
        let prices = snapshot.machine.policy.cost
        let today = snapshot.records.summary(of: snapshot.machine).cost
        let week = history.week.total(at: now.seconds)
        let matches = Double(week.counts[.matchesCompleted])
        // The days also contain what was spent while this scaler did not run.
        let daily = (now.day - 6...now.day).compactMap { history.days.steps[$0]?[.cost] }
        // The stored minutes of 0.1.0 have no matches, so their cost must not be divided by them.
        let counted = history.week.window(at: now.seconds).compactMap { history.week.steps[$0] }
            .filter { $0[.pauseMax] != nil }.compactMap { $0[.cost] }
        return CostsReport(
            source: snapshot.source, currency: prices?.currency,
            budget: rounded(prices?.budgetPerDay),
            today: rounded(today?.today), forecast: rounded(today?.forecast),
            week: rounded(week[.cost].map { max($0, daily.reduce(0, +)) }),
            weekBefore: rounded(weekBefore),
            per1000PlayerHours: Self.perThousand(week[.cost], of: week[.playerHours] ?? 0),
            per1000Matches: Self.perThousand(
                counted.isEmpty ? nil : counted.reduce(0, +), of: matches),
            revenuePer1000Matches: rounded(prices?.revenuePerMatch.map { $0 * 1_000 }),
            revenueWeek: rounded(prices?.revenuePerMatch.map { $0 * matches }),
            fixedPerDay: rounded(prices?.fixedPerHour.map { $0 * 24 }),
            days: (now.day - days + 1...now.day).compactMap(day),
            revenueField: prices?.revenueField)
    }

    private func day(_ number: Int64) -> CostsReport.Day? {
        guard let metrics = history.days.steps[number] else { return nil }
        let counts = metrics.counts
        return CostsReport.Day(
            day: Moment(seconds: number * history.days.stepSeconds).date,
            cost: rounded(metrics[.cost]),
            playerHours: rounded(metrics[.playerHours], digits: 2),
            matchesStarted: counts[.matchesStarted], matchesCompleted: counts[.matchesCompleted],
            matchesAbandoned: counts[.matchesAbandoned], visitors: counts[.visitors],
            returned1d: counts[.returnedWithinDay], returned7d: counts[.returnedWithinWeek],
            matchesLost: counts[.matchesLost], requestsInTime: counts[.answeredInTime],
            requestsMissed: counts[.answersMissed],
            downSeconds: counts[.secondsDown])
    }

    /// Nil unless 95 % of that week were recorded, since a part can't be compared with a whole week.
    private var weekBefore: Double? {
        let length = DemandHistory.minutesPerWeek
        let minutes = history.demand.slice(from: snapshot.now.minute - 2 * length, count: length)
        return minutes.count >= length * 95 / 100 && minutes.cost > 0 ? minutes.cost : nil
    }

    fileprivate static func perThousand(_ cost: Double?, of count: Double) -> Double? {
        rounded(count > 0 ? cost.map { $0 / count * 1_000 } : nil)
    }
}
