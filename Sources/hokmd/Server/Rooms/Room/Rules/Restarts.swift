internal import Game
internal import PlayerProtocol

/// How a room that was restored from a record continues when its players return.
enum Restarts {
    /// Lets the room's time run again.
    static func endHold(in room: inout RoomState) {
        if room.restoration.heldUntil.take() != nil { room.audience.markChanged() }
    }

    /// Tells a player why the hand is not the one that the player last saw. A client that has lost its
    /// version is told once.
    static func explain(to connection: Connection, from version: UInt64, in room: inout RoomState) {
        guard room.restoration.isDealtAnew, let seat = connection.seat,
            version < room.table.history.baseVersion
        else { return }
        let bit: UInt8 = 1 << seat.rawValue
        guard version > 0 || room.restoration.informed & bit == 0 else { return }
        room.restoration.informed |= bit
        room.audience.send(
            ServerMessage.notice(Restoration.notice, code: "dealt_anew"), to: [connection])
    }
}
