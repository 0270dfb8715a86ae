package import YAML

/// A policy of the file with its name and position.
package struct NamedPolicy: Equatable, Sendable {
    package let name: String
    package let mark: SourcePosition
    package let body: PolicyBody
}

/// A method of scaling with its settings.
package indirect enum PolicyBody: Equatable, Sendable {
    case thresholds(Thresholds)
    case target(TargetTracking)
    case buffer(Buffer)
    case predictive(Predictive)
    case chain([ChainLink])
    case fixed(Int)
    /// A reference to another policy of the file.
    case named(String)
}

/// Scales by rules whose conditions must hold for some time.
package struct Thresholds: Equatable, Sendable {
    package var cooldownUp: Duration
    package var cooldownDown: Duration
    package var rules: [Rule]
}

/// A threshold rule: a condition, and how many instances to add or remove when it holds.
package struct Rule: Equatable, Sendable {
    /// Identifies the rule within the file: `thresholds/cpu-emergency`.
    package let id: String
    package let name: String
    package let mark: SourcePosition
    package let condition: Condition
    /// How long the condition must hold.
    package let hold: Duration
    /// The number of instances to add, or to remove if negative.
    package let change: Int
    /// Whether this is an emergency rule, which applies under every policy and ignores cooldowns.
    package let ignoresCooldown: Bool

    /// Whether a timer of this rule can continue for the other one.
    func isSame(as other: Rule) -> Bool {
        id == other.id && condition == other.condition && hold == other.hold
            && change == other.change && ignoresCooldown == other.ignoresCooldown
    }
}

/// Keeps metrics at their target values. The target that needs the most instances counts.
package struct TargetTracking: Equatable, Sendable {
    package struct Target: Equatable, Sendable {
        package let metric: Expression
        package let text: String
        package let value: Double
    }

    package var targets: [Target]
    /// The fraction, 0…1, by which a metric may differ from its target without a change.
    package var tolerance: Double
    package var stabiliseUp: Duration
    package var stabiliseDown: Duration
}

/// Keeps free capacity for additional players.
package struct Buffer: Equatable, Sendable {
    package var of: Expression
    package var free: Expression
    package var text: String
    /// How long fewer instances must have been enough before any is removed.
    package var hold: Duration
}

/// Scales by a forecast and takes the forecast's own error into account.
package struct Predictive: Equatable, Sendable {
    /// Identifies the forecast within the file, so that it keeps its history after a reload.
    package let id: String
    package var metric: Expression
    package var metricText: String
    package var models: [ForecastModel]
    package var history: Duration
    package var quantile: Double
    package var quantileIn: Double
    /// How much history the forecast needs before it is used.
    package var historyMin: Duration
    /// The largest mean error, as a fraction of the level, with which the forecast is used.
    package var errorMax: Double
    package var leadOut: Expression
    package var leadIn: Expression
    package var cushion: Double
    package var band: Double
    /// How long fewer instances must have been enough before any is removed.
    package var hold: Duration
    /// How long after a scale-out no instance is removed.
    package var settle: Duration
    /// The minimum number of instances, as determined by another policy.
    package var floor: PolicyBody
    /// The policy that decides while the forecast cannot be used.
    package var fallback: PolicyBody
}

/// A forecast model. Each uses only past values.
package enum ForecastModel: String, CaseIterable, Hashable, Sendable {
    /// The value stays the same.
    case persist
    /// The trend of the last minutes continues.
    case trend
    /// Holt–Winters with two seasons, a day and a week.
    case holtWinters
    /// The value changes as it did at this time on previous days.
    case daily
    /// The value changes as it did at this time in previous weeks.
    case weekly
}

/// A link of a chain. The first link that is active determines the policy.
package struct ChainLink: Equatable, Sendable {
    package let id: String
    /// When the link is active; `nil` means always.
    package let schedule: Schedule?
    package let body: PolicyBody
}
