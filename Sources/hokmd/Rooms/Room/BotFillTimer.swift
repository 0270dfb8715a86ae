internal import Game

/// Decides when bots take the free seats of a room that waits for players.
struct BotFillTimer {
    /// When bots take the free seats; nil if they do not.
    var deadline: Milliseconds?
    /// Seats of players who asked the lobby for any table. They get bots even if the room's creator
    /// wanted none.
    var quickSeats: Set<Seat> = []
    /// How long free seats wait for people.
    private let delay: Milliseconds

    init(_ options: TableOptions, now: Milliseconds) {
        delay = Milliseconds(options.botsAfterSeconds ?? RoomSettings.quickBotsAfterSeconds) * 1_000
        if options.botsAfterSeconds != nil { deadline = now + delay }
    }

    /// Starts the timer for a player from the lobby, unless it is running.
    ///
    /// - Returns: false if the seat was added before.
    mutating func addQuickSeat(_ seat: Seat, now: Milliseconds) -> Bool {
        guard quickSeats.insert(seat).inserted else { return false }
        if deadline == nil { deadline = now + delay }
        return true
    }

    /// Stops the timer when the last player from the lobby has left.
    mutating func removeQuickSeats(_ freeSeats: some Sequence<Seat>) {
        quickSeats.subtract(freeSeats)
        if quickSeats.isEmpty { deadline = nil }
    }

    mutating func postpone(by pause: Milliseconds, at now: Milliseconds) {
        if let deadline { self.deadline = min(deadline + pause, now + delay) }
    }

    mutating func cancel() { (deadline, quickSeats) = (nil, []) }
}
