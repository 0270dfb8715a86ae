internal import Game
internal import Link
internal import PlayerProtocol

// How persons get, change and lose seats at level 2. Tokens, sessions and attendees are stored by
// seat; the methods here keep them in step with the table.
extension Room {
    /// Commits a change unless the table has it already.
    mutating func ensure(_ change: TableChange, for seat: Seat = Seat.all[0], now: Milliseconds) {
        try? commit(.change(change), by: seat, now: now)
    }

    /// The free seats, then those of bots.
    var seatsWithoutPerson: [Seat] {
        table.position.freeSeats + Seat.all.filter { table.position.seats[$0.index]?.isBot == true }
    }

    /// Gives a new person a seat that is free or open.
    mutating func admit(
        _ session: SessionID, name: String, _ profile: ClientProfile, to seat: Seat,
        now: Milliseconds
    ) throws(ErrorCode) {
        let key = profile.key ?? session.rawValue
        guard let count = attendance?.guestCount, count < Guest.numberMax else { throw .overloaded }
        guard attendance?.bans.removed.contains(key) == false else {
            throw profile.level > 1 ? .removed : .roomFull
        }
        var attendee = Attendee(number: count + 1, key: key, hasOldClient: profile.level == 1)
        // The events that a server of release 0.2.0 repeats lack the cards of a hand in progress.
        if table.position.isRunning { attendee.needsStateThrough = .max }
        attendance?.guestCount = attendee.number
        if count == 0 { attendance?.creatorKey = key }
        let inputs = attendance?.watchers.remove(session)?.inputs ?? SeatSession(session: session)
        displace(seat)
        attendance?[seat] = attendee
        seatSessions[seat.index] = inputs
        tokens[seat.index] = GuestTokens.first(of: attendee.number)
        let guest = Guest(number: attendee.number, picture: profile.picture ?? 0)
        ensure(.seat(name: name, guest), for: seat, now: now)
        updateHost(now: now)
    }

    /// Makes a watcher of the absent person whose seat another person takes.
    private mutating func displace(_ seat: Seat) {
        if let attendee = attendance?[seat], !attendee.hasOldClient,
            let inputs = seatSessions[seat.index]
        {
            attendance?.watchers.add(
                Watchers.Watcher(inputs: inputs, key: attendee.key, formerGuest: attendee.number),
                connected: members)
        }
        forgetPerson(on: seat)
    }

    /// Takes a seat from its person, whose tokens become invalid.
    mutating func vacate(_ seat: Seat, now: Milliseconds) throws(RuleViolation) {
        try commit(.leave, by: seat, now: now)
        if attendance == nil { tokens[seat.index].revoke() } else { forgetPerson(on: seat) }
    }

    private mutating func forgetPerson(on seat: Seat) {
        if table.position.isRunning, let key = attendance?[seat]?.key {
            attendance?.bans.addFormerSeat(seat, of: key)
            attendance?.late.addFormerSeat(seat, of: key)
        }
        attendance?[seat] = nil
        seatSessions[seat.index] = nil
        tokens[seat.index] = SeatTokensIssued()
        absent.removeAll { $0.seat == seat }
    }

    /// Frees the seat of a disconnected person, who may get it back.
    mutating func lapse(_ seat: Seat, now: Milliseconds) {
        guard let attendee = attendance?[seat], let occupant = table.position.seats[seat.index]
        else { return }
        attendance?.lapsed.removeAll { $0.seat == seat }
        attendance?.lapsed.append(
            LapsedSeat(
                seat: seat, name: occupant.name, picture: occupant.guest?.picture ?? 0,
                attendee: attendee, tokens: tokens[seat.index]))
        try? vacate(seat, now: now)
    }

    /// The seat of a token's person. A lapsed seat that is still free is taken again.
    mutating func reclaimSeat(with claim: SeatClaim, now: Milliseconds) -> Seat? {
        guard let company = table.position.company else {
            return claim.roomInstance == instance ? claim.seat : nil
        }
        guard let number = GuestTokens.guest(of: claim, in: company) else { return nil }
        if let seat = Seating(table.position).seat(of: number) { return seat }
        guard let lapsed = attendance?.lapsed.first(where: { $0.attendee.number == number }),
            table.position.freeSeats.contains(lapsed.seat), lapsed.tokens.accepts(claim.generation)
        else { return nil }
        attendance?.lapsed.removeAll { $0.seat == lapsed.seat }
        attendance?[lapsed.seat] = lapsed.attendee
        tokens[lapsed.seat.index] = lapsed.tokens
        let guest = Guest(number: number, picture: lapsed.picture)
        ensure(.seat(name: lapsed.name, guest), for: lapsed.seat, now: now)
        return lapsed.seat
    }

    /// Rearranges the table between matches. The order must have the table's number of seats.
    mutating func move(_ order: SeatOrder, now: Milliseconds) {
        guard !order.moves.isEmpty else { return }
        let newSeats = Dictionary(uniqueKeysWithValues: order.moves.map { ($0.from, $0.to) })
        let before = attendance
        for (from, to) in order.moves { attendance?[to] = before?[from] }
        order.rearrange(&tokens)
        order.rearrange(&seatSessions)
        absent = absent.map {
            AbsentSession(session: $0.session, seat: newSeats[$0.seat] ?? $0.seat, until: $0.until)
        }
        botFill.quickSeats = Set(botFill.quickSeats.map { newSeats[$0] ?? $0 })
        ensure(.move(order), now: now)
    }

    /// Sends `seat` to the members whose seat or token a change has outdated.
    mutating func announceSeats(after change: TableChange) {
        for (place, member) in members.enumerated() {
            let seat = seat(of: member.session)
            guard seat != member.seat || (seat != nil && change == .rematch) else { continue }
            members[place].viewer = Viewer(seat)
            send(ServerMessage.seat(seat, token: newestToken(for: seat)), to: [member])
        }
    }

    /// Nil at level 1.
    func newestToken(for seat: Seat?) -> String? {
        seat.flatMap { guestTokens?.newest(tokens[$0.index], for: $0, of: table.identity) }
    }
}
