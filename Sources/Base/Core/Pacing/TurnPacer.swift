/// Decides how long an event loop with many players pauses between its turns, so that one wake-up and one write
/// serve many rooms (docs/decisions/network.md#event-loop).
///
/// No message waits longer than one interval, and one that follows a quiet time does not wait. The pause depends on
/// the players and not on the rate of messages: a few fast clients wait for each answer, so a pause would slow them
/// down and gather nothing.
package struct TurnPacer: Sendable {
    /// The players whom the loop serves.
    package var players = 0
    /// The node's CPU usage, in thousandths of its limit.
    package var cpuPermille = 0
    private var nextTurn = Instant.origin

    /// A move passes five loops, and no card player notices five times this.
    package static let interval = Duration.milliseconds(5)
    /// So many players cause about one message in each interval.
    package static let playersMin = 1_000

    package init() {}

    /// Above 75 % of the CPU limit the interval grows, up to three times at 90 %. A node that reaches its
    /// quota would wait far longer. Scalers fill servers to 75 %, so this saving remains as their reserve.
    private var presentInterval: Duration {
        let shortage = min(max(cpuPermille - 750, 0), 150)
        return Self.interval + Self.interval * shortage / 75
    }

    package var isActive: Bool { players >= Self.playersMin }

    /// Call this after a turn that has left no work. Returns the end of the pause, or nil for none.
    package mutating func pause(at now: Instant) -> Instant? {
        guard isActive else { return nil }
        let end = max(nextTurn, now)
        nextTurn = end.advanced(by: presentInterval)
        return end > now ? end : nil
    }
}
