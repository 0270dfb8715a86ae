internal import Core
package import Link

/// Finds the alarms that follow from the metrics in the nodes' reports.
///
/// Each node detects them itself, so no report contains them.
package struct ServiceCauses {
    /// The resumes of the last half minute.
    var resumes: (done: Int, failed: Int)
    var lastMinute: Counts
    var slowest: (node: String, seconds: Double)?
    var override: ScalerMetrics.Override?
    /// In milliseconds since 1970.
    var now: Int64

    package init(
        resumes: (done: Int, failed: Int) = (0, 0), lastMinute: Counts = Counts(),
        slowest: (node: String, seconds: Double)? = nil, override: ScalerMetrics.Override? = nil,
        now: Int64
    ) {
        self.resumes = resumes
        self.lastMinute = lastMinute
        self.slowest = slowest
        self.override = override
        self.now = now
    }

    private static let failedShareMax = 0.05
    /// Fewer errors in a minute are no rate, even if a quiet cluster had no other requests.
    private static let serverErrorsMin = 10

    package var all: [AlarmCause] {
        [lockedOut, serverErrors, slow, overridden].compactMap { $0 }
    }

    private var serverErrors: AlarmCause? {
        let errors = lastMinute[.serverErrors]
        guard errors >= Self.serverErrorsMin,
            Double(errors) > Double(lastMinute.requests) * Self.failedShareMax
        else { return nil }
        return .advising(
            .serverErrors,
            "Servers are full or rooms are out of reach: players were refused or disconnected "
                + "\(errors) times in the last minute.")
    }

    private var lockedOut: AlarmCause? {
        let total = resumes.done + resumes.failed
        guard Double(resumes.failed) > Double(total) * Self.failedShareMax else { return nil }
        return .advising(
            .playersLockedOut,
            "Players cannot return to their seats: \(resumes.failed) of \(total) attempts failed "
                + "in the last 30 s.")
    }

    private var slow: AlarmCause? {
        guard let slowest, slowest.seconds > AlarmKind.slowAnswerSeconds else { return nil }
        return .advising(
            .answersSlow,
            "One move in a hundred on \(slowest.node) takes \(Int(slowest.seconds * 1_000)) ms "
                + "or longer.", about: [slowest.node])
    }

    private var overridden: AlarmCause? {
        guard let override else { return nil }
        let end = override.until.map { RFC3339.text(nanoseconds: $0 * 1_000_000).prefix(16) }
            .map { "\($0.prefix(10)) \($0.suffix(5)) UTC" }
        return AlarmCause(
            .policyOverridden,
            "\(override.by ?? "An operator") switched the policy to \(override.policy), until "
                + "\(end ?? "the policy file changes").",
            age: .milliseconds(max(0, now - override.since)))
    }
}
