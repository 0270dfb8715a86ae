package import Core
internal import Policy

/// A condition that an operator should look at.
///
/// The name of the case is stable and appears in metrics and reports. The raw value appears in the
/// log and in the audit log. `RaisedAlarm` has a text with numbers.
package enum ScalerAlarm: String, Hashable, CaseIterable, Sendable {
    /// Raised only while fewer servers are ready than wanted.
    case launchesFail = "three launches failed in a row"
    case provisionerSilent = "the provisioner does not list its instances: the scaler acts not"
    case terminationsFail = "an instance does not go though it was ended three times"
    case drainSlow = "an instance has been draining for more than ten minutes"
    case auditFails = "actions cannot be audited, so none is carried out"
    case badRelease = "a version was rolled back"
    case foreignInstances = "the provisioner lists instances that are not the scaler's"
    case budgetSpent = "the day's budget keeps servers away"
    case budgetBelowMinimum = "the minimum of servers costs more than the budget"
    case atMaximum = "more servers are needed than the policy allows"
    case playersCollapsed = "many players left at once"
    case flapping = "the number of servers changes its direction too often"
    case metricsMissing = "too few servers send the metrics that the policy needs"

    /// The name in metrics and reports, such as `launches_fail`.
    package var metricName: String {
        "\(self)".reduce(into: "") { name, letter in
            name += letter.isUppercase ? "_" + letter.lowercased() : String(letter)
        }
    }

    /// Whether players are affected, or soon will be.
    package var isCritical: Bool {
        switch self {
        case .launchesFail, .provisionerSilent, .auditFails, .atMaximum, .playersCollapsed: true
        case .terminationsFail, .drainSlow, .badRelease, .foreignInstances, .budgetSpent,
            .budgetBelowMinimum, .flapping, .metricsMissing:
            false
        }
    }

    /// The alert in a decision that causes this alarm.
    var alert: Alert? {
        switch self {
        case .budgetSpent: .overBudget
        case .budgetBelowMinimum: .budgetBelowMinimum
        case .atMaximum: .atMaximum
        case .playersCollapsed: .collapsed
        case .flapping: .flapping
        case .metricsMissing: .metricsMissing
        case .launchesFail, .provisionerSilent, .terminationsFail, .drainSlow, .auditFails,
            .badRelease, .foreignInstances:
            nil
        }
    }

    /// How long the cause must last before the alarm is raised. A server that has just joined has
    /// sent no metrics yet.
    var raisedAfter: Duration { self == .metricsMissing ? .seconds(60) : .zero }

    /// How long the cause must be gone before the alarm ends. There is a decision every second, and
    /// a load near a limit crosses it again and again.
    var endsAfter: Duration { alert == nil || self == .metricsMissing ? .zero : .seconds(60) }
}

/// A raised alarm with its text.
package struct RaisedAlarm: Equatable, Sendable {
    package var alarm: ScalerAlarm
    /// When this scaler first saw the cause.
    package var since: Moment
    /// One or two sentences with numbers.
    package var text: String
}
