internal import Core

/// Measures a client's connection by its answers to pings. Proxies pass them on, and browsers answer also
/// for a hidden page.
struct PingTimes {
    /// When the oldest unanswered ping was sent.
    private(set) var sentAt = Instant.never
    /// A moving average of the answers that were no stall, in seconds.
    private(set) var roundTrip: Float?
    private var stall: Duration?

    /// An answer that takes this long is noticed by the player.
    private static let stallMin = Duration.seconds(1)

    mutating func sent(now: Instant) { sentAt = min(sentAt, now) }

    /// Forgets the ping that is under way, because the gateway may be the one that is late.
    mutating func discard() { sentAt = .never }

    /// - Returns: whether the answer has ended a stall.
    mutating func answered(now: Instant) -> Bool {
        guard sentAt != .never else { return false }
        let time = now - exchange(&sentAt, with: .never)
        guard time < Self.stallMin else {
            stall = time
            return true
        }
        let seconds = Float(time / .seconds(1))
        roundTrip = roundTrip.map { $0 + (seconds - $0) / 4 } ?? seconds
        return false
    }

    /// Handles the end of the connection, which ends a stall too.
    mutating func closed(now: Instant) {
        if sentAt < now - Self.stallMin { _ = answered(now: now) }
    }

    mutating func takeStall() -> Duration? { stall.take() }
}
