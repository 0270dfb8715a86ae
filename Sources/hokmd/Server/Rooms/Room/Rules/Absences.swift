internal import Core
internal import Game

/// What happens while players are offline or do not act.
enum Absences {
    enum Timeout {
        /// A bot starts to play for the seat's player.
        case standIn(Seat)
        /// Spectators may take the seat.
        case open(Seat)
        /// The seat becomes free before the match.
        case lapse(Seat)
        /// The seat's player replaces the host.
        case host(Seat)
        /// The host has done nothing while others wait.
        case idleHost
        case rematch
    }

    static func nextTimeout(in room: borrowing RoomState) -> (at: Instant, what: Timeout)? {
        var next = room.rematchAt.map { (at: $0, what: Timeout.rematch) }
        // A rematch is not due at a waiting table.
        if let since = room.hostWatch.quiet?.since {
            next = (since + RoomSettings.hostChangesAfter, .idleHost)
        }
        guard room.players.hasAbsent else { return next }
        func consider(_ what: Timeout, at time: Instant) {
            if time < (next?.at ?? .never) { next = (time, what) }
        }
        for seat in Seat.all {
            if let since = room.players[seat]?.absentSince {
                consider(.open(seat), at: since + RoomSettings.seatOpensAfter)
            }
            guard let since = room.players[seat]?.offlineSince else { continue }
            if room.position.isWaiting {
                consider(.lapse(seat), at: since + RoomSettings.seatLapsesAfter)
            } else if canStandIn(for: seat, in: room) {
                consider(.standIn(seat), at: since + RoomSettings.standInAfter)
            }
            if seat == room.position.hostSeat, let next = Hosts.senior(in: room) {
                consider(.host(next), at: since + RoomSettings.hostChangesAfter)
            }
        }
        return next
    }

    static func handle(_ timeout: Timeout, in room: inout RoomState) {
        switch timeout {
        case .standIn(let seat): beginStandIn(for: seat, in: &room)
        case .open(let seat): room.setAbsence(.open, seat)
        case .lapse(let seat): room.lapse(seat)
        case .host(let seat): room.apply(.change(.host), by: seat)
        case .idleHost: Hosts.giveUp(in: &room)
        case .rematch: Matches.startRematch(in: &room)
        }
    }

    /// Handles the end of a turn's time.
    static func missed(
        _ turn: Turn, in room: inout RoomState, using generator: inout some RandomNumberGenerator
    ) {
        guard !waits(for: turn.seat, in: room) else {
            room.site?.attendance.isOverdue = true
            return room.audience.markChanged()
        }
        Bots.play(turn, .normal, as: .timeout, in: &room, using: &generator)
        beginStandIn(for: turn.seat, in: &room)
    }

    /// Whether no bot may move, because the match is paused. Bots first play on to the turn of a
    /// connected player, if there is one. A client that never sends `back` would wait for ever otherwise.
    static func holdsBots(in room: borrowing RoomState) -> Bool {
        guard room.position.isPaused, let turn = room.table.turn, !Playouts.isRunning(in: room)
        else { return false }
        let connected = room.players.seats { $0.offlineSince == nil }
        return connected.isEmpty || connected.contains(turn.seat)
    }

    /// Handles a client that answers no ping.
    static func fellSilent(_ seat: Seat, in room: inout RoomState) {
        if room.site?.placed != nil, room.position.isWaiting {
            return Orders.sendAway(silent: seat, in: &room)
        }
        let awaitsDeal = room.site?.pool != nil && room.terms != nil && room.position.isWaiting
        if awaitsDeal || waits(for: seat, in: room) { room.site?.attendance[seat].isSilent = true }
        beginStandIn(for: seat, in: &room)
    }

    /// Whether no bot may move for the seat's player, whose clock runs instead.
    static func waits(for seat: Seat, in room: borrowing RoomState) -> Bool {
        room.terms?.forfeits == true && room.players[seat] != nil
    }

    static func beginStandIn(for seat: Seat, in room: inout RoomState) {
        if canStandIn(for: seat, in: room) { room.setAbsence(.standIn, seat) }
    }

    private static func canStandIn(for seat: Seat, in room: borrowing RoomState) -> Bool {
        room.options.hasStandIn && room.position.isRunning && !room.position.isPlayedByBot(seat)
            && !waits(for: seat, in: room)
    }
}
