internal import Core
internal import Game

/// Limits the chat and the emotes of each seat to what a person types. The limit belongs to the seat, so
/// that a new connection, name or key does not renew it.
///
/// No record has it: a failover allows one more burst.
struct ChatLimit {
    /// A greeting, an emote and a few short lines may follow each other at once.
    static let burst = 5
    /// The time that a short line takes on a phone.
    private static let interval = Duration.seconds(3)

    /// One for each seat. Empty until the first line.
    private var rates: [CellRate] = []

    /// Counts a line, unless it exceeds the limit.
    mutating func allows(_ seat: Seat, now: Instant) -> Bool {
        if rates.isEmpty {
            rates = Seat.all.map { _ in
                CellRate(interval: Self.interval, burst: Self.burst)
            }
        }
        return rates[seat.index].allows(at: now)
    }
}
