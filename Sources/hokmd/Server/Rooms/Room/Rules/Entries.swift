internal import Game
internal import PlayerProtocol

/// Lets the match of a pool begin only when the store has used the entries of all its users.
///
/// The full table becomes an order in the store, in one commit with its entries. So an entry is in at most one
/// match, and that match gets a result, even if its room is lost.
enum Entries {
    /// Whether the store has yet to answer. The table takes no other user meanwhile.
    static func arePending(in room: borrowing RoomState) -> Bool {
        guard let site = room.site, !site.entries.isEmpty else { return false }
        return site.unstored.contains { $0.event == .ordered }
    }

    /// Records the entry of a user whom the matchmaker has sent to this seat.
    static func note(_ user: SignedUser?, on seat: Seat, in room: inout RoomState) {
        guard room.terms != nil, room.position.isWaiting else { return }
        room.site?.entries.removeAll { $0.seat == seat }
        guard let user, let id = user.entry?.id else { return }
        room.site?.entries.append(SiteState.Entry(seat: seat, user: user.id, id: id))
    }

    /// Sends the entries of a full table to the store.
    ///
    /// - Returns: false if the table has none, and so may begin.
    static func holdMatch(in room: inout RoomState) -> Bool {
        guard room.terms != nil else { return false }
        if arePending(in: room) { return true }
        let seats = room.players.seats { _ in true }
        room.site?.entries.removeAll { !seats.contains($0.seat) }
        return room.site?.entries.isEmpty == false && Results.add(.ordered, in: &room)
    }

    /// Handles the store's answer.
    ///
    /// - Parameter closed: the entries that can't be used any more. If there is one, the store has used none.
    static func settle(closed: [String], in room: inout RoomState) {
        guard let site = room.site, site.closing == nil else { return }
        guard closed.isEmpty else {
            let seats = site.entries.filter { closed.contains($0.id) }.map(\.seat)
            room.audience.dismiss(ServerMessage.badEntry) { $0.seat.map(seats.contains) == true }
            for seat in seats where room.players[seat] != nil { room.vacate(seat) }
            if Pools.endWait(in: &room) { room.seatBots() }
            return
        }
        let journal = MatchJournal(room.options, start: room.wallClock)
        let sheet = MatchSheet(match: 1, places: MatchJSON.places(of: room), journal: journal)
        room.site?.sheet = sheet
        // A user has gone during the commit. The result lets the site refund all entries.
        guard room.position.freeSeats.isEmpty, Pools.goneSeats(in: room).isEmpty else {
            return Results.close(.noShow, in: &room)
        }
        Matches.start(in: &room)
        Results.announceStart(in: &room)
    }
}
