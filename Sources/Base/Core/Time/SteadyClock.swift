/// A time of day that never jumps. Whatever expires must have expired by this clock and by the
/// system's, so a wrong system clock deletes nothing (docs/decisions/store.md#clocks).
///
/// It advances with the monotonic clock, and slews towards the system's clock: at twice the speed
/// while it is behind, and at half the speed while it is ahead. So a system clock that is a year
/// ahead for ten seconds makes data ten seconds older.
package struct SteadyClock: Equatable, Sendable {
    /// How far the system's clock is ahead of this one; negative if it is behind.
    package private(set) var lead: Duration

    /// A smaller difference is a correction, and is followed at once.
    private static let stepMax = Duration.seconds(60)

    package init(lead: Duration = .zero) { self.lead = lead }

    /// - Parameters:
    ///   - elapsed: the time that has really passed.
    ///   - shown: how far the system's clock has moved meanwhile.
    package mutating func advance(by elapsed: Duration, shown: Duration) {
        lead += shown - elapsed
        lead = lead > .zero ? max(.zero, lead - elapsed) : min(.zero, lead + elapsed / 2)
        if max(lead, .zero - lead) <= Self.stepMax { lead = .zero }
    }

    /// How far the system's clock may be ahead. A check for expiry subtracts this from it.
    package var ahead: Duration { max(.zero, lead) }
}

/// The system's clock and the `SteadyClock` at one moment, in seconds since 1970.
public struct ClockReading: Equatable, Sendable {
    public let system: Int64
    public let steady: Int64

    public init(system: Int64, steady: Int64) {
        self.system = system
        self.steady = steady
    }

    /// The time that a check for expiry uses.
    public var earliest: Int64 { min(system, steady) }
    /// The time at which a new lifetime starts.
    public var latest: Int64 { max(system, steady) }
}
