/// Decides how long an event loop with many players pauses between its turns, so that one wake-up and one write
/// serve many rooms (docs/decisions/network.md#event-loop).
///
/// No message waits longer than one interval, and one that follows a quiet time does not wait. The pause depends on
/// the players and not on the rate of messages: a few fast clients wait for each answer, so a pause would slow them
/// down and gather nothing.
package struct TurnPacer: Sendable {
    /// A loop's place on the path of a move.
    package enum Tier: Sendable {
        /// A move passes it twice. The batches that it gathers also spare the servers wake-ups.
        case gateway
        /// A move passes three such loops, and one that is stored at least eight.
        case server

        package var intervalMilliseconds: Int {
            switch self {
            case .gateway: 12
            case .server: 5
            }
        }
    }

    package var tier = Tier.server
    /// The players whom the loop serves.
    package var players = 0
    /// The node's CPU usage, in thousandths of its limit.
    package var cpuPermille = 0
    private var nextTurn = Instant.origin

    /// So many players cause about one message in 5 ms.
    package static let playersMin = 1_000

    package init() {}

    /// Above 75 % of the CPU limit the interval grows, up to three times at 90 %. A node that reaches its
    /// quota would wait far longer. Scalers fill servers to 75 %, so this saving remains as their reserve.
    private var intervalNanoseconds: Int64 {
        let shortage = min(max(cpuPermille - 750, 0), 150)
        return Int64(tier.intervalMilliseconds * 1_000_000 * (75 + shortage) / 75)
    }

    package var isActive: Bool { players >= Self.playersMin }

    /// Lets the next turn follow at once, because this one has left work.
    package mutating func skipPause() { nextTurn = .origin }

    /// Call this after a turn. Returns the end of the pause, or nil for none.
    package mutating func pause(at now: Instant) -> Instant? {
        guard isActive else { return nil }
        let end = max(nextTurn, now)
        nextTurn = Instant(nanoseconds: end.nanoseconds + intervalNanoseconds)
        return end > now ? end : nil
    }
}
