/// A point in time that never goes back: nanoseconds since an origin that the driver chooses. It
/// has no relation to the time of day.
public struct Instant: Hashable, Sendable, InstantProtocol {
    public var nanoseconds: Int64

    @inlinable
    public init(nanoseconds: Int64) {
        self.nanoseconds = nanoseconds
    }

    @inlinable public static var origin: Instant { Instant(nanoseconds: 0) }
    /// Later than every time that is reached.
    @inlinable public static var never: Instant { Instant(nanoseconds: .max) }
    /// Earlier than every time that is reached.
    @inlinable public static var longAgo: Instant { Instant(nanoseconds: .min) }

    public static func < (one: Instant, other: Instant) -> Bool {
        one.nanoseconds < other.nanoseconds
    }

    /// Whether there is a deadline, and this time is at it or after it.
    @inlinable
    public func hasReached(_ deadline: Instant?) -> Bool {
        guard let deadline else { return false }
        return deadline.nanoseconds <= nanoseconds
    }

    @inlinable
    public static func + (time: Instant, duration: Duration) -> Instant {
        Instant(nanoseconds: time.nanoseconds + duration.nanoseconds)
    }

    @inlinable
    public static func += (time: inout Instant, duration: Duration) { time = time + duration }

    @inlinable
    public static func - (time: Instant, duration: Duration) -> Instant {
        Instant(nanoseconds: time.nanoseconds - duration.nanoseconds)
    }

    @inlinable
    public static func - (later: Instant, earlier: Instant) -> Duration {
        .nanoseconds(later.nanoseconds - earlier.nanoseconds)
    }

    /// The start of the millisecond. Rooms and the store count in these, as their formats do.
    public var roundedToMilliseconds: Instant {
        Instant(nanoseconds: nanoseconds / 1_000_000 * 1_000_000)
    }

    public func advanced(by duration: Duration) -> Instant {
        Instant(nanoseconds: nanoseconds + duration.nanoseconds)
    }

    public func duration(to other: Instant) -> Duration {
        .nanoseconds(other.nanoseconds - nanoseconds)
    }
}

extension Duration {
    /// Multiplies in 64 bits. The `*` operator of `Duration` uses 128 bits and is slower.
    @inlinable
    public func times(_ count: Int) -> Duration {
        count == 1 ? self : .nanoseconds(nanoseconds * Int64(count))
    }

    /// The duration in whole nanoseconds. It must be shorter than 292 years.
    @inlinable
    public var nanoseconds: Int64 {
        let whole = attoseconds
        // Durations below nine seconds fit into 64 bits, and a 64-bit division is many times faster
        // than a 128-bit one.
        let word = Int64(truncatingIfNeeded: whole)
        if Int128(word) == whole { return word / 1_000_000_000 }
        return Int64(whole / 1_000_000_000)
    }

    /// The duration in milliseconds, rounded towards zero.
    @inlinable
    public var wholeMilliseconds: Int64 {
        let whole = attoseconds
        let word = Int64(truncatingIfNeeded: whole)
        if Int128(word) == whole { return word / 1_000_000_000_000_000 }
        return Int64(whole / 1_000_000_000_000_000)
    }

    package var inSeconds: Double { Double(wholeMilliseconds) / 1000 }
}
