extension Position {
    /// Applies one action by the rules. When it throws, the position is unchanged.
    mutating func apply(
        _ action: Action, by seat: Seat, of identity: TableIdentity
    ) throws(RuleViolation) -> [Event] {
        switch action {
        case .sit(let name):
            try sit(Occupant(name: name, isBot: false), on: seat)
        case .sitBot:
            try sit(Occupant(name: BotNames.name(of: seat), isBot: true), on: seat)
        case .presence(let online):
            try setPresence(of: seat, online: online)
        case .start:
            try start(identity)
        case .trump(let suit):
            try name(trump: suit, by: seat, identity)
        case .play(let card):
            try play(card, by: seat, identity)
        case .house(let move):
            try make(move, by: seat, identity)
        case .say(let text):
            try ifOccupied(seat, [.said(seat, text)])
        case .emote(let name):
            try ifOccupied(seat, [.emoted(seat, name)])
        case .leave:
            try leave(seat)
        case .change(let change):
            try apply(change, by: seat)
        }
    }

    private func ifOccupied(_ seat: Seat, _ events: [Event]) throws(RuleViolation) -> [Event] {
        guard seats[seat.index] != nil else { throw .seatEmpty }
        return events
    }

    private mutating func sit(
        _ occupant: Occupant, on seat: Seat
    ) throws(RuleViolation) -> [Event] {
        guard seat.index < seatCount, seats[seat.index] == nil else {
            throw freeSeats.isEmpty ? .roomFull : .seatTaken
        }
        seats[seat.index] = occupant
        return [.seated(seat, name: occupant.name, isBot: occupant.isBot)]
    }

    private mutating func setPresence(
        of seat: Seat, online: Bool
    ) throws(RuleViolation) -> [Event] {
        guard let occupant = seats[seat.index], !occupant.isBot else { throw .seatEmpty }
        guard occupant.isOnline != online else { throw .stale }
        seats[seat.index]?.isOnline = online
        return [.presence(seat, online: online)]
    }

    private mutating func leave(_ seat: Seat) throws(RuleViolation) -> [Event] {
        guard let occupant = seats[seat.index], !occupant.isBot else { throw .seatEmpty }
        seats[seat.index] = nil
        guard isRunning else { return [.left(seat)] }
        return [.left(seat)]
            + (try sit(Occupant(name: BotNames.name(of: seat), isBot: true), on: seat))
    }

    private mutating func start(_ identity: TableIdentity) throws(RuleViolation) -> [Event] {
        guard case .waiting = phase else { throw .stale }
        guard freeSeats.isEmpty else { throw .notStarted }
        let draw = Shuffle.hakemDraw(from: identity.secret.subkey(0), variant: identity.variant)
        let first = draw[draw.count - 1].seat
        return deal(to: first, draw: draw, identity)
    }

    mutating func deal(
        to hakem: Seat, draw: [PlayedCard], _ identity: TableIdentity
    ) -> [Event] {
        handNumber += 1
        self.hakem = hakem
        let hand = Hand(
            number: handNumber, hakem: hakem, seed: identity.secret.subkey(handNumber),
            room: identity.room, variant: identity.variant)
        enter(.choosingTrump(hand))
        return [
            .hakem(hakem, draw: draw),
            .deal(hand: handNumber, commitment: hand.commitment),
            .cards(hakem, hand.firstPacket),
        ] + turnEvent(identity)
    }

    private func turnEvent(_ identity: TableIdentity) -> [Event] {
        turn(limitMilliseconds: identity.turnMilliseconds).map { [.turn($0)] } ?? []
    }

    private mutating func name(
        trump suit: Suit, by seat: Seat, _ identity: TableIdentity
    ) throws(RuleViolation) -> [Event] {
        switch phase {
        case .waiting: throw .notStarted
        case .over: throw .matchOver
        case .playing(let hand): throw seat == hand.hakem ? .stale : .notTheHakem
        case .choosingTrump(var hand):
            guard seat == hand.hakem else { throw .notTheHakem }
            hand.name(trump: suit)
            enter(.playing(hand))
            return [.trump(seat, suit)] + hand.cardsEvents + turnEvent(identity)
        }
    }

    private mutating func make(
        _ move: HouseMove, by seat: Seat, _ identity: TableIdentity
    ) throws(RuleViolation) -> [Event] {
        if case .over = phase { throw .matchOver }
        guard var hand else { throw .notStarted }
        var events = try hand.apply(move, by: seat)
        enter(hand.turnKind == .trump ? .choosingTrump(hand) : .playing(hand))
        if let offer = hand.offer { events.append(.house(hand.turn, .offer(offer))) }
        return events + turnEvent(identity)
    }

    private mutating func play(
        _ card: Card, by seat: Seat, _ identity: TableIdentity
    ) throws(RuleViolation) -> [Event] {
        switch phase {
        case .waiting: throw .notStarted
        case .over: throw .matchOver
        case .choosingTrump: throw .notYourTurn
        case .playing(var hand):
            try hand.check(card, by: seat)
            let winner = hand.play(card)
            enter(.playing(hand))
            guard let next = turn(limitMilliseconds: identity.turnMilliseconds) else {
                preconditionFailure("a running hand has a turn")
            }
            guard let winner else { return [.played(seat, card), .turn(next)] }
            let trick = Event.trick(winner: winner, tricks: hand.tricks)
            guard let team = hand.winner else { return [.played(seat, card), trick, .turn(next)] }
            return [.played(seat, card), trick] + end(hand, wonBy: team, identity)
        }
    }

    private mutating func end(
        _ hand: Hand, wonBy team: Team, _ identity: TableIdentity
    ) -> [Event] {
        let (kot, points) = identity.variant.outcome(
            winner: team, hakem: hand.hakem, losersTricks: hand.tricks.total - hand.tricks[team])
        score[team] += points
        lastPlays = hand.plays
        let result = Event.hand(
            HandResult(
                winner: team, points: points, kot: kot, score: score, room: identity.room,
                hand: hand.number, seed: identity.secret.subkey(hand.number)))
        guard score[team] < identity.options.target else {
            enter(.over(winner: team))
            return [result, .match(winner: team, score: score)]
        }
        let next = identity.variant.nextHakem(after: hand.hakem, winner: team)
        return [result] + deal(to: next, draw: [], identity)
    }
}
