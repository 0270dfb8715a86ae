internal import Core
internal import Game
internal import RoomMessages

/// The ways in which a session leaves a room without an input.
enum Departures {
    /// Removes a session whose socket closed. Its player keeps the seat and is shown as offline.
    /// For a session that is awaited, `giveUp` does that later.
    static func detach(_ gateway: GatewayID, _ session: SessionID, in room: inout RoomState) {
        guard let connection = room.audience.connection(gateway, session) else { return }
        room.audience.remove(session)
        if room.spectators.remove(session) != nil { room.audience.markChanged() }
        if let seat = connection.seat { room.setOnline(false, seat) }
    }

    /// Frees the seat or the place in line of a session whose socket closed before the answer.
    static func withdraw(_ session: SessionID, in room: inout RoomState) {
        if room.spectators.remove(session) != nil {
            room.audience.remove(session)
            room.audience.markChanged()
        }
        guard let seat = room.players.seat(of: session) else { return }
        room.audience.remove(session)
        // A signed user needs no token to return, and may have played on another device.
        let isUser = room.players[seat].map { room.isUser($0.key) } ?? false
        if isUser, !room.position.isWaiting || room.site?.placed != nil {
            return room.setOnline(false, seat)
        }
        room.vacate(seat)
    }

    /// When the room stops waiting for the first session whose link was lost.
    static func giveUpTime(in room: borrowing RoomState) -> Instant? {
        guard let until = room.audience.awaited.first?.until else { return nil }
        let mayForfeit = room.terms?.forfeits == true && !room.position.isOver
        return mayForfeit ? until + RoomSettings.absenceWithStakeExtra : until
    }

    /// Stops waiting for a session whose link was lost, and shows its player as offline.
    static func giveUp(_ session: SessionID, in room: inout RoomState) {
        room.audience.stopAwaiting(session)
        if let seat = room.players.seat(of: session) { room.setOnline(false, seat) }
    }
}
