internal import Core
internal import Game

/// Lets clients recognise a person at one table, whatever the person's name, seat or connection.
enum People {
    /// A number that every JSON reader keeps exactly.
    private static let numberMask: UInt64 = (1 << 48) - 1

    /// A key lets its holder return to a seat, so the number must not reveal it. It differs in each room.
    static func number(of key: UInt64, in room: borrowing RoomState) -> UInt64 {
        var writer = WireWriter()
        writer.fixed(key)
        writer.fixed(room.instance)
        return ShortHash.number(of: writer.bytes) & numberMask
    }

    /// Sends the players' numbers to the sessions that lack them. A player who has been alone needs none.
    static func announce(in room: inout RoomState) {
        guard exchange(&room.arePeopleOutdated, with: false),
            room.players.latestNumber > 1 || room.spectators.wasWatched,
            room.audience.connections.contains(where: \.hasExtras)
        else { return }
        let numbers = room.options.seats.map { seat in
            room.players[seat].map { number(of: $0.key, in: room) }
        }
        room.audience.announce(.people(numbers), now: room.now)
    }
}
