internal import Core

/// Decides when this node makes its next proposal, and in which round. The delays keep several
/// proposers from outbidding each other without end.
struct ProposalSchedule: Sendable {
    /// When a delayed proposal must be considered again.
    var deadline = Instant.never
    /// Since when this node has had a view to propose.
    private var plannedSince: Instant?
    private var notBefore = Instant.origin
    private var highestRound: UInt64 = 0
    /// How many proposals for the next view failed because too many voters disagreed.
    private var rejections = 0

    /// When the planned view may be proposed. `delay` counts from the first call for this plan.
    mutating func dueTime(delay: Duration, now: Instant) -> Instant {
        let since = plannedSince ?? now
        plannedSince = since
        return max(notBefore, since.advanced(by: delay))
    }

    /// Called when there is no view to propose.
    mutating func cancel() { plannedSince = nil }

    /// Called when a new view was chosen.
    mutating func restart(now: Instant) {
        plannedSince = nil
        notBefore = now
        rejections = 0
    }

    mutating func postpone(until time: Instant) { notBefore = max(notBefore, time) }

    mutating func backOff(
        timing: ViewTiming, now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        let factor = Int64.random(in: 1_000...4_000, using: &generator)
        postpone(until: now.advanced(by: timing.backoff * factor / 1_000))
    }

    mutating func recordRejection(timing: ViewTiming, now: Instant) {
        notBefore = now.advanced(by: timing.retryDelay(afterDisagreements: rejections))
        rejections += 1
    }

    mutating func observe(_ ballot: Ballot) { highestRound = max(highestRound, ballot.round) }

    /// A round above every round that this node has used, promised or observed.
    mutating func nextRound(after promised: Ballot) -> UInt64 {
        observe(promised)
        highestRound += 1
        return highestRound
    }
}
