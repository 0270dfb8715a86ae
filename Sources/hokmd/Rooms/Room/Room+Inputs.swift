internal import Game
internal import Link
internal import PlayerProtocol

extension Room {
    /// Carries out a member's input and answers it.
    ///
    /// The answer follows the events of its version, because both go through the outbox.
    mutating func handle(
        _ input: PlayerInput, id: Int64?, index: UInt64, of member: RoomMember, now: Milliseconds
    ) {
        let seatSession =
            member.seat.flatMap { seatSessions[$0.index] }
            ?? attendance?.watchers[member.session]?.inputs
        if let wasRefused = seatSession?.wasRefused(index) {
            return repeatAnswer(to: input, id: id, index: index, of: member, wasRefused, now: now)
        }
        var isRefused = false
        let answer: [UInt8]?
        do throws(ErrorCode) {
            try perform(input, of: member, now: now)
            answer = reply(to: input, id: id, of: member, now: now)
        } catch {
            isRefused = true
            if error == .badMessage, case .table(let request) = input,
                let field = request.wrongField(ofWatcher: member.seat == nil)
            {
                answer = ServerMessage.badMessage(re: id, field)
            } else {
                answer = ServerMessage.error(re: id, error)
            }
        }
        // At level 2, the input may have changed the member's seat.
        if let seat = attendance == nil ? member.seat : seat(of: member.session) {
            seatSessions[seat.index]?.record(index, isRefused: isRefused)
        } else {
            attendance?.watchers.record(index, isRefused: isRefused, of: member.session)
        }
        put(.acknowledged(member.session, index: index, message: answer), to: member.gateway)
        if input == .leave, self.member(member.gateway, member.session) == nil {
            put(.close(member.session, .left), to: member.gateway)
        }
    }

    /// The answer to an input that was accepted.
    private func reply(to input: PlayerInput, id: Int64?, of member: RoomMember, now: Milliseconds)
        -> [UInt8]?
    {
        if case .table(let request) = input,
            let reply = reply(to: request, id: id, of: member.session, now: now)
        {
            return reply
        }
        return id.map { ServerMessage.ok(re: $0, version: table.version) }
    }

    /// Answers an input that was handled before and whose answer was lost with a connection.
    private mutating func repeatAnswer(
        to input: PlayerInput, id: Int64?, index: UInt64, of member: RoomMember, _ wasRefused: Bool,
        now: Milliseconds
    ) {
        let answer =
            wasRefused
            ? ServerMessage.error(re: id, .stale)
            : reply(to: input, id: id, of: member, now: now)
        put(.acknowledged(member.session, index: index, message: answer), to: member.gateway)
        if input == .leave, !wasRefused {
            members.removeAll { $0 == member }
            put(.close(member.session, .left), to: member.gateway)
        }
    }

    private mutating func perform(
        _ input: PlayerInput, of member: RoomMember, now: Milliseconds
    ) throws(ErrorCode) {
        if case .table(let request) = input { return try perform(request, of: member, now: now) }
        guard let seat = member.seat else {
            guard input == .leave else { throw .notJoined }
            return detach(member.gateway, member.session, now: now)
        }
        if case .bots = input, table.identity.options.isHosted, seat != table.position.hostSeat {
            throw .notTheHost
        }
        do throws(RuleViolation) {
            switch input {
            case .table: preconditionFailure("requests of level 2 were handled above")
            case .bots: try fillWithBots(now: now)
            case .trump(let suit): try name(trump: suit, by: seat, now: now)
            case .play(let card, let mark): try play(card, at: mark, by: seat, now: now)
            case .house(let move, let mark): try make(move, at: mark, by: seat, now: now)
            case .say(let text): try commit(.say(text), by: seat, now: now)
            case .emote(let name): try commit(.emote(name), by: seat, now: now)
            case .leave:
                members.removeAll { $0 == member }
                try vacate(seat, now: now)
            }
        } catch { throw ErrorCode(error) }
    }

    /// Seats a bot on every free seat.
    mutating func fillWithBots(now: Milliseconds) throws(RuleViolation) {
        switch table.position.phase {
        case .waiting: break
        case .choosingTrump, .playing: throw .stale
        case .over: throw .matchOver
        }
        for seat in table.position.freeSeats { try commit(.sitBot, by: seat, now: now) }
    }

    private mutating func name(
        trump suit: Suit, by seat: Seat, now: Milliseconds
    ) throws(RuleViolation) {
        if case .playing(let hand) = table.position.phase, hand.hakem == seat, hand.trump == suit {
            return
        }
        try commit(.trump(suit), by: seat, now: now)
        endStandIn(for: seat, now: now)
    }

    private mutating func make(
        _ move: HouseMove, at mark: TurnMark?, by seat: Seat, now: Milliseconds
    ) throws(RuleViolation) {
        if let mark, let wasMade = table.position.hand?.wasMade(move, by: seat, at: mark) {
            if wasMade { return }
            throw .stale
        }
        try commit(.house(move), by: seat, now: now)
        endStandIn(for: seat, now: now)
    }

    private mutating func play(
        _ card: Card, at mark: TurnMark?, by seat: Seat, now: Milliseconds
    ) throws(RuleViolation) {
        if let mark, let wasPlayed = table.wasPlayed(card, by: seat, at: mark) {
            if wasPlayed { return }
            switch table.position.phase {
            case .playing: throw .stale
            case .choosingTrump(let hand) where mark.hand != hand.number: throw .stale
            case .waiting, .choosingTrump, .over: break
            }
        }
        try commit(.play(card), by: seat, now: now)
        endStandIn(for: seat, now: now)
    }
}
