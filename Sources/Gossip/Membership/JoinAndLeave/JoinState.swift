internal import Core

/// Whether this node has joined other members, and when it contacts its seeds next.
struct JoinState: Sendable {
    var hasJoined = false
    /// How often the seeds were contacted before this node joined.
    private(set) var attempts = 0
    private(set) var nextAttempt: Instant

    init(now: Instant) { nextAttempt = now }

    mutating func scheduleAttempt(timing: Timing, now: Instant, using generator: inout Randomness) {
        if !hasJoined { attempts += 1 }
        let wait =
            hasJoined
            ? timing.seedsJoined
            : min(timing.seedsJoined, timing.seedsJoining * (1 + attempts / 10))
        nextAttempt = now.advanced(by: generator.duration(in: (wait / 2)...(wait * 3 / 2)))
    }
}
