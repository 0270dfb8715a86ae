internal import Game
internal import PlayerProtocol
internal import RoomMessages

/// Tells the clients what a room's `TableNotes` contain.
enum TableMessage {
    /// Sends `table` to one session or to all. A room with nothing but defaults sends none.
    ///
    /// - Parameter usual: the strength of this server's bots.
    static func announce(to session: SessionID? = nil, usual: BotStrength, in room: inout RoomState)
    {
        let isConceded = room.table.isConceded
        guard room.notes != nil || usual != .normal || isConceded else { return }
        if session == nil { room.notes?.isOutdated = false }
        let notes = room.notes ?? TableNotes()
        let seats = room.options.seats
        let entries = seats.map { notes.entry(on: $0, in: room.position) }
        let message = ServerMessage.table(
            bots: notes.strength ?? usual, tally: entries.map { $0.map { ($0.won, $0.lost) } },
            conceding: seats.filter { entries[$0.index]?.concedes == true }, isConceded: isConceded)
        let receivers = room.audience.connections.filter {
            session == nil || $0.session == session
        }
        room.audience.send(message, to: receivers)
    }
}
