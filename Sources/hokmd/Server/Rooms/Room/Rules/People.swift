internal import Core
internal import Game
internal import PlayerProtocol

/// Lets clients recognise a person, whatever the person's name, seat, connection or table.
enum People {
    /// A number that every JSON reader keeps exactly.
    private static let numberMask: UInt64 = (1 << 48) - 1

    /// A key lets its holder return to a seat, so the number must not reveal it, nor a user's ID.
    /// No player knows the cluster's lineage.
    static func number(of key: UInt64, user: String?, in room: borrowing RoomState) -> UInt64 {
        var writer = WireWriter()
        writer.fixed(room.tokens?.lineage ?? 0)
        // A user's key differs in each room.
        writer.fixed(user == nil ? key : 0)
        writer.text(user ?? "")
        return ShortHash.number(of: writer.bytes) & numberMask
    }

    /// Sends the players' numbers and badges to the sessions that lack them. A player who has been alone needs no number.
    static func announce(in room: inout RoomState) {
        guard exchange(&room.arePeopleOutdated, with: false) else { return }
        let ofSpectators = room.spectators.all.map { number(of: $0.key, user: $0.user, in: room) }
        room.spectators.setNumbers(ofSpectators)
        let badges = room.options.seats.map { room.site?.traits(of: room.players[$0]?.key)?.badge }
        let hasBadge = badges.contains { $0 != nil }
        guard room.players.latestNumber > 1 || room.spectators.wasWatched || hasBadge else {
            return
        }
        let numbers = room.options.seats.map { seat in
            room.players[seat].map { number(of: $0.key, user: room.site?.user($0.key), in: room) }
        }
        room.audience.announce(.people(numbers, badges), now: room.now)
    }
}
