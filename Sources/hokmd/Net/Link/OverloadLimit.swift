public import Core

/// When an event loop of a server or a gateway takes no new tables (docs/decisions/network.md#overload).
public struct OverloadLimit: Sendable {
    /// The longest lasting delay of the loop; zero for no limit.
    public var delayMax = Duration.milliseconds(8)
    /// Fewer players are not the cause of a delay, so refusing others would not help.
    public static let playersMin = 500

    public init() {}

    /// Whether the delay is below half of the limit, or of the default if there is no limit.
    package func hasHeadroom(at delay: Duration) -> Bool {
        delay + delay < (delayMax > .zero ? delayMax : Self().delayMax)
    }

    func isExceeded(by delay: Duration, players: Int) -> Bool {
        players >= Self.playersMin && delayMax > .zero && delay > delayMax
    }
}

/// Applies an `OverloadLimit`, and lets the number of players grow slowly after an overload.
///
/// New players add their load only with their first moves. So all who were refused would get in
/// before the delay rises again.
public struct OverloadGate: Sendable {
    /// Whether new tables are refused.
    public private(set) var isClosed = false
    /// Overloads that follow each other within their recovery count as one.
    private var overload: (start: Instant, end: Instant, players: Int)?

    /// The recovery takes so many times as long as the overload: after a brief one, few players wait.
    private static let recoveryFactor = 10
    private static let recovery = Duration.seconds(2)...Duration.seconds(60)

    public init() {}

    /// Whether there has lately been an overload, so that further players may be refused.
    package var isRecovering: Bool { overload != nil }

    public mutating func update(
        delay: Duration, players: Int, limit: OverloadLimit, now: Instant
    ) {
        isClosed = false
        if let (start, end, playersThen) = overload {
            let wanted = start.duration(to: end).times(Self.recoveryFactor)
            let recovery = min(max(wanted, Self.recovery.lowerBound), Self.recovery.upperBound)
            let progress = end.duration(to: now) / recovery
            if progress < 1 {
                isClosed = Double(players) > Double(playersThen) * (1 + progress * progress)
            } else {
                overload = nil
            }
        }
        if limit.isExceeded(by: delay, players: players) {
            overload = (overload?.start ?? now, now, players)
            isClosed = true
        }
    }
}
