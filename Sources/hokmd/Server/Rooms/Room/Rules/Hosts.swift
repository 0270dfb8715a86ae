internal import Game

/// Which player is the host: the one who arranges a `hosted` table and starts its matches.
enum Hosts {
    /// Makes the changes that need no delay. `Absences` replaces a host who stays offline.
    static func update(in room: inout RoomState) {
        guard room.options.isHosted, let seat = choice(in: room), seat != room.position.hostSeat
        else { return }
        room.apply(.change(.host), by: seat)
    }

    private static func choice(in room: borrowing RoomState) -> Seat? {
        let key = room.players.creatorKey
        if room.position.isWaiting, room.matchNumber == 1,
            let creator = senior(in: room, where: { $0.key == key })
        {
            return creator
        }
        return room.position.hostSeat == nil ? senior(in: room) : nil
    }

    /// The online player who has been seated longest.
    static func senior(
        in room: borrowing RoomState, where isEligible: (Player) -> Bool = { _ in true }
    ) -> Seat? {
        let seats = room.players.seats { $0.offlineSince == nil && isEligible($0) }
        return seats.map { (room.position.number(on: $0) ?? 0, $0) }.min(by: <)?.1
    }
}
