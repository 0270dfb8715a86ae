internal import Game
internal import Link
internal import PlayerProtocol

// What a room of level 2 does by itself: it chooses hosts, brings in stand-ins and starts matches.
extension Room {
    /// Called after every change.
    mutating func updateCompany(now: Milliseconds, effects: inout [RoomEffect]) {
        guard attendance != nil, !hasEnded else { return }
        while let name = attendance?.reports.popLast() {
            effects.append(.reported(code, name: name))
        }
        for seat in Seat.all
        where attendance?[seat]?.hasOldClient == true && attendance?[seat]?.offlineSince == nil {
            // Level 1 has no `back`.
            endStandIn(for: seat, now: now)
        }
        if attendance?.areAllReady(in: table.position) == true { startRematch(now: now) }
        seatLine(now: now)
        updateHost(now: now)
    }

    mutating func handle(_ timeout: Attendance.Timeout, now: Milliseconds) {
        switch timeout {
        case .standIn(let seat): beginStandIn(for: seat, now: now)
        case .open(let seat): ensure(.absence(.open), for: seat, now: now)
        case .lapse(let seat): lapse(seat, now: now)
        case .host(let seat): ensure(.host, for: seat, now: now)
        case .rematch: startRematch(now: now)
        }
    }

    mutating func updateHost(now: Milliseconds) {
        if let seat = attendance?.newHost(in: table.position) { ensure(.host, for: seat, now: now) }
    }

    mutating func beginStandIn(for seat: Seat, now: Milliseconds) {
        guard table.identity.options.hasStandIn, table.position.isRunning,
            table.position.seats[seat.index]?.isPlayedByBot == false
        else { return }
        ensure(.absence(.standIn), for: seat, now: now)
    }

    mutating func endStandIn(for seat: Seat, now: Milliseconds) {
        guard attendance != nil, table.position.seats[seat.index]?.isPlayedByBot == true else {
            return
        }
        ensure(.absence(.present), for: seat, now: now)
    }

    /// Whether a full table waits for `start`, which a host of level 1 cannot send.
    var waitsForHost: Bool {
        table.identity.options.isHosted
            && table.position.hostSeat.flatMap { attendance?[$0] }?.hasOldClient != true
    }

    /// After a match, makes the table wait for the next one.
    mutating func reopen(now: Milliseconds) {
        guard table.position.isOver else { return }
        dismiss(ServerMessage.notice(ErrorCode.matchOver.text)) { $0.level == 1 }
        for seat in Seat.all where attendance?[seat]?.hasOldClient == true {
            try? vacate(seat, now: now)
        }
        ensure(.rematch, now: now)
    }

    /// Fills the table and deals, at either level. No match may be running.
    mutating func startMatch(now: Milliseconds) {
        reopen(now: now)
        seatLine(now: now)
        botFill.cancel()
        attendance?.lapsed = []
        attendance?.bans.beginMatch()
        attendance?.late.beginMatch()
        do throws(RuleViolation) {
            try fillWithBots(now: now)
            try commit(.start, by: Seat.all[0], now: now)
        } catch { preconditionFailure("a full table could not start: \(error)") }
        // The line got its seats before this deal.
        attendance?.late.isDealFresh = false
    }

    private mutating func startRematch(now: Milliseconds) {
        let ready = table.position.readySeats
        let silent = Seat.all.filter {
            attendance?[$0]?.hasOldClient == false && !ready.contains($0)
        }
        startMatch(now: now)
        for seat in silent { beginStandIn(for: seat, now: now) }
    }
}
