internal import Game

/// Limits the chat and the emotes of each seat to what a person types, by the generic cell rate algorithm
/// (ITU-T I.371). The limit belongs to the seat, so that a new connection, name or key does not renew it.
///
/// No record has it: a failover allows one more burst.
struct ChatLimit {
    /// A greeting, an emote and a few short lines may follow each other at once.
    static let burst = 5
    /// The time that a short line takes on a phone.
    static let interval: Milliseconds = 3_000

    /// When each seat would have sent its lines at the steady rate. Empty until the first line.
    private var expected: [Milliseconds] = []

    /// Counts a line, unless it exceeds the limit.
    mutating func allows(_ seat: Seat, now: Milliseconds) -> Bool {
        if expected.isEmpty { expected = Seat.all.map { _ in now } }
        let start = max(expected[seat.index], now)
        guard start - now <= Self.interval * Milliseconds(Self.burst - 1) else { return false }
        expected[seat.index] = start + Self.interval
        return true
    }
}
