internal import Game
internal import PlayerProtocol
internal import RoomMessages

/// Carries out each `RoomRequest`. A request that is refused changes nothing.
enum TableRequests {
    static func perform(
        _ request: RoomRequest, from sender: Connection, in room: inout RoomState
    ) throws(ErrorCode) {
        func report(_ target: Complaint.Target, _ reason: Complaint.Reason? = nil)
            throws(ErrorCode)
        {
            try Reports.add(target, reason: reason, by: Reporter(sender, in: room), in: &room)
        }
        if let own = sender.seat, request.showsAttention { Hosts.noteAction(of: own, in: &room) }
        switch (request, sender.seat) {
        case (.unknown, _): throw .notSupported
        case (.replay, _): break  // It only has a reply.
        case (.silent, let own): if let own { Absences.fellSilent(own, in: &room) }
        case (.heard, _): break  // Each input is a sign of life.
        case (.report(let seat), _): try report(.seat(seat))
        case (.reportSpectator(let ticket), _): try report(.spectator(ticket: ticket))
        case (.reportPerson(let number), _): try report(.person(number: number))
        case (.complain(let complaint), _): try report(complaint.target, complaint.reason)
        case (.sit, _) where !room.isOpen: throw .notAllowed
        case (.again, _) where room.site?.placed != nil: throw .notAllowed
        case (.sit(let wanted, let name, let picture), nil):
            guard let name else { throw .badMessage }
            let request = Spectators.SeatRequest(name: name, picture: picture, seat: wanted)
            try WaitingLine.handle(request, of: sender.session, in: &room)
        case (_, nil): throw .notJoined
        case (.sit(let wanted, _, _), let own?): try changeSeat(from: own, to: wanted, in: &room)
        case (.back, let own?): room.setAbsence(.present, own)
        case (.again(let isReady), let own?):
            guard room.position.isOver else { throw room.position.isRunning ? .stale : .notStarted }
            room.setAbsence(.present, own)
            guard room.position.readySeats.contains(own) != isReady else { return }
            room.apply(.change(.ready(isReady)), by: own)
        case (.arrange(let order), let own?):
            try requireHostBetweenMatches(own, in: room)
            guard order.oldSeats.count == room.position.seatCount else { throw .badMessage }
            Matches.reopen(in: &room)
            room.move(order)
        case (.remove(let seat), let own?):
            try requireHostBetweenMatches(own, in: room)
            guard seat != own, room.position.seats[seat.index] != nil else { throw .badMessage }
            remove(seat, in: &room)
        case (.options(let options), let own?):
            try requireHostBetweenMatches(own, in: room)
            try changeOptions(to: options, in: &room)
        case (.start, let own?):
            try requireHostBetweenMatches(own, in: room)
            Matches.start(in: &room)
        case (.admit(let ticket), let own?): try WaitingLine.admit(ticket, by: own, in: &room)
        case (.concede(let agrees), let own?):
            try requireMatch(in: room)
            Concessions.vote(agrees, by: own, in: &room)
        case (.claim, let own?):
            try requireMatch(in: room)
            try Claims.playOut(for: own, in: &room)
        case (.drawPartners, let own?):
            try requireHostBetweenMatches(own, in: room)
            guard room.isOpen, room.position.seatCount == Seat.all.count else { throw .notAllowed }
            Matches.start(drawsPartners: true, in: &room)
        case (.share(let text), let own?):
            guard room.link != nil else { throw .notAllowed }
            try room.site?.refuseIfMuted(room.players[own]?.key)
            let others = room.audience.connections.filter { $0.seat != nil && $0.seat != own }
            room.audience.send(ServerMessage.shared(text), to: others)
        case (.strength(let strength), let own?):
            try requireHostBetweenMatches(own, in: room)
            guard room.isOpen else { throw .notAllowed }
            room.changeNotes { notes, _ in notes.strength = strength }
            room.needsCheckpoint = true
        }
    }

    /// The reply to an accepted request, if it is not `ok`. It follows from the present state, so
    /// that a new owner can repeat it.
    static func reply(
        to request: RoomRequest, id: Int64?, of session: SessionID, in room: borrowing RoomState
    ) -> [UInt8]? {
        if case .replay(let hand) = request {
            return ServerMessage.replay(re: id, hand: hand, of: room.table.log)
                ?? ServerMessage.error(re: id, .noReplay)
        }
        guard case .sit(_, .some, _) = request else { return nil }
        if let seat = room.players.seat(of: session) {
            return Arrivals.joined(re: id, seat: seat, in: room).json()
        }
        return room.spectators.line(room.audience).firstIndex { $0.session == session }
            .map { ServerMessage.queued(re: id, position: $0 + 1) }
    }

    private static func requireMatch(in room: borrowing RoomState) throws(ErrorCode) {
        guard room.position.isRunning else { throw room.position.isOver ? .matchOver : .notStarted }
    }

    private static func requireHostBetweenMatches(_ seat: Seat, in room: borrowing RoomState)
        throws(ErrorCode)
    {
        guard seat == room.position.hostSeat else { throw .notTheHost }
        guard !room.position.isRunning else { throw .seatsLocked }
    }

    private static func changeSeat(from own: Seat, to wanted: Seat?, in room: inout RoomState)
        throws(ErrorCode)
    {
        // A spectator may have got a seat from the line while this request was on its way.
        guard let wanted, wanted != own else { return }
        guard wanted.index < room.position.seatCount else { throw .badMessage }
        guard !room.position.isRunning else { throw .seatsLocked }
        guard room.players[wanted] == nil else { throw .seatTaken }
        room.move(SeatOrder(swapping: own, wanted, among: room.options.seats))
    }

    private static func remove(_ seat: Seat, in room: inout RoomState) {
        guard let player = room.players[seat] else {
            return room.apply(.change(.dismissBot), by: seat)
        }
        room.bans.addRemoved(player.key)
        let notice = ServerMessage.notice(ErrorCode.removed.text, code: "removed")
        room.audience.dismiss(notice) { $0.seat == seat }
        room.vacate(seat)
    }

    private static func changeOptions(to wanted: TableOptions, in room: inout RoomState)
        throws(ErrorCode)
    {
        let old = room.options
        var new = old
        new.target = wanted.target
        new.turnSeconds = wanted.turnSeconds
        new.houseRules = wanted.houseRules
        guard room.players.count <= new.seats.count else { throw .roomFull }
        Matches.reopen(in: &room)
        guard new != old else { return }
        for lost in old.seats.dropFirst(new.seats.count) {
            if room.players[lost] != nil,
                let kept = room.position.seatsWithoutPlayer.first(where: new.seats.contains)
            {
                room.move(SeatOrder(swapping: lost, kept, among: old.seats))
            }
            if room.position.seats[lost.index] != nil { room.apply(.change(.dismissBot), by: lost) }
        }
        room.apply(.change(.options(new)))
    }
}

extension Complaint.Target {
    fileprivate var wrongField: WrongField {
        switch self {
        case .seat: WrongField("seat", "must name the seat of a player")
        case .spectator: WrongField("ticket", "must name a spectator with a name")
        case .person: WrongField("person", "must name a player or a spectator with a name")
        }
    }
}

extension RoomRequest {
    /// Whether its sender attends to the table, and so could start a match as its host.
    fileprivate var showsAttention: Bool {
        switch self {
        case .back, .sit, .arrange, .remove, .options, .start, .drawPartners, .strength: true
        case .again, .replay, .report, .silent, .heard, .admit, .concede, .claim, .reportSpectator,
            .reportPerson, .share, .complain, .unknown:
            false
        }
    }

    /// The field for which a room refuses this request with `bad_message`.
    func wrongField(ofSpectator isSpectator: Bool) -> WrongField? {
        switch self {
        case .sit(_, nil, _) where isSpectator: WrongField("name", "is missing")
        case .sit: WrongField("seat", "names no seat of this table")
        case .arrange: WrongField("seats", "must have each seat of this table once")
        case .remove: WrongField("seat", "must name the seat of a bot or of another player")
        case .report: Complaint.Target.seat(Seat.all[0]).wrongField
        case .reportSpectator: Complaint.Target.spectator(ticket: 0).wrongField
        case .reportPerson: Complaint.Target.person(number: 0).wrongField
        case .complain(let complaint): complaint.target.wrongField
        case .options, .start, .again, .back, .replay, .silent, .heard, .admit, .concede, .claim,
            .drawPartners, .strength, .share, .unknown:
            nil
        }
    }
}
