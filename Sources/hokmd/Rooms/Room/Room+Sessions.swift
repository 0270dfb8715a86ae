internal import Game
internal import Link
internal import PlayerProtocol

extension Room {
    /// A session that attaches.
    struct Arrival {
        var gateway: GatewayID
        var session: SessionID
        var id: Int64?
        /// Seconds since 1970, for the token's expiry.
        var wallClock: UInt64
        var profile = ClientProfile()
    }

    /// Gives a player a free seat.
    mutating func join(
        _ arrival: Arrival, name: String, seat wanted: Seat?, sealing tokens: SeatTokens,
        now: Milliseconds
    ) throws(ErrorCode) {
        if let seat = self.seat(of: arrival.session) {
            // The session has its seat already, but the answer was lost.
            members.removeAll { $0.session == arrival.session }
            absent.removeAll { $0.session == arrival.session }
            attendance?[seat]?.hasOldClient = arrival.profile.level == 1
            try? commit(.presence(online: true), by: seat, now: now)
            let generation = self.tokens[seat.index].current
            return welcome(
                arrival, as: seat, token(seat, generation, arrival, tokens), now: now)
        }
        if attendance != nil { return try joinCompany(arrival, name: name, seat: wanted, now: now) }
        guard case .waiting = table.position.phase else { throw .roomFull }
        guard let seat = wanted ?? table.position.freeSeats.first else { throw .roomFull }
        do throws(RuleViolation) {
            try commit(.sit(name: name), by: seat, now: now)
        } catch { throw ErrorCode(error) }
        let generation = self.tokens[seat.index].issueFirst()
        seatSessions[seat.index] = SeatSession(session: arrival.session)
        welcome(arrival, as: seat, token(seat, generation, arrival, tokens), now: now)
    }

    private mutating func joinCompany(
        _ arrival: Arrival, name: String, seat wanted: Seat?, now: Milliseconds
    ) throws(ErrorCode) {
        guard table.position.isWaiting || (table.position.isOver && level(of: arrival) > 1),
            let first = seatsWithoutPerson.first
        else { throw .roomFull }
        let seat = wanted ?? first
        guard seatsWithoutPerson.contains(seat) else { throw .seatTaken }
        try admit(arrival.session, name: name, arrival.profile, to: seat, now: now)
        welcome(arrival, as: seat, newestToken(for: seat), now: now)
    }

    /// Gives a player with a token his seat back.
    mutating func resume(
        _ arrival: Arrival, _ claim: SeatClaim, version: UInt64, sealing tokens: SeatTokens,
        now: Milliseconds
    ) throws(ErrorCode) {
        // Checked before the player's return creates a new version.
        let wasReached = version > 0 && version <= table.version
        guard claim.expires > arrival.wallClock, let seat = reclaimSeat(with: claim, now: now),
            let generation = self.tokens[seat.index].resume(with: claim.generation)
        else { throw .badToken }
        for member in members
        where member.viewer == .seat(seat) && member.session != arrival.session {
            put(.close(member.session, .takenOver), to: member.gateway)
        }
        members.removeAll { $0.viewer == .seat(seat) }
        absent.removeAll { $0.seat == seat }
        if seatSessions[seat.index]?.session != arrival.session {
            seatSessions[seat.index] = SeatSession(session: arrival.session)
        }
        isDirty = true
        let isOld = level(of: arrival) == 1
        if attendance?[seat]?.hasOldClient == !isOld || attendance?[seat]?.needsStateThrough == .max
        {
            attendance?[seat]?.needsStateThrough = table.version
        }
        attendance?[seat]?.hasOldClient = isOld
        let attendee = attendance?[seat]
        // This fails if the player is online on another connection. Then nothing changes for the
        // others.
        try? commit(.presence(online: true), by: seat, now: now)
        let token = token(seat, generation, arrival, tokens)
        // A client whose level, seat or match has changed starts from the present state.
        guard wasReached, version > attendee?.needsStateThrough ?? 0,
            let missed = table.commits(after: version),
            !missed.contains(where: { $0.isRematch || $0.changesSeat(of: attendee?.number) })
        else {
            return welcome(arrival, as: seat, token, now: now)
        }
        var answer = JoinedMessage(
            re: arrival.id, room: code, seat: seat, token: token, version: version, state: nil,
            remaining: nil)
        answer.company = isOld ? nil : CompanyView(table, startsIn: nil)
        attach(arrival, .seat(seat), answer)
        sendMissed(arrival, .seat(seat), missed, now: now)
    }

    /// Attaches a session again after a lost connection or a failover.
    ///
    /// - Throws: `badToken` if another session has the seat now, or if this is another room.
    mutating func rejoin(
        _ arrival: Arrival, _ rejoin: Rejoin, now: Milliseconds
    ) throws(ErrorCode) {
        guard rejoin.roomInstance == instance else { throw .badToken }
        let seat = try seat(ofRejoining: arrival, claimed: rejoin.viewer)
        members.removeAll { $0.session == arrival.session }
        absent.removeAll { $0.session == arrival.session }
        // Holds the answer back until the successor confirms that this server still owns the room.
        isDirty = true
        guard let missed = table.commits(after: rejoin.version) else {
            // The history does not reach back far enough. The player reconnects and gets the full
            // state.
            put(.close(arrival.session, .restart), to: arrival.gateway)
            if let seat, attendance != nil {
                try? commit(.presence(online: false), by: seat, now: now)
            }
            return
        }
        if level(of: arrival) == 1,
            missed.contains(where: { $0.isRematch || ($0.changesOptions && seat == nil) })
        {
            return put(.close(arrival.session, .left), to: arrival.gateway)
        }
        put(
            .attached(
                arrival.session,
                Attached(
                    room: code, seat: seat, roomInstance: instance, version: rejoin.version,
                    level: level(of: arrival)),
                message: nil), to: arrival.gateway)
        sendMissed(arrival, Viewer(seat), missed, now: now)
        addMember(arrival, Viewer(seat))
        if let seat { try? commit(.presence(online: true), by: seat, now: now) }
    }

    /// - Returns: nil for a spectator.
    private func seat(ofRejoining arrival: Arrival, claimed viewer: Viewer) throws(ErrorCode)
        -> Seat?
    {
        guard level(of: arrival) == 1 else {
            // The seat may have changed since the gateway learned it.
            if let seat = seat(of: arrival.session) { return seat }
            guard attendance?.watchers[arrival.session] != nil else { throw .badToken }
            return nil
        }
        guard case .seat(let own) = viewer else { return nil }
        guard seatSessions[own.index]?.session == arrival.session else { throw .badToken }
        return own
    }

    private func level(of arrival: Arrival) -> Int { attendance == nil ? 1 : arrival.profile.level }

    /// Sends the events that a session missed, with one frame for each version.
    private mutating func sendMissed(
        _ arrival: Arrival, _ viewer: Viewer, _ missed: [PastCommit], now: Milliseconds
    ) {
        let running = RunningTurn(table, at: now)
        let ownSeat = seat(of: arrival.session)
        let guest =
            ownSeat.flatMap { attendance?[$0]?.number }
            ?? attendance?.watchers[arrival.session]?.formerGuest
        for each in missed {
            // A guest sees the private events of the seat that the guest had at that time.
            let seat = each.seating.after.seat(of: guest)
            if each.changesSeat(of: guest) || (each.isRematch && seat != nil) {
                let message = ServerMessage.seat(seat, token: newestToken(for: ownSeat))
                put(.output([arrival.session], version: nil, message: message), to: arrival.gateway)
            }
            guard
                let message = EventFrame.json(
                    each.events, version: each.version, for: guest == nil ? viewer : Viewer(seat),
                    remaining: running, level: level(of: arrival), startsIn: startsIn(at: now))
            else { continue }
            put(
                .output([arrival.session], version: each.version, message: message),
                to: arrival.gateway)
        }
    }

    /// Whether the session has a seat.
    func hasSeat(_ session: SessionID) -> Bool { seat(of: session) != nil }

    func seat(of session: SessionID) -> Seat? {
        Seat.all.first {
            seatSessions[$0.index]?.session == session
                && table.position.seats[$0.index].map { !$0.isBot } ?? false
        }
    }

    /// Adds a spectator.
    mutating func watch(_ arrival: Arrival, now: Milliseconds) throws(ErrorCode) {
        members.removeAll { $0.session == arrival.session }
        let spectators = members.count { $0.viewer == .spectator }
        guard spectators < RoomSettings.spectatorsMax else { throw .overloaded }
        // As for a rejoin: an owner that missed its own removal must not show an old state.
        isDirty = true
        if level(of: arrival) > 1 {
            let key = arrival.profile.key ?? arrival.session.rawValue
            attendance?.watchers.add(
                Watchers.Watcher(inputs: SeatSession(session: arrival.session), key: key),
                connected: members)
        }
        attach(
            arrival, .spectator,
            joinedMessage(re: arrival.id, level: level(of: arrival), nil, nil, now: now))
    }

    /// Removes a session whose socket closed.
    mutating func detach(_ gateway: GatewayID, _ session: SessionID, now: Milliseconds) {
        // At level 2 the wait runs out instead, so that the player counts as disconnected.
        if attendance == nil { absent.removeAll { $0.session == session } }
        guard let member = member(gateway, session) else { return }
        members.removeAll { $0 == member }
        if attendance?.watchers.remove(session) != nil { isDirty = true }
        guard let seat = member.seat else { return }
        // This fails if the player left his seat before: then a bot has it.
        try? commit(.presence(online: false), by: seat, now: now)
    }

    /// Frees the seat of a session whose player disconnected before he received his token.
    mutating func withdraw(_ session: SessionID, now: Milliseconds) {
        guard let seat = seat(of: session) else { return }
        members.removeAll { $0.session == session }
        absent.removeAll { $0.session == session }
        try? vacate(seat, now: now)
    }

    /// Handles the loss of the connection to a gateway. The room waits for its players: their
    /// gateway attaches them again, or they return on another gateway with their tokens.
    mutating func lost(_ gateway: GatewayID, now: Milliseconds) {
        for member in members where member.gateway == gateway {
            if let seat = member.seat {
                absent.append(
                    AbsentSession(
                        session: member.session, seat: seat,
                        until: now + RoomSettings.absenceMax))
            }
        }
        members.removeAll { $0.gateway == gateway }
    }

    /// Stops waiting for a session and shows its player as offline.
    mutating func giveUp(_ absent: AbsentSession, now: Milliseconds) {
        self.absent.removeAll { $0 == absent }
        guard seatSessions[absent.seat.index]?.session == absent.session else { return }
        try? commit(.presence(online: false), by: absent.seat, now: now)
    }

    private mutating func welcome(
        _ arrival: Arrival, as seat: Seat, _ token: String?, now: Milliseconds
    ) {
        attach(
            arrival, .seat(seat),
            joinedMessage(re: arrival.id, level: level(of: arrival), seat, token, now: now))
    }

    private mutating func attach(_ arrival: Arrival, _ viewer: Viewer, _ answer: JoinedMessage) {
        let attached = Attached(
            room: code, seat: answer.seat, roomInstance: instance, version: answer.version,
            level: level(of: arrival))
        put(
            .attached(arrival.session, attached, message: answer.json()), to: arrival.gateway)
        addMember(arrival, viewer)
    }

    private mutating func addMember(_ arrival: Arrival, _ viewer: Viewer) {
        attendance?.late.informed.removeAll { $0 == arrival.session }
        members.append(
            RoomMember(
                gateway: arrival.gateway, session: arrival.session, viewer: viewer,
                level: level(of: arrival)))
    }

    /// The answer with the present state of the table.
    func joinedMessage(
        re id: Int64?, level: Int, _ seat: Seat?, _ token: String?, now: Milliseconds
    ) -> JoinedMessage {
        var message = JoinedMessage(
            re: id, room: code, seat: seat, token: token, version: table.version,
            state: table.view(for: Viewer(seat)), remaining: table.remaining(at: now))
        if level > 1 { message.company = CompanyView(table, startsIn: startsIn(at: now)) }
        return message
    }

    private func token(_ seat: Seat, _ generation: UInt32, _ arrival: Arrival, _ sealer: SeatTokens)
        -> String
    {
        newestToken(for: seat)
            ?? sealer.seal(
                SeatClaim(
                    room: code, seat: seat, roomInstance: instance, generation: generation,
                    expires: arrival.wallClock + RoomSettings.tokenLifetimeSeconds))
    }
}
