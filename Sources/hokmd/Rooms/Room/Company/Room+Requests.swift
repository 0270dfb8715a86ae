internal import Game
internal import Link
internal import PlayerProtocol

// The messages of level 2. A request that is refused changes nothing.
extension Room {
    mutating func perform(
        _ request: TableRequest, of member: RoomMember, now: Milliseconds
    ) throws(ErrorCode) {
        guard member.level > 1 || request == .silent else { throw .needsLevel2 }
        if let ticket = request.admittedTicket {
            guard let own = member.seat else { throw .notJoined }
            return try admitWatcher(ticket, by: own, now: now)
        }
        switch (request, member.seat) {
        case (.replay, _): break  // It only has a reply.
        case (.silent, let own): if let own { beginStandIn(for: own, now: now) }
        case (.report(let seat), _): try report(seat)
        case (.sit(let wanted, let name, let picture), nil):
            guard let name else { throw .badMessage }
            try seatWatcher(member.session, on: wanted, name: name, picture: picture, now: now)
        case (_, nil): throw .notJoined
        case (.sit(let wanted, _, _), let own?): try changeSeat(from: own, to: wanted, now: now)
        case (.back, let own?): ensure(.absence(.present), for: own, now: now)
        case (.again(let isReady), let own?):
            guard table.position.isOver else {
                throw table.position.isRunning ? .stale : .notStarted
            }
            ensure(.absence(.present), for: own, now: now)
            ensure(.ready(isReady), for: own, now: now)
        case (.arrange(let order), let own?):
            try requireHostBetweenMatches(own)
            guard order.oldSeats.count == table.position.seatCount else { throw .badMessage }
            guard !order.moves.contains(where: { isFixed($0.from) }) else { throw .seatFixed }
            reopen(now: now)
            move(order, now: now)
        case (.remove(let seat), let own?):
            try requireHostBetweenMatches(own)
            guard seat != own, table.position.seats[seat.index] != nil else { throw .badMessage }
            remove(seat, now: now)
        case (.options(let options), let own?):
            try requireHostBetweenMatches(own)
            try changeOptions(to: options, now: now)
        case (.start, let own?):
            try requireHostBetweenMatches(own)
            startMatch(now: now)
        }
    }

    /// The reply to an accepted request, if it is not `ok`. It follows from the present state, so
    /// that a new owner can repeat it.
    func reply(
        to request: TableRequest, id: Int64?, of session: SessionID, now: Milliseconds
    ) -> [UInt8]? {
        switch request {
        case .replay(let hand) where request.admittedTicket == nil:
            return ServerMessage.replay(re: id, hand: hand, of: table.log)
                ?? ServerMessage.error(re: id, .noReplay)
        case .sit(_, .some, _):
            if let seat = seat(of: session) {
                return joinedMessage(re: id, level: 2, seat, newestToken(for: seat), now: now)
                    .json()
            }
            return attendance?.watchers.line(connected: members).firstIndex {
                $0.session == session
            }
            .map { ServerMessage.queued(re: id, position: $0 + 1) }
        default: return nil
        }
    }

    private func requireHostBetweenMatches(_ seat: Seat) throws(ErrorCode) {
        guard seat == table.position.hostSeat else { throw .notTheHost }
        guard !table.position.isRunning else { throw .seatsLocked }
    }

    /// Whether a client of level 1 will play the next match on this seat.
    private func isFixed(_ seat: Seat) -> Bool {
        table.position.isWaiting && attendance?[seat]?.hasOldClient == true
    }

    private mutating func changeSeat(from own: Seat, to wanted: Seat?, now: Milliseconds)
        throws(ErrorCode)
    {
        // A watcher may have got a seat from the line while this request was on its way.
        guard let wanted, wanted != own else { return }
        guard wanted.index < table.position.seatCount else { throw .badMessage }
        guard !table.position.isRunning else { throw .seatsLocked }
        guard seatsWithoutPerson.contains(wanted) else { throw .seatTaken }
        move(SeatOrder(swapping: own, wanted, among: table.identity.options.seats), now: now)
    }

    private mutating func remove(_ seat: Seat, now: Milliseconds) {
        guard let key = attendance?[seat]?.key else {
            return ensure(.dismissBot, for: seat, now: now)
        }
        attendance?.bans.addRemoved(key)
        dismiss(ServerMessage.notice(ErrorCode.removed.text, code: "removed")) { $0.seat == seat }
        try? vacate(seat, now: now)
    }

    private mutating func changeOptions(to wanted: TableOptions, now: Milliseconds)
        throws(ErrorCode)
    {
        let old = table.identity.options
        var new = old
        (new.target, new.turnSeconds, new.houseRules) = (
            wanted.target, wanted.turnSeconds, wanted.houseRules
        )
        // Level 1 has no event for these two. Each `turn` event has the time for a turn.
        let needsEvent = new.target != old.target || new.houseRules != old.houseRules
        guard !needsEvent || !old.seats.contains(where: isFixed) else { throw .seatFixed }
        guard old.seats.count(where: { attendance?[$0]?.hasOldClient == false }) <= new.seats.count
        else { throw .roomFull }
        reopen(now: now)
        guard new != old else { return }
        if needsEvent {
            dismiss(ServerMessage.notice("the table has other rules now")) { $0.level == 1 }
        }
        for lost in old.seats.dropFirst(new.seats.count) {
            if attendance?[lost] != nil,
                let kept = seatsWithoutPerson.first(where: new.seats.contains)
            {
                move(SeatOrder(swapping: lost, kept, among: old.seats), now: now)
            }
            ensure(.dismissBot, for: lost, now: now)
        }
        ensure(.options(new), now: now)
    }

    private mutating func report(_ seat: Seat) throws(ErrorCode) {
        guard let attendee = attendance?[seat], let name = table.position.seats[seat.index]?.name
        else { throw .badMessage }
        guard !attendee.isReported else { return }
        attendance?[seat]?.isReported = true
        attendance?.reports.append(name)
        isDirty = true
    }
}

extension TableRequest {
    /// The field for which a room refuses this request with `bad_message`.
    func wrongField(ofWatcher isWatcher: Bool) -> WrongField? {
        switch self {
        case .sit(_, nil, _) where isWatcher: WrongField("name", "is missing")
        case .sit: WrongField("seat", "names no seat of this table")
        case .arrange: WrongField("seats", "must have each seat of this table once")
        case .remove: WrongField("seat", "must name the seat of a bot or of another person")
        case .report: WrongField("seat", "must name the seat of a person")
        case .options, .start, .again, .back, .replay, .silent: nil
        }
    }
}
