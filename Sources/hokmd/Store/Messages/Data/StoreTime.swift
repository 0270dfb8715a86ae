internal import Core

/// A time on a clock that the store keeps in its rows, in milliseconds. `Clock` keeps the times of different
/// clocks apart.
public struct StoredTime<Clock>: Hashable, Comparable, Sendable {
    public var milliseconds: Int64

    public init(milliseconds: Int64) { self.milliseconds = milliseconds }

    /// The time at which a store was founded.
    public static var start: Self { Self(milliseconds: 0) }
    /// Earlier, and later, than every time that is reached.
    public static var longAgo: Self { Self(milliseconds: .min) }
    public static var never: Self { Self(milliseconds: .max) }

    public static func < (one: Self, other: Self) -> Bool { one.milliseconds < other.milliseconds }

    public static func + (time: Self, duration: Duration) -> Self {
        Self(milliseconds: time.milliseconds + duration.wholeMilliseconds)
    }

    public static func - (time: Self, duration: Duration) -> Self {
        Self(milliseconds: time.milliseconds - duration.wholeMilliseconds)
    }

    public static func - (later: Self, earlier: Self) -> Duration {
        .milliseconds(later.milliseconds - earlier.milliseconds)
    }
}

/// A time by `StoreHeader.time`.
public typealias StoreTime = StoredTime<StoreHeader>

/// A time by `StoreHeader.scheduleTime`, the clock of the webhooks' attempts.
public typealias ScheduleTime = StoredTime<WebhookEvent>

/// In JSON it is a number.
extension StoredTime: Codable {
    public init(from decoder: any Decoder) throws { milliseconds = try Int64(from: decoder) }

    public func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(milliseconds)
    }
}
