internal import Game
internal import Link
internal import PlayerProtocol

/// Carries out a `TableCall`, and sends the `table` message.
enum TableCalls {
    static func perform(_ call: TableCall, by own: Seat, in room: inout RoomState) throws(ErrorCode)
    {
        switch call {
        case .concede(let agrees):
            try requireMatch(in: room)
            Concessions.vote(agrees, by: own, in: &room)
        case .claim:
            try requireMatch(in: room)
            try Claims.playOut(for: own, in: &room)
        case .drawPartners:
            try TableRequests.requireHostBetweenMatches(own, in: room)
            guard room.isOpen, room.position.seatCount == Seat.all.count else { throw .notAllowed }
            // All seats are checked, so that a refusal reveals nothing about the draw.
            try Level1.requireMovable(Seat.all, in: room)
            Matches.start(drawsPartners: true, in: &room)
        case .strength(let strength):
            try TableRequests.requireHostBetweenMatches(own, in: room)
            guard room.isOpen else { throw .notAllowed }
            room.changeNotes { notes, _ in notes.strength = strength }
            room.needsCheckpoint = true
        }
    }

    /// Sends `table` to one session or to all. A room with nothing but defaults sends none.
    ///
    /// - Parameter usual: the strength of this server's bots.
    static func announce(to session: SessionID? = nil, usual: BotStrength, in room: inout RoomState)
    {
        let isConceded = room.table.isConceded
        guard room.notes != nil || usual != .normal || isConceded else { return }
        if session == nil { room.notes?.isOutdated = false }
        let (notes, seats) = (room.notes ?? TableNotes(), room.options.seats)
        let entries = seats.map { notes.entry(on: $0, in: room.position) }
        let message = ServerMessage.table(
            bots: notes.strength ?? usual, tally: entries.map { $0.map { ($0.won, $0.lost) } },
            conceding: seats.filter { entries[$0.index]?.concedes == true }, isConceded: isConceded)
        let receivers = room.audience.connections.filter {
            $0.hasExtras && (session == nil || $0.session == session)
        }
        room.audience.send(message, to: receivers)
    }

    private static func requireMatch(in room: borrowing RoomState) throws(ErrorCode) {
        guard room.position.isRunning else { throw room.position.isOver ? .matchOver : .notStarted }
    }
}
