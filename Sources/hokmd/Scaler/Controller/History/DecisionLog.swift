internal import Core
internal import Policy

/// The recent decisions of the policy, for reports and as the reason of actions.
struct DecisionLog: Sendable {
    /// The newest last.
    private(set) var recorded: [Decision] = []
    /// The last decision, whether it was recorded or not; nil while this scaler is not active.
    var latest: Decision?
    /// The reason for launches and drains: the text of the last decision that changed the target.
    /// It stays until as many servers exist as that decision asked for.
    private(set) var reason = ""
    private var recordedAt: Moment?

    /// Records a decision if it differs from the last recorded one, and otherwise one per interval.
    ///
    /// - Parameter present: the number of servers that are ready or starting.
    /// - Returns: whether it was recorded.
    mutating func add(_ decision: Decision, present: Int, interval: Duration) -> Bool {
        let hasNewMode = exchange(&latest, with: decision)?.outcome.acts != decision.outcome.acts
        if decision.target != decision.current || present == decision.current || hasNewMode {
            reason = decision.line
        }
        // A dry run repeats its change in each decision, since no server follows it.
        let isRepeated = !decision.outcome.acts && decision.rule == recorded.last?.rule
        let makesChange = decision.target != decision.current && !isRepeated
        if let last = recorded.last, let recordedAt, decision.time - recordedAt < interval,
            !makesChange, decision.target == last.target,
            decision.outcome.acts == last.outcome.acts,
            decision.outcome.alerts == last.outcome.alerts,
            decision.outcome.limits.map(\.step) == last.outcome.limits.map(\.step)
        {
            return false
        }
        recordedAt = decision.time
        if recorded.count == ScalerLimits.decisionsMax { recorded.removeFirst() }
        recorded.append(decision)
        return true
    }

    mutating func mapTimes(_ map: (Moment) -> Moment) { recordedAt = recordedAt.map(map) }
}
