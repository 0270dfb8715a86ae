public import Core

/// Decides when to dial a node. The first attempt is immediate. The waits after failures double and
/// are partly random, so that nodes which lost the same peer do not all dial it at the same moment.
public struct Redial: Equatable, Sendable {
    public enum State: Equatable, Sendable {
        case waiting(until: Instant)
        case trying
        case up(since: Instant)
    }

    public private(set) var state: State
    /// The number of attempts since the last link that lasted.
    public private(set) var failures = 0
    private let timing: LinkTiming

    public init(timing: LinkTiming, now: Instant) {
        self.timing = timing
        state = .waiting(until: now)
    }

    /// When `begin` must be called next.
    public var deadline: Instant {
        if case .waiting(let until) = state { until } else { .never }
    }

    /// Returns whether to dial now.
    public mutating func begin(now: Instant) -> Bool {
        guard case .waiting(let until) = state, until <= now else { return false }
        state = .trying
        return true
    }

    public mutating func succeeded(now: Instant) {
        state = .up(since: now)
    }

    /// Handles a failed attempt or the end of a link.
    public mutating func ended(now: Instant, using generator: inout some RandomNumberGenerator) {
        if case .up(let since) = state, since.advanced(by: timing.steady) <= now { failures = 0 }
        let longest = Backoff(from: timing.retryMin, upTo: timing.retryMax).wait(after: failures)
        let wait = Int64.random(
            in: (longest.nanoseconds / 2)...longest.nanoseconds, using: &generator)
        failures += 1
        state = .waiting(until: now.advanced(by: .nanoseconds(wait)))
    }

    /// Allows an immediate attempt, because the node has a new address.
    public mutating func resetBackoff(now: Instant) {
        failures = 0
        if case .waiting = state { state = .waiting(until: now) }
    }
}
