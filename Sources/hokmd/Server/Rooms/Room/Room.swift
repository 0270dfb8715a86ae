internal import Core
internal import Game
internal import PlayerProtocol
internal import RoomMessages

/// One table with its players and spectators, as a state machine without I/O.
///
/// A change has three steps: `begin`, one event (a session attaches, an input arrives, a timer
/// expires), and `finishOrAbort`, which does everything that follows from the event.
///
/// - `State` has what the room stores. `RoomState` keeps its parts in step.
/// - `Rules` has what each event does to that state. These types store nothing.
/// - `Record` has the format in which a room is copied and stored.
struct Room {
    var state: RoomState
    private(set) var bots: Bots
    private(set) var expiry: RoomExpiry
    /// As of the end of the latest change.
    private(set) var occupancy: Occupancy
    private(set) var hasEnded = false
    /// The seats that were last reported to the lobby; nil before this server's first report.
    private(set) var announcedVacancy: SeatOffer?
    /// The users of a pool's match, as they were last reported to the lobby.
    private(set) var announcedUsers: [UInt64] = []
    private var invariants = RoomInvariants()
    private var contests = Contests(countMax: 64)

    init(state: RoomState, bots: Bots, expiry: RoomExpiry, occupancy: Occupancy) {
        self.state = state
        self.bots = bots
        self.expiry = expiry
        self.occupancy = occupancy
        hasEnded = state.duty == .remove
        self.state.rhythm.isKept = bots.canBeFollowed
    }

    init(_ identity: TableIdentity, settings: RoomSettings, now: Instant) {
        let fillAt = identity.options.botsAfterSeconds.map { now + Duration.seconds($0) }
        self.init(
            state: RoomState(Table(identity: identity, hasCompany: true), now: now),
            bots: Bots(settings, fillAt: fillAt), expiry: RoomExpiry(desertedSince: now),
            occupancy: Occupancy())
    }

    // MARK: Events

    /// Begins a change with the server's present time and keys.
    mutating func begin(at now: Instant, tokens: TokenIssuer) {
        if state.restoration.heldUntil != nil {
            postpone(by: now - state.now, at: now)
            state.restartTurn(at: now)
        }
        state.begin(at: now, tokens: tokens)
        invariants.begin(state)
    }

    mutating func handle(_ attach: Attach, of arrival: Arrival) throws(ErrorCode) {
        var arrival = arrival
        switch attach {
        case .resume, .replace, .rejoin: break
        case .create, .join, .quick, .matched, .watch:
            let isSeated =
                arrival.profile.user.flatMap { state.seat(ofUser: state.key(ofUser: $0.id)) } != nil
            guard state.site?.closing == nil || isSeated && attach != .watch else {
                throw .matchOver
            }
            if let user = arrival.profile.user {
                arrival.profile.key = state.register(user)
            }
        }
        let own = Arrivals.ownSeat(of: arrival, attach, in: state)
        if let holder = Arrivals.holder(displacedBy: arrival, attach, seat: own, in: state),
            contests.needsSign(
                of: arrival.session, with: arrival.profile.confirmation, against: holder)
        {
            return state.audience.put(.contested(arrival.session), to: arrival.gateway)
        }
        let hasNewDeadline = own.map { TurnTimes.excuseLostLink(of: $0, in: &state) } == true
        defer { if hasNewDeadline { TurnTimes.announceDeadline(in: &state) } }
        switch attach {
        case .create(let name, _): try Arrivals.join(arrival, name: name, seat: nil, in: &state)
        case .join(let name, let seat):
            try Arrivals.join(arrival, name: name, seat: seat, in: &state)
        case .quick(let name, _) where WaitingLine.takes(arrival, in: state):
            try WaitingLine.enter(arrival, name: name, in: &state)
        case .quick(let name, _):
            // Users can't choose a partner by the moment at which they ask.
            let free = arrival.profile.user == nil ? [] : state.position.freeSeats
            let seat = free.isEmpty ? nil : free[Int(arrival.key % UInt64(free.count))]
            try Arrivals.join(arrival, name: name, seat: seat, in: &state)
            bots.promise(to: arrival.session, in: &state)
        case .matched(let name, let seat, _):
            try Arrivals.join(arrival, name: name, seat: seat, isAssigned: true, in: &state)
        case .resume(let claim, let version):
            try Arrivals.resume(arrival, with: claim, from: version, in: &state)
        case .replace(let former, let version):
            try Arrivals.replace(former, by: arrival, from: version, in: &state)
        case .rejoin(let rejoin): try Arrivals.rejoin(arrival, rejoin, in: &state)
        case .watch: try Arrivals.watch(arrival, in: &state)
        }
        TableMessage.announce(to: arrival.session, usual: bots.strength, in: &state)
    }

    /// Takes the result of a `findBotMove` effect.
    mutating func botMoved(_ action: Action, at mark: TurnMark) {
        bots.finishSearch(with: action, at: mark)
    }

    /// Ends the room: all sessions receive a notice and their sockets close. If the site is owed a
    /// result, the room first waits until the store has it.
    mutating func end(_ notice: String) {
        guard !owesSite() else { return Results.close(.abandoned, in: &state) }
        state.audience.dismiss(ServerMessage.notice(notice)) { _ in true }
        hasEnded = true
    }

    // MARK: Timers

    /// The next time at which something happens without an input.
    var nextDeadline: Instant? {
        guard !hasEnded else { return nil }
        guard state.site?.closing == nil else {
            return state.site?.unstored.isEmpty == true ? expiry.deadline(of: state) : nil
        }
        if let until = state.restoration.heldUntil { return until }
        var next = expiry.deadline(of: state)
        func consider(_ time: Instant?) {
            if let time { next = min(next ?? time, time) }
        }
        consider(TurnTimes.deadline(in: state))
        if state.site != nil { consider(Clocks.nextDeadline(in: state)) }
        if state.position.isWaiting { consider(state.site?.dealHeldUntil) }
        consider(bots.fillAt)
        consider(bots.moveAt)
        consider(occupancy.deadline)
        consider(Departures.giveUpTime(in: state))
        consider(Absences.nextTimeout(in: state)?.at)
        return next
    }

    /// Does one thing that is due.
    mutating func advance(using generator: inout some RandomNumberGenerator) {
        let now = state.now
        func isDue(_ time: Instant?) -> Bool { now.hasReached(time) }
        if state.site?.closing != nil {
            if isDue(nextDeadline) { end("this room has ended") }
        } else if let until = state.restoration.heldUntil {
            if isDue(until) { Restarts.endHold(in: &state) }
        } else if Clocks.advance(in: &state) {
            return
        } else if isDue(bots.fillAt) {
            bots.fill(&state)
        } else if isDue(bots.moveAt) {
            bots.move(in: &state, using: &generator)
        } else if isDue(TurnTimes.deadline(in: state)), let turn = state.table.turn {
            Absences.missed(turn, in: &state, using: &generator)
        } else if let awaited = state.audience.awaited.first,
            isDue(Departures.giveUpTime(in: state))
        {
            Departures.giveUp(awaited.session, in: &state)
        } else if let timeout = Absences.nextTimeout(in: state), isDue(timeout.at) {
            Absences.handle(timeout.what, in: &state)
        } else if isDue(expiry.deadline(of: state)) {
            end("this room has ended")
        }
    }

    /// Extends the deadlines that players see by a pause that ends now, in which no player could
    /// play. A deadline that was set during the pause gets its full time again, and not more.
    mutating func postpone(by pause: Duration, at now: Instant) {
        state.postpone(by: pause, at: now)
        Clocks.postpone(by: pause, at: now, in: &state)
        bots.postpone(by: pause, at: now, in: state)
    }

    // MARK: The end of a change

    /// Finishes a change and checks its outcome.
    ///
    /// - Returns: false if the room broke an invariant, and closes instead.
    mutating func finishOrAbort(
        reportsResults: Bool, using generator: inout some RandomNumberGenerator,
        effects: inout [RoomEffect]
    ) -> Bool {
        if state.brokenRule == nil {
            finish(reportsResults: reportsResults, using: &generator, effects: &effects)
        }
        guard let rule = invariants.brokenRule(in: state) else { return true }
        invariant(false, rule)
        effects.append(.brokeInvariant(state.code, rule: "\(rule)"))
        state = invariants.remains(of: state)
        hasEnded = false
        finish(reportsResults: false, using: &generator, effects: &effects)
        return false
    }

    /// Does everything that follows from the event.
    ///
    /// - Parameter reportsResults: whether the site gets the results of all matches.
    mutating func finish(
        reportsResults: Bool, using generator: inout some RandomNumberGenerator,
        effects: inout [RoomEffect]
    ) {
        while let report = state.players.reports.popLast() {
            if report.isFirst { effects.append(.reported(state.code, name: report.name)) }
            if reportsResults { Reports.post(report, in: &state) }
        }
        if state.site?.sheet != nil { Results.update(isWanted: false, in: &state) }
        if !hasEnded, state.site?.closing == nil {
            Matches.startRematchIfAllAreReady(in: &state)
            WaitingLine.seatAll(in: &state)
            Hosts.update(in: &state)
            Claims.offer(in: &state)
        }
        Matches.startIfFull(in: &state)
        if state.notes?.isOutdated == true {
            TableMessage.announce(usual: bots.strength, in: &state)
        }
        if reportsResults || state.site != nil, !hasEnded { finishForSite(reportsResults) }
        People.announce(in: &state)
        WaitingLine.announce(in: &state)
        Spectating.announce(in: &state)
        if canEnd() { hasEnded = true } else { expiry.update(state) }
        // A successor must not count the player again after a failover.
        if occupancy.update(state.table.position, now: state.now) { state.audience.markChanged() }
        let isOver = hasEnded || state.site?.closing != nil
        bots.plan(in: state, hasEnded: isOver, using: &generator, effects: &effects)
        if state.position.isWaiting { announceCountdown() }
        announceVacancy(isOver: isOver, effects: &effects)
        guard state.site?.pool != nil else { return }
        let users = hasEnded ? [] : Pools.users(in: state)
        if exchange(&announcedUsers, with: users) != users {
            effects.append(.poolMatch(state.code, users: users))
        }
    }

    private mutating func finishForSite(_ reportsResults: Bool) {
        Orders.update(in: &state)
        Results.update(isWanted: reportsResults, in: &state)
        Forfeits.update(in: &state)
        if state.position.isRunning, isDeserted(), !Playouts.isNeeded(in: state) {
            Results.close(.abandoned, in: &state)
        }
        guard let reason = state.site?.closing else {
            TimeLimits.announce(in: &state)
            return Clocks.update(in: &state)
        }
        Outcomes.dismissAll(for: reason, in: &state)
        hasEnded = !owesSite() && !Outcomes.areAwaited(in: state)
    }

    private mutating func announceCountdown() {
        let end = state.site?.placed == nil ? bots.fillAt : state.site?.clock.end
        guard end != nil || state.audience.bulletins.has(.countdown) else { return }
        let bringsBots = state.shownTerms?.bots ?? true
        state.audience.announce(.countdown(until: end, bringsBots: bringsBots), now: state.now)
    }

    /// Whether a match has no result yet, or the store lacks an event.
    mutating func owesSite() -> Bool {
        state.site?.sheet != nil || state.site?.unstored.isEmpty == false
    }

    /// Whether the room is empty and no player holds a token with which to return.
    ///
    /// The end releases all frames. So it waits for those that show an uncommitted state, from which
    /// a new owner would not continue. `mutating` avoids a copy of the room.
    mutating func canEnd() -> Bool {
        isDeserted() && !state.audience.outbox.holdsTableState && !owesSite()
            && !Outcomes.areAwaited(in: state)
    }

    private mutating func isDeserted() -> Bool {
        state.audience.isEmpty && state.players.count == 0 && state.players.lapsed.isEmpty
            && state.spectators.all.isEmpty
    }

    private mutating func announceVacancy(isOver: Bool, effects: inout [RoomEffect]) {
        guard state.options.isPublic else { return }
        // A player might wait forever at a deserted table.
        let offer = isOver || expiry.desertedSince != nil ? SeatOffer() : SeatOffer(in: state)
        guard offer != announcedVacancy else { return }
        announcedVacancy = offer
        effects.append(offer.report(of: state))
    }
}
