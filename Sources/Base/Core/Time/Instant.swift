/// A point in time that never goes back: nanoseconds since an origin that the driver chooses. It
/// has no relation to the time of day.
public struct Instant: Hashable, Sendable, InstantProtocol {
    public var nanoseconds: Int64

    public init(nanoseconds: Int64) {
        self.nanoseconds = nanoseconds
    }

    public static let origin = Instant(nanoseconds: 0)
    /// Later than every time that is reached.
    public static let never = Instant(nanoseconds: .max)

    public static func < (one: Instant, other: Instant) -> Bool {
        one.nanoseconds < other.nanoseconds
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
}
