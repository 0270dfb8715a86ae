internal import Game
internal import Link

// What happens in a room without an input: timeouts, the moves of bots, and its end.
extension Room {
    /// The next time at which something happens without an input.
    var nextDeadline: Milliseconds? {
        guard !hasEnded else { return nil }
        var next = endsAt
        func consider(_ time: Milliseconds?) {
            if let time { next = min(next ?? time, time) }
        }
        consider(table.deadline)
        consider(botFill.deadline)
        consider(occupancy.deadline)
        consider(absent.first?.until)
        consider(attendance?.nextTimeout(in: table.position)?.at)
        if let botTurn, !botTurn.isSearching { consider(botTurn.due) }
        return next
    }

    /// Does one thing that is due.
    mutating func advance(
        to now: Milliseconds, using generator: inout some RandomNumberGenerator
    ) {
        if let deadline = botFill.deadline, deadline <= now {
            botFill.deadline = nil
            // This fails if the match has begun, and then no bots are needed.
            try? fillWithBots(now: now)
        } else if let botTurn, !botTurn.isSearching, botTurn.due <= now {
            play(botTurn.turn, botTurn.foundMove, settings.botStrength, now: now, using: &generator)
        } else if let deadline = table.deadline, deadline <= now, let turn = table.turn {
            play(turn, nil, .normal, now: now, using: &generator)
            if attendance?[turn.seat]?.hasOldClient == false {
                beginStandIn(for: turn.seat, now: now)
            }
        } else if let absent = absent.first, absent.until <= now {
            giveUp(absent, now: now)
        } else if let timeout = attendance?.nextTimeout(in: table.position), timeout.at <= now {
            handle(timeout.what, now: now)
        } else if let endsAt, endsAt <= now {
            end("this room has ended")
        }
    }

    /// Extends the deadlines that players see by a pause that ends now, in which no player could
    /// play. A deadline that was set during the pause gets its full time again, and not more.
    mutating func postpone(by pause: Milliseconds, at now: Milliseconds) {
        table.postponeDeadline(by: pause, at: now)
        botFill.postpone(by: pause, at: now)
        attendance?.postpone(by: pause, at: now)
        if let due = botTurn?.due {
            botTurn?.due = min(due + pause, now + settings.botThinkMilliseconds.upperBound)
        }
    }

    /// Plans bots for a player who asked the lobby for any table, so that he does not wait forever.
    /// If the room's creator wanted no bots, they come after the same time as at a table of
    /// `quick`.
    mutating func scheduleBots(for session: SessionID, now: Milliseconds) {
        guard case .waiting = table.position.phase, table.identity.options.botsAfterSeconds == nil,
            let seat = seat(of: session), botFill.addQuickSeat(seat, now: now)
        else { return }
        isDirty = true
    }

    /// Updates everything that depends on the table. Called after every change.
    mutating func updateAfterChange(
        now: Milliseconds, using generator: inout some RandomNumberGenerator,
        effects: inout [RoomEffect]
    ) {
        if !botFill.quickSeats.isEmpty { botFill.removeQuickSeats(table.position.freeSeats) }
        updateCompany(now: now, effects: &effects)
        startIfFull(now: now)
        announceLatecomers()
        updateExpiry(now: now)
        // A successor must not count the person again after a failover.
        if occupancy.update(table.position, now: now) { isDirty = true }
        planBotTurn(now: now, using: &generator, effects: &effects)
        announceVacancy(effects: &effects)
    }

    private mutating func startIfFull(now: Milliseconds) {
        guard case .waiting = table.position.phase, table.position.freeSeats.isEmpty, !waitsForHost
        else { return }
        startMatch(now: now)
    }

    private mutating func updateExpiry(now: Milliseconds) {
        if case .over = table.position.phase, attendance == nil, expiry.overSince == nil {
            expiry.overSince = now
        }
        if !members.isEmpty || !absent.isEmpty {
            (expiry.desertedSince, expiry.wasBarelyPlayed) = (nil, false)
        } else if canEnd() {
            hasEnded = true
        } else if expiry.desertedSince == nil {
            expiry.desertedSince = now
            // Decided now, because bots may play on for the absent players.
            expiry.wasBarelyPlayed =
                table.position.handNumber <= 1 && table.position.company?.match ?? 1 == 1
        }
    }

    /// Whether the room is empty and no player holds a token with which to return.
    ///
    /// The end releases all frames. So it waits for those that show an uncommitted state, from which
    /// a new owner would not continue. `mutating` avoids a copy of the room.
    mutating func canEnd() -> Bool {
        members.isEmpty && absent.isEmpty && playerCount == 0 && attendance?.expectsReturn != true
            && !outbox.holdsTableState
    }

    private var endsAt: Milliseconds? {
        if case .waiting = table.position.phase { return expiry.deadline(hasMatchBegun: false) }
        // After a match, a room of level 2 waits for the next one.
        return expiry.deadline(hasMatchBegun: attendance == nil || table.position.isRunning)
    }

    private mutating func planBotTurn(
        now: Milliseconds, using generator: inout some RandomNumberGenerator,
        effects: inout [RoomEffect]
    ) {
        var turn = hasEnded || table.position.isPaused ? nil : table.turn
        if let seat = turn?.seat, table.position.seats[seat.index]?.isPlayedByBot != true {
            turn = nil
        }
        if let botTurn {
            guard turn != botTurn.turn else { return }
            if botTurn.isSearching { effects.append(.cancelBotMove(code)) }
            self.botTurn = nil
        }
        guard let turn else { return }
        let delay =
            attendance?[turn.seat] != nil
            ? min(RoomSettings.standInThinking, settings.botThinkMilliseconds.upperBound)
            : Milliseconds.random(in: settings.botThinkMilliseconds, using: &generator)
        let isStrong = settings.botStrength == .strong
        botTurn = BotTurn(
            turn: turn, due: now + delay, move: isStrong ? .searching : .chosenWhenDue)
        guard isStrong else { return }
        effects.append(
            .findBotMove(
                BotMoveRequest(
                    room: code, mark: turn.mark, view: table.view(for: .seat(turn.seat)),
                    seed: generator.next())))
    }

    private mutating func play(
        _ turn: Turn, _ found: Action?, _ strength: BotStrength, now: Milliseconds,
        using generator: inout some RandomNumberGenerator
    ) {
        let view = table.view(for: .seat(turn.seat))
        guard let move = found ?? Bot(strength).choose(view, using: &generator) else {
            preconditionFailure("a bot found no move for the seat on turn")
        }
        do throws(RuleViolation) {
            try commit(move, by: turn.seat, now: now)
        } catch { preconditionFailure("a bot's move broke the rules: \(error)") }
    }

    private mutating func announceVacancy(effects: inout [RoomEffect]) {
        guard table.identity.options.isPublic else { return }
        var free = 0
        // The lobby must not send a player to a deserted table, where he might wait forever.
        if case .waiting = table.position.phase, !hasEnded, expiry.desertedSince == nil {
            free = table.position.freeSeats.count
        }
        // The room would refuse some of the lobby's players, and the lobby would send them again.
        if !table.identity.options.houseRules.isStandard
            || attendance?.bans.removed.isEmpty == false
        {
            free = 0
        }
        guard free != announcedVacancy else { return }
        announcedVacancy = free
        effects.append(.vacancy(code, freeSeats: free))
    }
}
