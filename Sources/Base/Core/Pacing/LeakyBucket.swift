/// The state of every rate limit: a debt that each use raises, and that the passing time pays.
///
/// This is the generic cell rate algorithm (ITU-T I.371). A use costs a time, so a cost of 50 ms allows 20 uses a
/// second. The largest debt that the caller allows decides how large a burst may be.
public struct LeakyBucket: Equatable, Sendable {
    /// When the debt will be paid.
    @usableFromInline var paidAt = Instant.origin

    @inlinable public init() {}

    /// A bucket that has this debt at this time.
    @inlinable public init(debt: Duration, at now: Instant) { paidAt = now + debt }

    @inlinable public func debt(at now: Instant) -> Duration { max(paidAt, now) - now }

    /// Counts a use, whatever the debt is.
    @inlinable public mutating func add(_ cost: Duration, at now: Instant) {
        paidAt = max(paidAt, now) + cost
    }

    /// Takes a cost back. It needs no clock.
    @inlinable public mutating func refund(_ cost: Duration) {
        paidAt = max(.origin, paidAt - cost)
    }

    /// Counts a use, unless the debt would then exceed `debtMax`.
    @inlinable public mutating func take(_ cost: Duration, debtMax: Duration, at now: Instant)
        -> Bool
    {
        let end = max(paidAt, now) + cost
        guard end <= now + debtMax else { return false }
        paidAt = end
        return true
    }
}
