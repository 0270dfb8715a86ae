internal import Game
internal import PlayerProtocol
internal import RoomMessages

/// How spectators get seats.
///
/// A seat shows its cards, and a player can open a second connection under any key. So a spectator
/// gets no seat in the middle of a hand, unless the host of a private table admits the spectator,
/// the spectator knows these cards already, or no player is left who could be cheated. At a private
/// table that all players have deserted, the first spectator needs no host: no deal would ever come.
enum WaitingLine {
    /// Handles a spectator's `sit`: gives a seat at once if that is safe, or else a place in line.
    static func handle(
        _ request: Spectators.SeatRequest, of session: SessionID, in room: inout RoomState
    ) throws(ErrorCode) {
        guard let key = room.spectators[session]?.key else { throw .notJoined }
        guard !room.bans.removed.contains(key) else { throw .removed }
        let allowed = seatsAllowed(to: key, in: room)
        if let wanted = request.seat {
            guard wanted.index < room.position.seatCount else { throw .badMessage }
            guard room.position.openSeats.contains(wanted) else { throw .seatTaken }
            guard allowed.contains(wanted) else { throw .seatsLocked }
        }
        let safe = (request.seat.map { [$0] } ?? allowed).first { seat in
            !room.position.isRunning || room.players[seat]?.key == key
                || room.bans.leftInThisHand[seat.index] == key
        }
        if let safe {
            if let refusal = room.refusal(of: key) { throw refusal }
            return give(safe, to: session, key: key, request, in: &room)
        }
        guard room.spectators.enqueue(session, request, room.audience) else { throw .roomFull }
        room.audience.markChanged()
        // The reply shows whether this has seated the spectator.
        if room.players.count == 0 || isDeserted(room) { seatAll(in: &room) }
    }

    /// Whether a player from the lobby gets a place in line instead of a seat.
    static func takes(_ arrival: Arrival, in room: borrowing RoomState) -> Bool {
        // The session is in line already if the answer was lost.
        room.spectators[arrival.session] != nil
            || (arrival.profile.preferences.acceptsRunning && room.position.isRunning
                && room.players.seat(of: arrival.session) == nil
                && room.seat(ofUser: arrival.key) == nil)
    }

    /// Lets a player from the lobby watch until the next deal. One who has played in this match is
    /// refused, and so gets another table.
    static func enter(_ arrival: Arrival, name: String, in room: inout RoomState) throws(ErrorCode)
    {
        let isNew = seatsSeen(by: arrival.key, in: room).isEmpty
        let hasPlace = room.spectators[arrival.session] != nil || SeatOffer(in: room).lateSeats > 0
        guard isNew, hasPlace, room.refusal(of: arrival.key) == nil,
            room.audience.spectatorCount < RoomSettings.spectatorsMax
        else { throw .roomFull }
        try Arrivals.watch(arrival, in: &room)
        // The line has room, since it is shorter than the open seats.
        _ = room.spectators.enqueue(
            arrival.session, .init(name: name, picture: arrival.profile.picture ?? 0), room.audience
        )
        let ahead = room.spectators.line(room.audience).prefix { $0.session != arrival.session }
        room.audience.send(
            ServerMessage.queued(re: nil, position: ahead.count + 1),
            to: [arrival.connection(to: nil)])
    }

    /// Handles a player's `admit`.
    static func admit(_ ticket: Int, by own: Seat, in room: inout RoomState) throws(ErrorCode) {
        guard own == room.position.hostSeat else { throw .notTheHost }
        // The host of a public table is a stranger to the other players.
        guard !room.options.isPublic else { throw .notAllowed }
        guard room.position.isRunning,
            let spectator = room.spectators.line(room.audience).first(where: { $0.ticket == ticket }
            )
        else { throw .stale }
        guard let seat = seat(for: spectator, in: room) else { throw .seatTaken }
        // The refusal concerns the spectator. The host's client would take `removed` for its own removal.
        guard room.refusal(of: spectator.key) == nil else { throw .stale }
        give(seat, fromLineTo: spectator, isAdmitted: true, in: &room)
    }

    /// Gives the spectators in line the seats that they may take now.
    static func seatAll(in room: inout RoomState) {
        let isDealFresh = room.isDealFresh
        room.isDealFresh = false
        // Strangers seldom ask for a rematch, so their line does not wait for one.
        guard !room.spectators.all.isEmpty, !room.position.isOver || room.options.isPublic else {
            return
        }
        for spectator in room.spectators.line(room.audience) {
            let isSafe = !room.position.isRunning || isDealFresh || room.players.count == 0
            guard isSafe || isDeserted(room),
                let seat = seat(for: spectator, in: room), room.refusal(of: spectator.key) == nil
            else { continue }
            give(seat, fromLineTo: spectator, isAdmitted: !isSafe, in: &room)
        }
    }

    private static func isDeserted(_ room: borrowing RoomState) -> Bool {
        !room.hasStrangers && room.position.isPaused
            && room.position.openSeats.count == room.position.seatCount
    }

    /// Tells the clients who waits, and who has come during this match.
    static func announce(in room: inout RoomState) {
        guard room.spectators.hadLine else { return }
        let waiting = room.spectators.line(room.audience).compactMap { spectator in
            spectator.request.map {
                Latecomers.Waiting(
                    ticket: spectator.ticket, name: $0.name, seat: seat(for: spectator, in: room))
            }
        }
        let latecomers = Latecomers(waiting: waiting, seated: room.spectators.latecomers)
        room.audience.announce(.latecomers(latecomers), now: room.now)
    }

    /// During a match, a client may not take a second seat, since it has seen the cards of one. A
    /// signed user never may.
    private static func seatsAllowed(to key: UInt64, in room: borrowing RoomState) -> [Seat] {
        if let own = room.seat(ofUser: key) { return room.position.openSeats.filter { $0 == own } }
        guard room.position.isRunning else { return room.position.openSeats }
        guard room.options.hasStandIn else { return [] }
        let seen = seatsSeen(by: key, in: room)
        guard !seen.isEmpty || room.bans.knowsAllFormerSeats else { return [] }
        return room.position.openSeats.filter { seat in seen.allSatisfy { $0 == seat } }
    }

    private static func seatsSeen(by key: UInt64, in room: borrowing RoomState) -> [Seat] {
        room.players.seats { $0.key == key }
            + room.bans.formerSeats.filter { $0.key == key }.map(\.seat)
    }

    /// The seat that a spectator in line would get now.
    private static func seat(for spectator: Spectators.Spectator, in room: borrowing RoomState)
        -> Seat?
    {
        let allowed = seatsAllowed(to: spectator.key, in: room)
        return allowed.first { $0 == spectator.request?.seat } ?? allowed.first
    }

    private static func give(
        _ seat: Seat, fromLineTo spectator: Spectators.Spectator, isAdmitted: Bool,
        in room: inout RoomState
    ) {
        guard let request = spectator.request else { return }
        give(seat, to: spectator.session, key: spectator.key, request, in: &room)
        guard room.position.isRunning else { return }
        let latecomer = Latecomers.Seated(
            seat: seat, name: request.name, hand: room.position.handNumber, isAdmitted: isAdmitted)
        room.spectators.add(latecomer)
    }

    private static func give(
        _ seat: Seat, to session: SessionID, key: UInt64, _ request: Spectators.SeatRequest,
        in room: inout RoomState
    ) {
        let player = Player(key: key)
        room.seat(player, session, name: request.name, picture: request.picture, on: seat)
        Hosts.update(in: &room)
    }
}
