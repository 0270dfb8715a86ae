internal import Core
internal import Game

/// Which player is the host: the one who arranges a `hosted` table and starts its matches.
///
/// Only the host can start a waiting table, and a client may be unable to. So the role passes on from a host who does
/// nothing while others wait. The table's creator gets it back with the next action.
enum Hosts {
    /// Makes the changes that need no delay. `Absences` replaces a host who stays offline.
    static func update(in room: inout RoomState) {
        guard room.options.isHosted else { return }
        let isAwaited =
            room.position.isWaiting && room.players.seats { $0.offlineSince == nil }.count > 1
        if !isAwaited { room.hostWatch = HostWatch() }
        if let seat = choice(in: room), seat != room.position.hostSeat {
            room.apply(.change(.host), by: seat)
        }
        guard isAwaited, let seat = room.position.hostSeat, !isIdle(room.players[seat], in: room),
            let host = room.players[seat]?.key
        else {
            room.hostWatch.quiet = nil
            return
        }
        if room.hostWatch.quiet?.key != host { room.hostWatch.quiet = (host, room.now) }
    }

    /// Call this before a request that shows that a player attends to the table.
    static func noteAction(of seat: Seat, in room: inout RoomState) {
        guard room.options.isHosted, room.position.isWaiting else { return }
        let key = room.players[seat]?.key
        room.hostWatch.idle.removeAll { $0 == key }
        if seat == room.position.hostSeat { room.hostWatch.quiet = nil }
        update(in: &room)
    }

    /// Handles a host whose time has passed without an action. One who is offline could not act.
    static func giveUp(in room: inout RoomState) {
        let host = room.position.hostSeat.flatMap { room.players[$0] }
        let keys = host.flatMap { $0.offlineSince == nil ? [$0.key] : nil } ?? []
        let seated = Seat.all.map { room.players[$0]?.key }
        room.hostWatch = HostWatch(idle: room.hostWatch.idle.filter(seated.contains) + keys)
    }

    private static func isIdle(_ player: Player?, in room: borrowing RoomState) -> Bool {
        player.map { room.hostWatch.idle.contains($0.key) } ?? false
    }

    private static func choice(in room: borrowing RoomState) -> Seat? {
        let key = room.players.creatorKey
        let idle = room.hostWatch.idle
        if room.position.isWaiting, room.matchNumber == 1, !idle.contains(where: { $0 == key }),
            let creator = senior(in: room, where: { $0.key == key })
        {
            return creator
        }
        guard let host = room.position.hostSeat else {
            return senior(in: room) { !idle.contains($0.key) } ?? senior(in: room)
        }
        guard isIdle(room.players[host], in: room) else { return nil }
        return senior(in: room) { !idle.contains($0.key) }
    }

    /// The online player who has been seated longest.
    static func senior(
        in room: borrowing RoomState, where isEligible: (Player) -> Bool = { _ in true }
    ) -> Seat? {
        let seats = room.players.seats { $0.offlineSince == nil && isEligible($0) }
        return seats.map { (room.position.number(on: $0) ?? 0, $0) }.min(by: <)?.1
    }
}
