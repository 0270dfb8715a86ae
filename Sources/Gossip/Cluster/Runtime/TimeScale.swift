public import Core
public import NIOCore

/// The speed of a node's clock, for tests of whole clusters.
///
/// The event loops read the clock and set timers with it, so all durations of their state machines
/// are scaled alike. The network, the disk and the time of day are not scaled. All nodes of a
/// cluster must use the same scale.
public struct TimeScale: Hashable, Comparable, Sendable {
    /// The real seconds in one second of the node. 0.2 makes everything five times as fast.
    public let factor: Double

    public static let real = TimeScale(1)

    public init(_ factor: Double) {
        precondition(factor > 0, "a time scale must be greater than 0")
        self.factor = factor
    }

    public static func < (one: TimeScale, other: TimeScale) -> Bool { one.factor < other.factor }

    /// Converts a real time to the node's time.
    public func instant(_ time: NIODeadline) -> Instant {
        let nanoseconds = time.uptimeNanoseconds
        guard self != .real else { return Instant(nanoseconds: Int64(clamping: nanoseconds)) }
        return Instant(nanoseconds: Self.clamped(Double(nanoseconds) / factor))
    }

    /// The node's present time, as rooms and the store count it.
    public var millisecondNow: Instant { instant(.now()).roundedToMilliseconds }

    /// Converts a time of the node to a real time.
    public func deadline(_ instant: Instant) -> NIODeadline {
        guard self != .real else {
            return .uptimeNanoseconds(UInt64(clamping: instant.nanoseconds))
        }
        return .uptimeNanoseconds(
            UInt64(clamping: Self.clamped(Double(instant.nanoseconds) * factor)))
    }

    /// Converts a duration of the node to a real duration.
    public func duration(_ duration: Duration) -> Duration {
        self == .real ? duration : duration * factor
    }

    public func amount(_ duration: Duration) -> TimeAmount {
        TimeAmount(self.duration(duration))
    }

    private static func clamped(_ nanoseconds: Double) -> Int64 {
        Int64(exactly: nanoseconds.rounded()) ?? (nanoseconds > 0 ? .max : 0)
    }
}
