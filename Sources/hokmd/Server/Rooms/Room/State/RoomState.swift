internal import Core
public import Game
internal import PlayerProtocol
internal import RoomMessages

/// A table with its players, spectators and connected sessions.
///
/// The table changes only through this type, which keeps two things true: a seat has a `Player`
/// exactly if the table shows a human on it, and each session has been sent every event that it may
/// see.
struct RoomState {
    let code: RoomCode
    /// Distinguishes this room from a later one with the same code.
    let instance: UInt64
    private(set) var table: Table
    var players = Players()
    var formerPlayers = FormerPlayers()
    var spectators = Spectators()
    var bans = SeatBans()
    var audience = Audience()
    var timeUsages = TimeUsages()
    var chatLimit = ChatLimit()
    var hostWatch = HostWatch()
    var rhythm: Rhythm
    /// Set from an arrival or a change of the seats until `People` has used it, at the end of the same change.
    var arePeopleOutdated = false
    /// When the rematch starts at the latest; nil while no player is ready.
    private(set) var rematchAt: Instant?
    /// When the present turn began. No record has this.
    private(set) var turnStart: Instant
    /// Set from a deal until `WaitingLine` has used it, at the end of the same change.
    var isDealFresh = false
    /// Set by a change that no restart may undo, until the room's `StoreGate` has seen it.
    var needsCheckpoint = false
    var duty = StoreDuty.nothing
    var restoration = Restoration()
    var site: SiteState?
    /// Nil until the room has something to note.
    var notes: TableNotes?
    /// The link that opened this room; nil in a table's first room.
    var openedBy: TableLink?
    /// Set by code that finds the impossible. The room then ends with this change.
    var brokenRule: StaticString?
    /// The time of the present change, and the keys for its tokens.
    private(set) var now: Instant
    private(set) var tokens: TokenIssuer?

    init(_ table: Table, rematchAt: Instant? = nil, now: Instant) {
        code = table.identity.room
        instance = table.instance
        self.table = table
        self.rematchAt = rematchAt
        self.now = now
        turnStart = now
        rhythm = Rhythm(table, now: now)
    }

    var position: Position { _read { yield table.position } }
    var options: TableOptions { table.identity.options }
    /// The time until the rematch, while its countdown runs.
    var startsIn: Duration? { rematchAt.map { max(.zero, $0 - now) } }

    /// Seconds since 1970.
    var wallClock: UInt64 { tokens?.wallClock ?? 0 }
    /// Whether the players may choose their seats, and others may take one.
    var isOpen: Bool { site?.origin == nil }
    /// Whether the lobby or a site may have chosen the players, who then can't be told to behave.
    var hasStrangers: Bool { options.isPublic || !isOpen }
    /// Only a private table with a host has a link.
    var link: TableLink? {
        guard options.isHosted, !hasStrangers else { return nil }
        return openedBy ?? TableLink(room: code, instance: instance)
    }

    /// The newer one of the seat's two valid tokens.
    func token(for seat: Seat?) -> String? {
        seat.flatMap { tokens?.newest(players.places[$0.index].tokens, for: $0, at: table) }
    }

    // MARK: Time

    mutating func begin(at now: Instant, tokens: TokenIssuer) {
        self.now = now
        self.tokens = tokens
    }

    mutating func updateClocks() {
        players.updateClocks(table.position, now: now)
        // The result of a pool's rematch names its users, so each of them must agree.
        let isCounting = position.isOver && !position.readySeats.isEmpty && site?.pool == nil
        rematchAt = isCounting ? rematchAt ?? now + RoomSettings.rematchAfter : nil
    }

    mutating func postpone(by pause: Duration, at now: Instant) {
        rhythm.postpone(by: pause, at: now, changedAt: self.now)
        table.postponeDeadline(by: pause.wholeMilliseconds, at: max(now, rhythm.shownAt).tableTime)
        players.postpone(by: pause, at: now)
        rematchAt = rematchAt.map { min($0 + pause, now + RoomSettings.rematchAfter) }
        audience.postponeAwaiting(by: pause, now: now)
        site?.shares.excused += pause
    }

    /// The turn gets no more than its full time.
    mutating func extendTurn(by time: Duration) {
        table.postponeDeadline(by: time.wholeMilliseconds, at: max(now, rhythm.shownAt).tableTime)
        site?.shares.excused += time
        guard let end = site?.attendance.turnEnd else { return }
        let latest = now + .milliseconds(TurnTimes.turnMax)
        site?.attendance.turnEnd = min(end + time, latest)
    }

    mutating func backdateDeadline(by time: Duration) {
        table.postponeDeadline(by: -time.wholeMilliseconds, at: max(now, rhythm.shownAt).tableTime)
    }

    // MARK: After a restart

    /// Prepares a room that was read from the store.
    ///
    /// - Returns: false if the match can't continue.
    mutating func restore(isExact: Bool, inView view: UInt64) -> Bool {
        // If players have seen a later state, the version jumps into the range of this view. A view
        // restores a room at most once, so no two histories get the same versions.
        let step = Restoration.versionStep
        let versions = (view - min(table.version / step, view - 1)) * step
        restoration.wasRestored = true
        restoration.heldUntil = now + Restoration.holdMax
        restoration.wasRestoredHere = true
        players.skipTokens(Restoration.tokensSkipped(inView: view))
        guard isExact else { return dealAnew(skipping: versions) }
        // A client's version is no evidence, so no player can force a new deal.
        restoration.fork = (table.version, Set(players.seats { _ in true }))
        return true
    }

    /// Continues from an outdated state. Connected sessions start again, since no events lead there.
    mutating func dealAnew(skipping versions: UInt64) -> Bool {
        guard table.restart(skipping: versions, at: now.tableTime) else { return false }
        restoration.wasOutdated = true
        restoration.isDealtAnew = position.isRunning
        bans.beginHand()
        if let hand = position.hand {
            site?.sheet?.journal?.recordDeal(of: hand.number, to: hand.hakem)
        }
        site?.attendance.isOverdue = false
        for each in audience.connections {
            audience.remove(each.session)
            audience.put(.close(each.session, .restart), to: each.gateway)
        }
        return true
    }

    /// Gives the turn its full time from now on.
    mutating func restartTurn(at now: Instant) {
        table.postponeDeadline(
            by: Int64(table.identity.turnMilliseconds ?? 0) + Restoration.holdMax.wholeMilliseconds,
            at: now.tableTime)
    }

    // MARK: Actions

    /// Applies an action that a client asked for, and sends its events.
    ///
    /// - Parameter maker: who chose the action, if it is a move.
    mutating func attempt(_ action: Action, by seat: Seat, as maker: MatchJournal.Maker = .player)
        throws(RuleViolation)
    {
        if site != nil, action.isMove, Forfeits.preventWin(by: action, of: seat, in: &self) {
            return
        }
        let hand = position.handNumber
        let hakem = position.hakem
        let wasPaused = !action.isMove && position.isPaused
        let deadline = table.turnEnd
        var events = try table.apply(action, by: seat, at: now.tableTime)
        if site != nil, action.isMove { TimeLimits.charge(seat, in: &self) }
        if action.isMove || position.handNumber != hand { turnStart = now }
        if site != nil {
            let time = wallClock
            site?.sheet?.record(events, hakem: hakem)
            site?.sheet?.journal?.record(action, by: seat, maker, events: events, time: time)
        }
        rhythm.show(events, at: now)
        if action.isMove || position.isPaused != wasPaused || position.handNumber != hand {
            site?.attendance.turnEnd = nil
            if action.isMove {
                site?.attendance.isOverdue = false
                site?.attendance.isWitnessed = false
                TurnTimes.moved(seat, maker, deadline: deadline, in: &self)
            } else if position.isPaused, !wasPaused {
                TurnTimes.paused(in: &self)
            }
            table.setTurn(to: TurnTimes.time(in: self), in: &events, at: now.tableTime)
        }
        audience.markChanged()
        updateClocks()
        if position.handNumber > hand {
            bans.beginHand()
            isDealFresh = true
            notes?.endOffers()
            needsCheckpoint = true
            restoration.isDealtAnew = false
        } else if action.isLasting(endsMatch: !position.isRunning) {
            needsCheckpoint = true
            arePeopleOutdated = true
            if !position.isRunning { restoration.isDealtAnew = false }
            notes?.isOutdated = true
            for case .match(let winner, _) in events { countMatch(wonBy: winner) }
        }
        if case .change(let change) = action { announceSeats(isRematch: change == .rematch) }
        audience.broadcast(events, version: table.version, startsIn: startsIn)
        if site != nil, action.isMove, position.handNumber > hand { TimeLimits.endIfDue(in: &self) }
    }

    /// Applies an action of the room itself. The caller has checked that the rules allow it.
    mutating func apply(
        _ action: Action, by seat: Seat = Seat.all[0], as maker: MatchJournal.Maker = .player
    ) {
        do {
            try attempt(action, by: seat, as: maker)
        } catch { brokenRule = "the table accepts the actions of its room" }
    }

    /// Ends the running match, which must not be paused.
    mutating func concede(to winner: Team) {
        guard position.isRunning else {
            brokenRule = "only a running match is conceded"
            return
        }
        for seat in options.seats where notes?.entry(on: seat, in: position)?.concedes == true {
            let time = wallClock
            site?.sheet?.journal?.note(.conceded, seat, time: time)
        }
        table.concede(to: winner)
        needsCheckpoint = true
        restoration.isDealtAnew = false
        countMatch(wonBy: winner)
        let message = ServerMessage.conceded(to: winner, at: table)
        audience.send(message, version: table.version, to: audience.connections)
    }

    mutating func changeNotes(_ change: (inout TableNotes, Position) -> Void) {
        var changed = notes ?? TableNotes()
        change(&changed, position)
        changed.isOutdated = true
        notes = changed
        audience.markChanged()
    }

    private mutating func countMatch(wonBy winner: Team) {
        let variant = table.identity.variant
        changeNotes { notes, position in
            notes.endOffers()
            notes.update(in: position) { seat, entry in
                if variant.team(of: seat) == winner { entry.won += 1 } else { entry.lost += 1 }
            }
        }
    }

    /// Does nothing if the seat has no player, or the table shows this already.
    mutating func setOnline(_ isOnline: Bool, _ seat: Seat) {
        defer { if isOnline { recordSignOfLife(seat) } }
        guard players[seat] != nil, position.seats[seat.index]?.isOnline != isOnline else { return }
        apply(.presence(online: isOnline), by: seat)
    }

    /// With a stake, any sign of life ends an absence. Not all clients send `back`.
    mutating func recordSignOfLife(_ seat: Seat) {
        guard terms != nil else { return }
        site?.attendance[seat].isSilent = false
        setAbsence(.present, seat)
    }

    /// Does nothing if the seat has no player for whom a bot can stand in, or nothing would change.
    mutating func setAbsence(_ absence: Guest.Absence, _ seat: Seat) {
        guard let old = position.seats[seat.index]?.guest?.absence, old != absence else { return }
        apply(.change(.absence(absence)), by: seat)
    }

    mutating func seatBots(except reserved: [Seat] = []) {
        for seat in position.freeSeats where !reserved.contains(seat) { apply(.sitBot, by: seat) }
    }

    /// Sends `seat` to the sessions whose seat or token a change has outdated.
    private mutating func announceSeats(isRematch: Bool) {
        for connection in audience.connections {
            let seat = players.seat(of: connection.session)
            guard seat != connection.seat || (seat != nil && isRematch) else { continue }
            audience.setSeat(seat, of: connection.session)
            audience.send(ServerMessage.seat(seat, token: token(for: seat)), to: [connection])
        }
    }

    // MARK: Seats

    /// Why the room seats no new player with this key; nil if it does.
    func refusal(of key: UInt64) -> ErrorCode? {
        guard players.latestNumber < Guest.numberMax else { return .overloaded }
        return bans.removed.contains(key) ? .removed : nil
    }

    /// Gives a new player one of `Position.openSeats`. An absent player there becomes a spectator.
    mutating func seat(
        _ player: Player, _ session: SessionID, name: String, picture: UInt8, on seat: Seat
    ) {
        let inputs = spectators.remove(session)?.inputs ?? InputLog(session: session)
        if let former = players[seat] {
            if let entry = entry(on: seat) { formerPlayers.add(entry) }
            if let inputs = players.places[seat.index].inputs {
                let spectator = Spectators.Spectator(
                    inputs: inputs, key: former.key,
                    user: site?.user(former.key), formerPlayer: position.number(on: seat),
                    appearance: position.seats[seat.index].map { ($0.name, $0.guest?.picture ?? 0) }
                )
                spectators.add(spectator, audience)
            }
            forgetPlayer(on: seat)
        }
        restoration.fork?.seats.remove(seat)
        let number = players.add(player, inputs: inputs, on: seat)
        apply(.change(.seat(name: name, Guest(number: number, picture: picture))), by: seat)
        // Another device's token must not get the user a second seat.
        if isUser(player.key) { players.forgetLapsed(player.key) }
        if let person = person(on: seat) { site?.sheet?.seat(person, on: seat) }
    }

    /// Takes a seat from its player, whose tokens become invalid. In a match, a bot gets it.
    mutating func vacate(_ seat: Seat) {
        if position.isRunning { site?.attendance[seat].hasLeft = true }
        if let entry = entry(on: seat) { formerPlayers.add(entry) }
        apply(.leave, by: seat)
        forgetPlayer(on: seat)
    }

    private mutating func forgetPlayer(on seat: Seat) {
        if position.isRunning, let key = players[seat]?.key { bans.addFormerSeat(seat, of: key) }
        if let inputs = players.places[seat.index].inputs { audience.stopAwaiting(inputs.session) }
        players.remove(seat)
    }

    /// See `Table.forget`.
    mutating func forget(_ guests: [PlayerNumber], as name: String) {
        table.forget(guests, as: name)
    }

    /// Frees the seat of an offline player, who may get it back with `reclaim`.
    mutating func lapse(_ seat: Seat) {
        guard let occupant = position.seats[seat.index] else { return }
        players.rememberLapsed(seat, occupant)
        vacate(seat)
    }

    /// Seats a player again whose seat has lapsed, if it is still free and the token is valid.
    mutating func reclaim(_ number: PlayerNumber, tokenSerial: UInt32) -> Seat? {
        guard let former = players.lapsed.first(where: { $0.number == number }),
            position.freeSeats.contains(former.seat), former.tokens.accepts(tokenSerial)
        else { return nil }
        players.restore(former)
        restoration.fork?.seats.insert(former.seat)
        let guest = Guest(number: number, picture: former.picture)
        apply(.change(.seat(name: former.name, guest)), by: former.seat)
        return former.seat
    }

    /// Rearranges the table between matches. The order must have the table's number of seats.
    mutating func move(_ order: SeatOrder) {
        guard !order.moves.isEmpty else { return }
        players.rearrange(order)
        restoration.rearrange(order)
        apply(.change(.move(order)))
    }
}

extension Action {
    /// Whether the action changes more than the running hand, the chat or who is online.
    fileprivate func isLasting(endsMatch: Bool) -> Bool {
        switch self {
        case .trump, .play, .house: endsMatch
        case .say, .emote, .presence: false
        case .sit, .sitBot, .start, .leave, .change: true
        }
    }
}

extension Position {
    /// The free seats, then the bots' seats.
    var seatsWithoutPlayer: [Seat] {
        freeSeats + Seat.all.filter { seats[$0.index]?.isBot == true }
    }

    /// Those, and then the seats whose players have been absent for long.
    var openSeats: [Seat] {
        seatsWithoutPlayer + Seat.all.filter { seats[$0.index]?.guest?.absence == .open }
    }

    func isPlayedByBot(_ seat: Seat) -> Bool { seats[seat.index]?.isPlayedByBot == true }

    /// Nil if the seat has no player.
    func number(on seat: Seat) -> PlayerNumber? { seats[seat.index]?.guest?.number }
}

extension Table {
    var firstIdentity: TableIdentity { position.company?.playing(match: 1).identity ?? identity }
    /// The instance number of the table's first match, which identifies the room.
    public var instance: UInt64 { firstIdentity.instance }
}

extension TableIdentity {
    /// A number that identifies this table and reveals nothing about its secret.
    public var instance: UInt64 {
        secret.subkey(Self.instanceSubkey).bytes.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }

    /// Far above the number of any hand: hands use the subkeys of their numbers.
    private static let instanceSubkey = 1 << 20
}
