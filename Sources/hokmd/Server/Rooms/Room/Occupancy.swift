internal import Core
internal import Game

/// Counts the players of a room: all who hold a seat, and those among them who are *present*, that
/// is, connected or disconnected for less than `RoomSettings.presenceLasts`.
///
/// Only present players are load. Most of the others have closed their page for good.
struct Occupancy {
    private(set) var seats = 0
    private(set) var present = 0
    /// When the next disconnected player stops being present.
    private(set) var deadline: Instant?
    /// By seat: when its player lost the connection.
    private var offlineSince = InlineArray<4, Instant?>(repeating: nil)

    init() {}

    /// For a room that is restored from its record. The counts follow with the first `update`.
    ///
    /// - Parameter offlineSince: nil if the record does not show it.
    init(now: Instant, offlineSince: (Seat) -> Instant?) {
        for seat in Seat.all {
            self.offlineSince[seat.index] = offlineSince(seat) ?? now - RoomSettings.presenceLasts
        }
    }

    /// When the last player lost the connection, if the room has players and none is present.
    var abandonedSince: Instant? {
        present == 0 ? offlineSince.indices.compactMap { offlineSince[$0] }.max() : nil
    }

    /// - Returns: whether a disconnected player has stopped being present.
    mutating func update(_ position: borrowing Position, now: Instant) -> Bool {
        let isDue = now.hasReached(deadline)
        seats = 0
        present = 0
        deadline = nil
        for index in offlineSince.indices {
            let isPlayer = position.seats[index]?.isBot == false
            if isPlayer { seats += 1 }
            guard isPlayer, position.seats[index]?.isOnline == false else {
                offlineSince[index] = nil
                if isPlayer { present += 1 }
                continue
            }
            let since = offlineSince[index] ?? now
            offlineSince[index] = since
            let until = since + RoomSettings.presenceLasts
            guard until > now else { continue }
            present += 1
            deadline = min(deadline ?? until, until)
        }
        return isDue
    }
}
