internal import Game

/// The persons of a room of level 2, and what becomes due while they are absent.
struct Attendance {
    /// Something that happens at a certain time unless a person acts.
    enum Timeout {
        case standIn(Seat)
        case open(Seat)
        case lapse(Seat)
        case host(Seat)
        case rematch
    }

    /// By seat.
    var attendees = [Attendee?](repeating: nil, count: Seat.all.count)
    /// At most one for each seat.
    var lapsed: [LapsedSeat] = []
    var watchers = Watchers()
    var bans = SeatBans()
    var late = LateSeats()
    /// The number of the latest guest.
    var guestCount: Guest.Number = 0
    var creatorKey: UInt64 = 0
    /// When the rematch starts at the latest; nil while no person is ready.
    var rematchAt: Milliseconds?
    /// Reported names that the server has not logged yet. They are not in the record.
    var reports: [String] = []

    subscript(seat: Seat) -> Attendee? {
        get { attendees[seat.index] }
        set { attendees[seat.index] = newValue }
    }

    /// Whether a person without a seat may still return to the room.
    var expectsReturn: Bool { !lapsed.isEmpty || !watchers.all.isEmpty }

    /// Starts and stops the clocks that follow from the position.
    mutating func observe(_ position: Position, now: Milliseconds) {
        for seat in Seat.all {
            guard let occupant = position.seats[seat.index], var attendee = self[seat] else {
                continue
            }
            // Limited as in the record, so that overdue timeouts have one order on every server.
            let earliest = now - RoomSettings.seatLapsesAfter
            attendee.offlineSince =
                occupant.isOnline ? nil : max(earliest, attendee.offlineSince ?? now)
            // A person who was gone before the match gets the full time in it.
            let since = max(attendee.offlineSince ?? now, now - RoomSettings.standInAfter)
            attendee.absentSince =
                occupant.guest?.absence == .standIn ? attendee.absentSince ?? since : nil
            self[seat] = attendee
        }
        let isCounting = position.isOver && !position.readySeats.isEmpty
        rematchAt = isCounting ? rematchAt ?? now + RoomSettings.rematchAfter : nil
    }

    /// Does not count a pause of the room that ends now: no person could return during it.
    mutating func postpone(by pause: Milliseconds, at now: Milliseconds) {
        rematchAt = rematchAt.map { min($0 + pause, now + RoomSettings.rematchAfter) }
        for seat in Seat.all {
            guard let attendee = self[seat] else { continue }
            self[seat]?.offlineSince = attendee.offlineSince.map { min($0 + pause, now) }
            self[seat]?.absentSince = attendee.absentSince.map { min($0 + pause, now) }
        }
    }

    func nextTimeout(in position: Position) -> (at: Milliseconds, what: Timeout)? {
        var next = rematchAt.map { (at: $0, what: Timeout.rematch) }
        func consider(_ what: Timeout, at time: Milliseconds) {
            if time < next?.at ?? .max { next = (time, what) }
        }
        let usesStandIns =
            position.isRunning && position.company?.identity.options.hasStandIn == true
        for seat in Seat.all {
            if let since = self[seat]?.absentSince {
                consider(.open(seat), at: since + RoomSettings.seatOpensAfter)
            }
            guard let since = self[seat]?.offlineSince else { continue }
            if position.isWaiting {
                consider(.lapse(seat), at: since + RoomSettings.seatLapsesAfter)
            } else if usesStandIns, position.seats[seat.index]?.isPlayedByBot == false {
                consider(.standIn(seat), at: since + RoomSettings.standInAfter)
            }
            if seat == position.hostSeat, let successor = senior() {
                consider(.host(successor), at: since + RoomSettings.hostChangesAfter)
            }
        }
        return next
    }

    /// The person who becomes host without a delay, if any.
    func newHost(in position: Position) -> Seat? {
        guard let company = position.company, company.identity.options.isHosted else { return nil }
        let host = position.hostSeat
        if company.match == 1, position.isWaiting,
            let creator = senior(where: { $0.key == creatorKey && !$0.hasOldClient })
        {
            return creator == host ? nil : creator
        }
        guard let host else { return senior() }
        return self[host]?.hasOldClient == true ? senior { !$0.hasOldClient } : nil
    }

    /// The connected person seated longest. Clients of level 1 come last: they lack the controls.
    private func senior(where isEligible: (Attendee) -> Bool = { _ in true }) -> Seat? {
        Seat.all.compactMap { seat -> (Int, Guest.Number, Seat)? in
            guard let attendee = self[seat], attendee.offlineSince == nil, isEligible(attendee)
            else { return nil }
            return (attendee.hasOldClient ? 1 : 0, attendee.number, seat)
        }.min(by: <)?.2
    }

    /// Whether a person is connected, and all who are and can answer want a rematch.
    func areAllReady(in position: Position) -> Bool {
        guard rematchAt != nil else { return false }
        let asked = Seat.all.filter {
            self[$0]?.hasOldClient == false && self[$0]?.offlineSince == nil
        }
        return !asked.isEmpty && asked.allSatisfy(position.readySeats.contains)
    }

    /// Whether the person has, or had in this match, a seat other than this one.
    func hasSeenOtherCards(_ key: UInt64, than seat: Seat) -> Bool {
        bans.formerSeats.contains { $0.key == key && $0.seat != seat }
            || Seat.all.contains { $0 != seat && self[$0]?.key == key }
    }
}
