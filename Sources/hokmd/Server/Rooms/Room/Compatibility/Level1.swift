internal import Game
internal import PlayerProtocol
internal import RoomMessages

// Level 1 of the player protocol has no host, no stand-ins and no rematch. A table of level 1 is a
// room with these settings, in which every client counts as one of level 1.
extension TableOptions {
    var level: Int { isLevel2 ? 2 : 1 }
    /// Otherwise the room ends some time after its match.
    var hasRematch: Bool { isLevel2 }
    /// Whether a player who stays offline before the match loses the seat.
    var freesSeatsOfOfflinePlayers: Bool { isLevel2 }
    /// Whether `join` may take a bot's seat between matches.
    var letsPlayersReplaceBots: Bool { isLevel2 }
    /// Players of such a table never change seats, so it does not number them. A token names a seat,
    /// and the seat counts its tokens on from player to player. It also keeps its last session, so
    /// that a `leave` that is resent after a failover gets its answer.
    var bindsTokensToSeats: Bool { !isLevel2 }

    /// The action that seats a player.
    func seating(_ name: String, number: PlayerNumber, picture: UInt8) -> Action {
        bindsTokensToSeats
            ? .sit(name: name) : .change(.seat(name: name, Guest(number: number, picture: picture)))
    }
}

extension Player {
    /// Whether the client can send `start`, `again` and `back`, and can follow a change of seats.
    var hasControls: Bool { level > 1 }
}

/// What a room does for clients of level 1, which lack messages for much that can happen in it.
/// `EventFrame` translates the events for them.
enum Level1 {
    static func code(_ refusal: ErrorCode, for player: Player) -> ErrorCode {
        refusal == .removed && !player.hasControls ? .roomFull : refusal
    }

    /// Refuses a client that could not show the table's house rules.
    static func requireSupport(of options: TableOptions, by arrival: Arrival) throws(ErrorCode) {
        guard options.houseRules.isStandard || arrival.level > 1 else { throw .needsLevel2 }
    }

    /// The seat of a session that rejoins. The room has no record of spectators of level 1, and its
    /// players never move, so the gateway's claim decides.
    static func seat(of session: SessionID, claimed viewer: Viewer, in room: borrowing RoomState)
        throws(ErrorCode) -> Seat?
    {
        guard case .seat(let seat) = viewer else { return nil }
        guard room.players.places[seat.index].inputs?.session == session else { throw .badToken }
        return seat
    }

    /// Whether the session would still be in the room if its link had not been interrupted.
    static func canFollow(_ missed: [PastCommit], on connection: Connection) -> Bool {
        connection.level > 1
            || !missed.contains { $0.isRematch || ($0.changesOptions && connection.seat == nil) }
    }

    /// Refuses a change of these seats if a client of level 1 will play the next match on one.
    static func requireMovable(_ seats: [Seat], in room: borrowing RoomState) throws(ErrorCode) {
        let fixed = room.position.isWaiting ? room.players.seats { !$0.hasControls } : []
        guard !seats.contains(where: fixed.contains) else { throw .seatFixed }
    }

    /// The time for a turn needs no event, since each `turn` event has it.
    static func lacksEvent(from old: TableOptions, to new: TableOptions) -> Bool {
        new.target != old.target || new.houseRules != old.houseRules
    }

    static func dismissAll(_ notice: String, in room: inout RoomState) {
        room.audience.dismiss(ServerMessage.notice(notice)) { $0.level == 1 }
    }

    static func removeBeforeRematch(in room: inout RoomState) {
        dismissAll(ErrorCode.matchOver.text, in: &room)
        for seat in room.players.seats(where: { !$0.hasControls }) { room.vacate(seat) }
    }

    /// A client that is online needs no stand-in, and cannot send `back`.
    static func endStandIns(in room: inout RoomState) {
        guard room.options.hasStandIn else { return }
        for seat in room.players.seats(where: { !$0.hasControls && $0.offlineSince == nil }) {
            room.setAbsence(.present, seat)
        }
    }

    /// Sends a notice instead of `latecomers`.
    static func announce(_ latecomer: Latecomers.Seated, in room: inout RoomState) {
        let text = "\(latecomer.name) took a seat in hand \(latecomer.hand) and sees its cards"
        let receivers = room.audience.connections.filter { $0.level == 1 }
        room.audience.send(ServerMessage.notice(text), to: receivers)
    }
}
