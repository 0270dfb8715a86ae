/// Decides how long an event loop with many players gathers its input, so that one wake-up and one write serve many
/// rooms (docs/decisions/network.md#event-loop).
///
/// No message waits longer than one interval, and one that follows a quiet time does not wait. The pause depends on
/// the players and not on the rate of messages: a few fast clients wait for each answer, so a pause would slow them
/// down and gather nothing.
package struct TurnPacer: Sendable {
    /// The time between two turns while the node has enough CPU.
    package var interval = Duration.zero
    /// The players whom the loop serves.
    package var players = 0
    /// The node's CPU usage, in thousandths of its limit.
    package var cpuPermille = 0
    private var nextTurn = Instant.origin

    /// So many players cause about one message in 5 ms.
    package static let playersMin = 1_000
    /// The interval for players' input at a gateway. A move waits for half of it on average.
    package static let entranceInterval = Duration.milliseconds(3)
    private static let shortagePermille = 750

    package init() {}

    /// Above 75 % of the CPU limit the interval grows, by 10 ms at 90 %. A node that reaches its quota would wait far
    /// longer. Scalers fill servers to 75 %, so this saving remains as their reserve.
    private var extra: Duration {
        .nanoseconds(10_000_000 * min(max(cpuPermille - Self.shortagePermille, 0), 150) / 150)
    }

    package var isActive: Bool {
        players >= Self.playersMin && (interval > .zero || cpuPermille > Self.shortagePermille)
    }

    /// Call this after a turn. Returns the end of the pause, or nil for none.
    package mutating func pause(at now: Instant) -> Instant? {
        guard isActive else { return nil }
        let end = max(nextTurn, now)
        nextTurn = end + interval + extra
        return end > now ? end : nil
    }
}
