internal import Core
internal import Game
internal import PlayerProtocol
internal import RoomMessages

/// A session that attaches to a room.
struct Arrival {
    let gateway: GatewayID
    let session: SessionID
    /// The id of the client's request.
    let id: Int64?
    var profile = ClientProfile()

    /// The number by which a room recognises the client.
    var key: UInt64 { profile.key ?? session.rawValue }

    func connection(to seat: Seat?) -> Connection {
        Connection(gateway: gateway, session: session, seat: seat)
    }
}

/// The ways into a room: a new player, a new spectator, a player with a token, a spectator on a new
/// connection, and a session whose link to the room was interrupted.
enum Arrivals {
    /// The seat to which a request returns; nil for a newcomer or a spectator.
    static func ownSeat(of arrival: Arrival, _ attach: Attach, in room: borrowing RoomState)
        -> Seat?
    {
        switch attach {
        case .create, .join, .quick, .matched: return room.seat(ofUser: arrival.key)
        case .rejoin: return room.players.seat(of: arrival.session)
        case .watch, .replace: return nil
        case .resume(let claim, _):
            guard let (number, serial) = read(claim, in: room),
                let seat = Seating(room.position).seat(of: number),
                room.players.places[seat.index].tokens.accepts(serial)
            else { return nil }
            return seat
        }
    }

    /// The other session whose place a request would take.
    static func holder(
        displacedBy arrival: Arrival, _ attach: Attach, seat: Seat?, in room: borrowing RoomState
    ) -> SessionID? {
        if case .replace(let former, _) = attach {
            return room.spectators[former].map { _ in former }
        }
        guard let seat, room.players[seat]?.offlineSince == nil,
            let session = room.players.places[seat.index].inputs?.session
        else { return nil }
        return session == arrival.session ? nil : session
    }

    private static func read(_ claim: SeatClaim, in room: borrowing RoomState) -> (
        PlayerNumber, serial: UInt32
    )? {
        room.tokens?.read(
            ConvertedRoom.translate(claim, in: room), at: room.table,
            mayExpire: room.now >= room.restoration.tokensValidUntil)
    }

    /// - Parameter isAssigned: whether the matchmaker chose the seat.
    static func join(
        _ arrival: Arrival, name: String, seat wanted: Seat?, isAssigned: Bool = false,
        in room: inout RoomState
    ) throws(ErrorCode) {
        if repeatWelcome(arrival, in: &room) { return }
        if let seat = room.seat(ofUser: arrival.key) {
            // The user continues on another device.
            try connect(arrival.session, to: seat, tokenSerial: nil, in: &room)
            try resume(arrival, on: seat, from: 0, wasReached: false, in: &room)
            return room.setAbsence(.present, seat)
        }
        let player = Player(key: arrival.key)
        guard room.isOpen || isAssigned || room.site?.placed != nil else { throw .roomFull }
        guard !Entries.arePending(in: room) else { throw .roomFull }
        let seat = try seat(for: player, wanted: wanted, in: room)
        if let refusal = room.refusal(of: player.key) { throw refusal }
        Restarts.endHold(in: &room)
        room.seat(
            player, arrival.session, name: name, picture: arrival.profile.picture ?? 0, on: seat)
        if isAssigned { Entries.note(arrival, on: seat, in: &room) }
        Hosts.update(in: &room)
        welcome(arrival, to: seat, in: &room)
    }

    /// Answers a session that has its seat already, because the first answer was lost.
    ///
    /// - Returns: false if it has none.
    private static func repeatWelcome(_ arrival: Arrival, in room: inout RoomState) -> Bool {
        guard let seat = room.players.seat(of: arrival.session) else { return false }
        room.audience.remove(arrival.session)
        room.setOnline(true, seat)
        welcome(arrival, to: seat, in: &room)
        return true
    }

    private static func seat(for player: Player, wanted: Seat?, in room: borrowing RoomState)
        throws(ErrorCode) -> Seat
    {
        guard room.site?.placed == nil else {
            guard let seat = Orders.seat(of: player.key, in: room) else { throw .notAllowed }
            guard !room.position.isOver, !Forfeits.seats(in: room).contains(seat) else {
                throw .matchOver
            }
            return seat
        }
        let seats = room.position.seatsWithoutPlayer
        guard !room.position.isRunning, let first = seats.first else { throw .roomFull }
        let seat = wanted ?? first
        guard seats.contains(seat) else { throw .seatTaken }
        return seat
    }

    static func watch(_ arrival: Arrival, in room: inout RoomState) throws(ErrorCode) {
        guard
            room.site?.placed?.order.allowsWatchers ?? room.site?.poolSettings.allowsWatchers
                ?? true
        else { throw .notAllowed }
        room.audience.remove(arrival.session)
        try addSpectator(arrival, in: &room)
        welcome(arrival, to: nil, in: &room)
    }

    private static func addSpectator(_ arrival: Arrival, in room: inout RoomState) throws(ErrorCode)
    {
        guard room.audience.spectatorCount < RoomSettings.spectatorsMax else { throw .overloaded }
        // As for a rejoin: an owner that missed its own removal must not show an old state.
        room.audience.markChanged()
        let key = arrival.profile.user.map { room.register($0) } ?? arrival.key
        let appearance = arrival.profile.spectatorName.map { ($0, arrival.profile.picture ?? 0) }
        let spectator = Spectators.Spectator(
            inputs: InputLog(session: arrival.session), key: key, user: room.site?.user(key),
            appearance: appearance)
        room.spectators.add(spectator, room.audience)
        room.spectators.wasWatched = true
    }

    /// Gives a spectator's place, also that in line, to the client's new session, and closes the former one.
    ///
    /// - Throws: `badToken` if the former session has gone, or has got a seat with a token of its own.
    static func replace(
        _ former: SessionID, by arrival: Arrival, from version: UInt64, in room: inout RoomState
    ) throws(ErrorCode) {
        if repeatWelcome(arrival, in: &room) { return }
        room.spectators.replace(former, by: arrival.session)
        guard room.spectators[arrival.session] != nil else { throw .badToken }
        room.audience.markChanged()
        room.audience.replace(where: { $0.session == former }, by: arrival.session)
        room.audience.remove(arrival.session)
        let wasReached = version > 0 && version <= room.table.version
        try resume(arrival, on: nil, from: version, wasReached: wasReached, in: &room)
    }

    /// Gives a player the seat back, and closes the player's other session.
    ///
    /// - Parameter version: the latest one that the client has seen.
    static func resume(
        _ arrival: Arrival, with claim: SeatClaim, from version: UInt64, in room: inout RoomState
    ) throws(ErrorCode) {
        // Checked before the player's return creates a new version.
        let wasReached = version > 0 && version <= room.table.version
        let seat = try takeSeat(with: claim, for: arrival, in: &room)
        try resume(arrival, on: seat, from: version, wasReached: wasReached, in: &room)
    }

    private static func resume(
        _ arrival: Arrival, on seat: Seat?, from version: UInt64, wasReached: Bool,
        in room: inout RoomState
    ) throws(ErrorCode) {
        defer { Restarts.explain(to: arrival.connection(to: seat), from: version, in: &room) }
        if let seat {
            Restarts.endHold(in: &room)
            room.setOnline(true, seat)
        }
        // A client whose seat or match has changed starts from the present state.
        let number = number(of: arrival.connection(to: seat), in: room)
        guard wasReached, !room.restoration.isForked(version, on: seat),
            let missed = room.table.commits(after: version),
            !missed.contains(where: { $0.isRematch || $0.changesSeat(of: number) })
        else { return welcome(arrival, to: seat, in: &room) }
        var answer = JoinedMessage(
            re: arrival.id, room: room.code, seat: seat, token: room.token(for: seat),
            version: version, state: nil, remaining: room.table.remaining(at: room.now.tableTime))
        answer.company = CompanyView(room.table, startsIn: nil)
        answer.link = room.link
        answer.ordered = room.site?.placed?.id
        answer.terms = room.shownTerms
        attach(arrival, to: seat, version: version, answer: answer.json(), in: &room)
        send(missed, to: arrival.connection(to: seat), in: &room)
    }

    private static func takeSeat(
        with claim: SeatClaim, for arrival: Arrival, in room: inout RoomState
    ) throws(ErrorCode) -> Seat {
        guard let (number, serial) = read(claim, in: room) else { throw .badToken }
        var seat = Seating(room.position).seat(of: number)
        let key = seat.flatMap { room.players[$0]?.key }
        if arrival.profile.mayOnlyReturn, key.map(room.isUser) != true { throw .overloaded }
        if seat == nil { seat = room.reclaim(number, tokenSerial: serial) }
        guard let seat else { throw .badToken }
        try connect(arrival.session, to: seat, tokenSerial: serial, in: &room)
        return seat
    }

    /// Gives a player's seat to another session, and closes the previous one.
    ///
    /// - Parameter tokenSerial: nil for a signed user, who needs no token.
    private static func connect(
        _ session: SessionID, to seat: Seat, tokenSerial: UInt32?, in room: inout RoomState
    ) throws(ErrorCode) {
        let previous = room.players.places[seat.index].inputs?.session
        let serial = tokenSerial ?? room.players.places[seat.index].tokens.serial
        guard room.players.connect(session, to: seat, tokenSerial: serial) else { throw .badToken }
        room.audience.replace(where: { $0.seat == seat }, by: session)
        if let previous { room.audience.stopAwaiting(previous) }
        room.audience.markChanged()
        // An older record would refuse the token that the player gets now.
        room.needsCheckpoint = true
    }

    /// Attaches a session again after a lost link or a failover. Its client notices nothing.
    ///
    /// - Throws: `badToken` if another session has the seat now, or if this is another room.
    static func rejoin(
        _ arrival: Arrival, _ rejoin: Rejoin, in room: inout RoomState
    ) throws(ErrorCode) {
        guard rejoin.roomInstance == room.instance else { throw .badToken }
        let session = arrival.session
        let gateway = arrival.gateway
        // The seat may have changed since the gateway learned it.
        let seat = room.players.seat(of: session)
        if room.restoration.isForked(rejoin.version, on: seat),
            seat != nil || rejoin.version > room.table.version
        {
            return room.audience.put(.close(session, .restart), to: gateway)
        }
        if seat == nil, case .seat(let former) = rejoin.viewer, isUnclaimed(former, in: room) {
            // No other session has the seat, so the client must not stay away. It learns the rest when it returns.
            room.audience.markChanged()
            return room.audience.put(.close(session, .restart), to: gateway)
        }
        if seat == nil, room.spectators[session] == nil,
            !(room.restoration.wasRestored && rejoin.version < room.table.history.baseVersion)
        {
            throw .badToken
        }
        if seat != nil { Restarts.endHold(in: &room) }
        room.audience.remove(session)
        // Holds the answer back until the successor confirms that this server still owns the room.
        room.audience.markChanged()
        guard let missed = room.table.commits(after: rejoin.version) else {
            // The history does not reach back far enough. The client reconnects and gets the state.
            room.audience.put(.close(session, .restart), to: gateway)
            if let seat { room.setOnline(false, seat) }
            return
        }
        let connection = arrival.connection(to: seat)
        attach(arrival, to: seat, version: rejoin.version, answer: nil, in: &room)
        send(missed, to: connection, in: &room)
        guard let seat else { return }
        room.setOnline(true, seat)
        Orders.rejoined(in: &room)
    }

    /// Whether a session may lack this seat although no other one has taken it. A store that has lost its latest
    /// commits restores the seat with an earlier session, which never returns.
    private static func isUnclaimed(_ seat: Seat, in room: borrowing RoomState) -> Bool {
        guard room.players[seat] != nil else { return room.site?.pool != nil }
        return room.restoration.wasRestored
            && !room.audience.connections.contains { $0.seat == seat }
    }

    // MARK: Answers

    /// The `joined` message with the present state of the table.
    static func joined(re id: Int64?, seat: Seat?, in room: borrowing RoomState)
        -> JoinedMessage
    {
        var message = JoinedMessage(
            re: id, room: room.code, seat: seat, token: room.token(for: seat),
            version: room.table.version, state: room.table.view(for: Viewer(seat)),
            remaining: room.table.remaining(at: room.now.tableTime))
        message.company = CompanyView(room.table, startsIn: room.startsIn?.wholeMilliseconds)
        message.link = room.link
        message.ordered = room.site?.placed?.id
        message.terms = room.shownTerms
        return message
    }

    private static func welcome(_ arrival: Arrival, to seat: Seat?, in room: inout RoomState) {
        let answer = joined(re: arrival.id, seat: seat, in: room).json()
        attach(arrival, to: seat, version: room.table.version, answer: answer, in: &room)
    }

    private static func attach(
        _ arrival: Arrival, to seat: Seat?, version: UInt64, answer: [UInt8]?,
        in room: inout RoomState
    ) {
        if let seat { room.restoration.fork?.seats.remove(seat) }
        let attached = Attached(
            room: room.code, seat: seat, roomInstance: room.instance, version: version)
        room.audience.put(
            .attached(arrival.session, attached, message: answer), to: arrival.gateway)
        room.audience.add(arrival.connection(to: seat))
        room.arePeopleOutdated = true
    }

    /// The player that a session is, or was until a latecomer took the seat.
    private static func number(of connection: Connection, in room: borrowing RoomState)
        -> PlayerNumber?
    {
        if let seat = connection.seat { return room.position.number(on: seat) }
        return room.spectators[connection.session]?.formerPlayer
    }

    /// Sends the events that a session missed, with one frame for each version.
    private static func send(
        _ missed: [PastCommit], to connection: Connection, in room: inout RoomState
    ) {
        let running = RunningTurn(room.table, at: room.now.tableTime)
        let number = number(of: connection, in: room)
        for each in missed {
            // A player sees the private events of the seat that the player had at that time.
            let seat = number == nil ? connection.seat : each.seating.after.seat(of: number)
            if each.changesSeat(of: number) || (each.isRematch && seat != nil) {
                let message = ServerMessage.seat(seat, token: room.token(for: connection.seat))
                room.audience.send(message, to: [connection])
            }
            guard
                let message = EventFrame.json(
                    each.events, version: each.version, for: Viewer(seat), remaining: running,
                    startsIn: room.startsIn?.wholeMilliseconds)
            else { continue }
            room.audience.send(message, version: each.version, to: [connection])
        }
    }
}
