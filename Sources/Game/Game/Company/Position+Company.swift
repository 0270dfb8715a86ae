// The rules for the people at a table. Those that depend on time are in `Rooms`.
extension Position {
    public var hostSeat: Seat? { Seating(self).seat(of: company?.host) }
    public var readySeats: [Seat] { Seat.all.filter { seats[$0.index]?.guest?.isReady == true } }
    public var isWaiting: Bool { if case .waiting = phase { true } else { false } }
    public var isOver: Bool { if case .over = phase { true } else { false } }

    /// Whether the match waits because no player is present.
    public var isPaused: Bool {
        company?.identity.options.hasStandIn == true && isRunning
            && Seat.all.allSatisfy { seats[$0.index]?.isPlayedByBot ?? true }
    }

    /// Applies an action. When it throws, the position is unchanged.
    ///
    /// - Parameter identity: used without a company. A company has its own, which changes.
    mutating func perform(
        _ action: Action, by seat: Seat, of identity: TableIdentity
    ) throws(RuleViolation) -> [Event] {
        guard let identity = company?.identity else {
            return try apply(action, by: seat, of: identity)
        }
        switch action {
        case .sit: throw .notAllowed  // It would seat a player without a number.
        case .play where !isPaused: return try apply(action, by: seat, of: identity)
        default: break
        }
        let before = self
        var events = try apply(action, by: seat, of: identity)
        if case .presence = action { events = [] }
        if hostSeat == nil { company?.host = nil }
        return events + differences(from: before).map { .company($0) }
    }

    private func differences(from before: Position) -> [CompanyEvent] {
        var events: [CompanyEvent] = []
        for seat in Seat.all {
            guard let old = before.seats[seat.index], let new = seats[seat.index],
                let guest = new.guest, guest.number == old.guest?.number,
                new.isOnline != old.isOnline || guest.absence != old.guest?.absence
            else { continue }
            events.append(.presence(seat, online: new.isOnline, guest.absence))
        }
        if hostSeat != before.hostSeat { events.append(.host(hostSeat)) }
        if isOver, readySeats != before.readySeats { events.append(.ready(readySeats)) }
        if isPaused != before.isPaused {
            let limit = isRunning && !isPaused ? company?.identity.turnMilliseconds : nil
            events.append(.paused(isPaused, limitMilliseconds: limit))
        }
        return events
    }

    /// - Returns: the events that `differences` does not find.
    mutating func apply(_ change: TableChange, by seat: Seat) throws(RuleViolation) -> [Event] {
        guard let company, seat.index < seatCount else { throw .notAllowed }
        let occupant = seats[seat.index]
        switch change {
        case .seat(let name, let guest):
            guard occupant?.isOpen ?? true else { throw .seatTaken }
            seats[seat.index] = Occupant(name: name, isBot: false)
            seats[seat.index]?.guest = guest
            return (occupant == nil ? [] : [.left(seat)])
                + [.company(.seated(seat, name: name, picture: guest.picture))]
                + privateEvents(forNewcomerOn: seat)
        case .dismissBot:
            guard !isRunning, occupant?.isBot == true else { throw .stale }
            seats[seat.index] = nil
            return [.left(seat)]
        case .move(let order):
            guard !isRunning, order.oldSeats.count == seatCount else { throw .stale }
            return move(order)
        case .options(let options):
            let lostSeats = Seat.all.dropFirst(options.seats.count)
            guard isWaiting, options.needsCompany, lostSeats.allSatisfy({ seats[$0.index] == nil })
            else { throw .stale }
            reset(for: company.playing(match: company.match, options: options))
            return [.company(.options(options))]
        case .rematch:
            guard isOver else { throw .stale }
            reset(for: company.playing(match: company.match + 1))
            return [.company(.rematch(company.match + 1))]
        case .host:
            guard let guest = occupant?.guest, guest.number != company.host else { throw .stale }
            self.company?.host = guest.number
        case .absence(let absence):
            guard let guest = occupant?.guest, guest.absence != absence else { throw .stale }
            seats[seat.index]?.guest?.absence = absence
        case .ready(let isReady):
            guard isOver, occupant?.guest?.isReady == !isReady else { throw .stale }
            seats[seat.index]?.guest?.isReady = isReady
        }
        return []
    }

    /// What a player who takes a seat during a hand needs to play it.
    private func privateEvents(forNewcomerOn seat: Seat) -> [Event] {
        guard let hand else { return [] }
        let cards = Event.cards(seat, hand.visibleCards(of: seat))
        guard seat == hand.turn, let offer = hand.offer else { return [cards] }
        return [cards, .house(seat, .offer(offer))]
    }

    private mutating func move(_ order: SeatOrder) -> [Event] {
        var events = [Event.company(.moved(order))]
        order.rearrange(&seats)
        for (_, seat) in order.moves where seats[seat.index]?.isBot == true {
            seats[seat.index]?.name = BotNames.name(of: seat)
            events.append(.seated(seat, name: BotNames.name(of: seat), isBot: true))
        }
        return events
    }

    /// Becomes the position before a match, with the same occupants.
    private mutating func reset(for company: Company) {
        let occupants = seats
        self = Position(variant: company.identity.variant)
        self.company = company
        seats = occupants
        for seat in Seat.all {
            seats[seat.index]?.guest?.isReady = false
            seats[seat.index]?.guest?.absence = .present
        }
    }
}
