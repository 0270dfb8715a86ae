internal import Game

/// What holds for a room after each change. These rules are checked in production too, so they must
/// be cheap. A room that breaks one ends alone, and that change reaches no player, copy or disk.
struct RoomInvariants {
    // The room before the change.
    private var version: UInt64 = 0
    private var eventCount = 0
    private var owedResult = false

    mutating func begin(_ room: borrowing RoomState) {
        version = room.table.version
        eventCount = room.site?.unstored.count ?? 0
        owedResult = room.site?.sheet != nil
    }

    /// Returns the first rule that the room breaks.
    func brokenRule(in room: borrowing RoomState) -> StaticString? {
        if let rule = room.brokenRule ?? room.table.brokenRule { return rule }
        guard room.table.version >= version else { return "the version never decreases" }
        for index in 0..<4
        where (room.players.places[index].player != nil)
            != (room.position.seats[index]?.isBot == false)
        {
            return "each human at the table is a player of the room"
        }
        for each in room.audience.connections {
            guard let seat = each.seat,
                room.players.places[seat.index].inputs?.session != each.session
            else { continue }
            return "only the session of a seat gets its cards"
        }
        guard let places = room.site?.sheet?.places.count else {
            let isRecorded = !owedResult || (room.site?.unstored.count ?? 0) > eventCount
            return isRecorded ? nil : "a match ends with a result"
        }
        guard places == room.position.seatCount else { return "a result has each seat" }
        return room.position.isOver ? "a match that is over has its result" : nil
    }

    /// What replaces a broken room: an empty table that closes, with what the site was owed before the
    /// change. An order without a result gets `lost`.
    func remains(of broken: RoomState) -> RoomState {
        let table = Table(identity: broken.table.firstIdentity, hasCompany: true)
        var room = RoomState(table, now: broken.now)
        if let tokens = broken.tokens { room.begin(at: broken.now, tokens: tokens) }
        room.site = SiteState(origin: broken.site?.origin)
        if owedResult, let placed = broken.site?.placed { Orders.open(placed, in: &room) }
        room.site?.unstored = Array(broken.site?.unstored.prefix(eventCount) ?? [])
        room.audience = broken.audience
        room.audience.dropHeldMessages()
        room.needsCheckpoint = true
        Results.close(.lost, in: &room)
        return room
    }
}
