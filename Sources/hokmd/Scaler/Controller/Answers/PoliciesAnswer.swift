internal import Calls
internal import Core
internal import Policy

/// The answer to `/v1/policies`: what each policy would have done in the last week.
package struct PoliciesReport: CallAnswer, Codable {
    package struct Row: Codable, Sendable {
        package var name: String
        package var label: String
        package var inForce: Bool
        package var switchable = true
        package var wantedNow: Int?
        package var cost: Double?
        package var shortMinutes: Double?
        package var shortMinutes28d: Double?
        package var playersWaited: Int?
        package var leastFree: Double?
        package var scalings: Int?
        package var reversals: Int?
        package var seats: [Double?]?
    }

    package var source: String
    package var computedAt: String?
    package var tookSeconds: Double?
    package var from: String?
    package var to: String?
    /// When the history will be long enough for a comparison, or nil if it is.
    package var beginsAt: String?
    package var currency: String?
    package var spent: Double?
    package var deviation: Double?
    package var suggestion: String?
    package var start: String?
    package var stepSeconds: Int
    package var policies: [Row]

    /// A backtest that misses the real cost by a larger share is too inexact for a suggestion.
    package static let deviationMax = 0.05
}

/// Computes a `PoliciesReport`.
struct PoliciesAnswer {
    let snapshot: RecordsSnapshot

    private var policy: ScalingPolicy { snapshot.machine.policy }
    private var comparison: PolicyComparison? { snapshot.comparisons.latest }

    var report: PoliciesReport {
        let recorded = Int64(snapshot.records.history.demand.minutes.count)
        let missing = PolicyComparison.historyMin - recorded
        let suggestion = comparison?.suggestion(insteadOf: policy.active)
        return PoliciesReport(
            source: snapshot.source, computedAt: comparison?.computedAt.text,
            tookSeconds: rounded(comparison?.took.inSeconds, digits: 1),
            from: comparison?.from.text, to: comparison?.to.text,
            beginsAt: missing > 0 ? Moment(minute: snapshot.now.minute + missing).text : nil,
            currency: policy.cost?.currency, spent: priced(comparison?.spent),
            deviation: rounded(comparison?.deviation(of: policy.active), digits: 4),
            suggestion: snapshot.comparisons.isOutdated ? nil : suggestion,
            start: comparison?.start.text, stepSeconds: Int(PolicyComparison.stepMinutes) * 60,
            policies: policy.choices.map(row(of:)))
    }

    private func row(of name: String) -> PoliciesReport.Row {
        let row = comparison?[name]
        return PoliciesReport.Row(
            name: name, label: ScalingPolicy.label(of: name), inForce: name == policy.active,
            wantedNow: wantedNow(by: name), cost: priced(row?.week.cost),
            shortMinutes: rounded(row?.week.minutesShort, digits: 2),
            shortMinutes28d: rounded(row?.monthShortMinutes, digits: 2),
            playersWaited: row?.week.playersWaited,
            leastFree: rounded(row?.week.leastFree, digits: 3),
            scalings: row?.week.actions, reversals: row?.week.directionChanges,
            seats: row?.seats.map { rounded($0, digits: 0) })
    }

    private func priced(_ amount: Double?) -> Double? { policy.cost == nil ? nil : rounded(amount) }

    /// The number of all servers that a policy asks for at the present load, before its delays.
    private func wantedNow(by name: String) -> Int? {
        guard let choice = policy.choosing(name), let last = snapshot.machine.means.latestSecond
        else { return nil }
        var engine = snapshot.machine.engine
        engine.reload(choice)
        let outcome = engine.decide(metrics: last.metrics, at: snapshot.now).outcome
        let external = last.metrics.external
        let range = policy.limits.launched(beside: external)
        return min(max(outcome.wanted, outcome.urgent, range.lowerBound), range.upperBound)
            + external.count
    }
}
