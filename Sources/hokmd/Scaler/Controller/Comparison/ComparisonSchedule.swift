internal import Core

/// Decides when policies are compared, and holds the latest result.
struct ComparisonSchedule: Sendable {
    private(set) var latest: PolicyComparison?
    private var startedAt: Moment?
    /// How often the policy file has changed: until now, before `latest` began, and before the
    /// running comparison began. The last one is nil while none runs.
    private var edits = 0
    private var editsOfLatest = 0
    private var editsOfRunning: Int?

    /// The time of day in UTC.
    private static let dailyAt = Duration.seconds(4 * 3_600)
    private static let intervalMin = Duration.seconds(3_600)

    /// Whether `latest` is about an earlier version of the policy file.
    var isOutdated: Bool { edits != editsOfLatest }

    mutating func policyChanged() { edits += 1 }

    /// - Returns: whether the caller must run a comparison and then call `finish`.
    mutating func begin(at now: Moment, recordedMinutes: Int, hasCriticalAlarm: Bool) -> Bool {
        guard editsOfRunning == nil, recordedMinutes >= PolicyComparison.historyMin,
            !hasCriticalAlarm
        else { return false }
        if let startedAt, startedAt <= now {
            let isNewDay = (now - Self.dailyAt).day != (startedAt - Self.dailyAt).day
            guard now - startedAt >= Self.intervalMin, isNewDay || isOutdated || latest == nil
            else { return false }
        }
        startedAt = now
        editsOfRunning = edits
        return true
    }

    /// A comparison that finished no policy in time does not replace the one before it.
    mutating func finish(_ comparison: PolicyComparison) {
        if !comparison.rows.isEmpty {
            latest = comparison
            editsOfLatest = editsOfRunning ?? 0
        }
        editsOfRunning = nil
    }
}
