internal import Core
internal import Game
internal import Link
internal import PlayerProtocol

/// The rules of a match that a site has ordered: who sits where, and when it starts. `Forfeits` has
/// the rules of absence from then on.
enum Orders {
    /// Prepares a new room for its users.
    static func open(_ placed: PlacedOrder, in room: inout RoomState) {
        let order = placed.order
        let places = order.seats.map { place in
            MatchSheet.Place(person: place.user.map { MatchSheet.Person(user: $0) })
        }
        let journal = MatchJournal(room.options, start: placed.time)
        let sheet = MatchSheet(match: 1, places: places, journal: journal)
        room.site = SiteState(origin: .order(placed), sheet: sheet)
        room.seatBots(except: order.userSeats)
    }

    /// The seat that the order names for a signed user.
    static func seat(of key: UInt64, in room: borrowing RoomState) -> Seat? {
        guard let order = room.site?.placed?.order else { return nil }
        return order.userSeats.first { order.seats[$0.index].user.map(room.key(ofUser:)) == key }
    }

    /// Starts the match when all its users are connected, and counts the time until then.
    static func update(in room: inout RoomState) {
        guard room.position.isWaiting, room.site?.sheet != nil, let order = room.site?.placed?.order
        else { return }
        guard order.userSeats.contains(where: { Results.isAbsent($0, in: room) }) else {
            return start(in: &room)
        }
        room.count(.join)
    }

    /// Decides about a match whose users have not all been connected at once within its time.
    static func endWait(in room: inout RoomState) {
        guard let order = room.site?.placed?.order else { return }
        // A user who reloads the page at this moment has come.
        let missing = order.userSeats.filter { seat in
            guard let player = room.players[seat] else { return true }
            return player.offlineSince.map { room.now - $0 >= RoomSettings.standInAfter } ?? false
        }
        let hasUser = missing.count < order.userSeats.count
        guard !missing.isEmpty, order.onAbsence == .forfeit || !hasUser else {
            return start(in: &room)
        }
        Results.close(
            .noShow, winner: hasUser ? Forfeits.winner(without: missing, in: room) : nil,
            by: order.onAbsence == .forfeit ? missing : [], in: &room)
    }

    private static func start(in room: inout RoomState) {
        Matches.start(in: &room)
        Results.announceStart(in: &room)
    }
}
