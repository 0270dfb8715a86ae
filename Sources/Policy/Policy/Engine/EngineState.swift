package import Core

/// Everything that a decision needs to know about the past.
///
/// The history of the forecasters is not included, because each decision contains its forecast.
package struct EngineState: Equatable, Sendable {
    /// The desired number of instances; `nil` before the first decision. A failed launch never changes it.
    package var target: Int?
    /// The timers of the rules, by the rule's number.
    package var timers: [RuleTimer]
    /// The recent maxima of the desired number. The scaler removes instances only if fewer were
    /// enough during the whole hold time.
    package var highs = StabilizationWindow()
    /// The recent minima of the desired number, for policies that also wait before they add
    /// instances.
    package var lows = StabilizationWindow()
    /// The time since which desired numbers have been recorded.
    package var watchedSince: Moment?
    package var lastOut: Moment?
    package var lastIn: Moment?
    /// When the direction of scaling changed, as far back as the flap guard looks.
    package var reversals: [Moment] = []
    /// The recent number of players, for the collapse guard.
    package var players = StabilizationWindow()
    /// No instance is removed before this time, because players collapsed.
    package var frozenUntil: Moment?
    /// When players collapsed recently.
    package var collapses: [Moment] = []
    /// The current day, counted from 1970, and what its instances have cost so far.
    package var day: Int64 = 0
    package var spent = 0.0
    package var lastDecision: Moment?

    package struct RuleTimer: Equatable, Sendable {
        /// The time since which the condition holds.
        package var since: Moment?
        /// When the rule last changed the number of instances.
        package var fired: Moment?
        /// What the rule measured then; nil once that has improved.
        package var value: Double?
    }

    package init(ruleCount: Int) {
        timers = Array(repeating: RuleTimer(), count: ruleCount)
    }

    /// Converts the times from which the policy's waits are counted. The recorded costs and numbers
    /// of players do not change.
    package mutating func mapTimes(_ map: (Moment) -> Moment) {
        for index in timers.indices {
            timers[index].since = timers[index].since.map(map)
            timers[index].fired = timers[index].fired.map(map)
        }
        highs.mapTimes(map)
        lows.mapTimes(map)
        watchedSince = watchedSince.map(map)
        lastOut = lastOut.map(map)
        lastIn = lastIn.map(map)
        reversals = reversals.map(map)
        frozenUntil = frozenUntil.map(map)
    }
}
