internal import Game
internal import Link
internal import PlayerProtocol

/// How a room that was restored from a record continues when its players return.
enum Restarts {
    /// Lets the room's time run again, and deals anew if players have seen a later state than its own.
    ///
    /// - Parameters:
    ///   - version: the latest one that the seat's player has seen.
    ///   - isTrusted: whether a gateway named it. A client may lie to get rid of bad cards, so a second
    ///     player must confirm it.
    /// - Throws: `unavailable` until then.
    static func playerReturns(
        to seat: Seat, from version: UInt64, isTrusted: Bool, in room: inout RoomState
    ) throws(ErrorCode) {
        guard room.restoration.heldUntil != nil else { return }
        guard var doubt = room.restoration.doubt, version > room.table.version else {
            room.restoration.doubt = nil
            return endHold(in: &room)
        }
        doubt.witnesses.insert(seat)
        room.restoration.doubt = doubt
        let players = room.players.seats { $0.offlineSince == nil }.count
        if isTrusted || doubt.witnesses.count >= min(2, players) { return endHold(in: &room) }
        if let session = room.players.places[seat.index].inputs?.session {
            room.audience.beginAwaiting(session, now: room.now)
        }
        throw .unavailable
    }

    static func endHold(in room: inout RoomState) {
        guard room.restoration.heldUntil != nil else { return }
        room.audience.markChanged()
        if let doubt = room.restoration.doubt, !doubt.witnesses.isEmpty {
            room.needsCheckpoint = room.dealAnew(skipping: doubt.skip)
        }
        (room.restoration.heldUntil, room.restoration.doubt) = (nil, nil)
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
