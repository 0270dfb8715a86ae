internal import Core
internal import Game
internal import PlayerProtocol

/// Runs the chess clocks of a match with a stake: an order's, or the first at a pool's table.
///
/// Where users may forfeit, no bot moves for them. Each has one time bank, which runs down only while the match
/// waits for that user: the user has the turn, and is absent or overdue. It stands still while hokmd may be unable
/// to hear the user:
///
/// - The user's session has lost its link to this server, and is awaited. Once that user's move is overdue,
///   the table's outage limit runs.
/// - No user is present, as in an outage of the site's network. The outage limit runs then too. A clock that
///   began in a user's presence is no sign of an outage, so it runs on, unless a link is lost.
/// - The room is paused. `ReplicatedRoom.excuse` takes that time out.
enum Clocks {
    /// Longer than a balancer or the site's network is down on an ordinary day.
    static let outageLimit = Duration.seconds(600)
    /// A room with a running clock is copied this often, so a failover gives no more than this back.
    private static let copyInterval = Duration.seconds(2)

    /// Starts and stops the clocks after a change, and sends them to the sessions that lack them.
    static func update(in room: inout RoomState) {
        guard let terms = room.terms, !room.position.isWaiting, let before = room.site?.attendance
        else { return }
        let isRunning = room.position.isRunning
        let awaited = room.audience.awaited.map { room.players.seat(of: $0.session) }
        let heard = room.players.seats { _ in isRunning }.filter { !awaited.contains($0) }
        let isAnyPresent = heard.contains { !isAbsent($0, in: room) }
        let late = terms.forfeits ? lateSeat(in: room) : nil
        let isWitnessed =
            late.map {
                before.isWitnessed
                    || isAnyPresent && outlastsAbsence(before[$0].clock, terms, now: room.now)
            } ?? false
        // Otherwise a user who loses against the site's bots could void the match by staying away.
        let facesBots = terms.forfeits && Forfeits.hasTeamOfBots(room)
        let goesOn = facesBots || isAnyPresent || isWitnessed && awaited.isEmpty
        room.site?.attendance.isWitnessed = isWitnessed
        run(goesOn && !awaited.contains(late) ? late : nil, of: terms, in: &room)
        // Otherwise a pool keeps its deserted table for as long as any other.
        let hasLimit = room.site?.placed != nil || terms.forfeits || Playouts.isNeeded(in: room)
        let isDeserted = !goesOn && hasLimit && !Playouts.isRunning(in: room)
        let standsStill = isRunning && (isDeserted || late != nil && awaited.contains(late))
        let now = room.now
        if standsStill { TimeLimits.excuseTurn(in: &room) }
        if standsStill != (room.site?.clock.end != nil) { room.audience.markChanged() }
        room.site?.clock.set(isRunning: standsStill, allowance: outageLimit, now: now)
        if room.table.turnEnd == nil, isRunning, !room.position.isPaused, before.turnEnd == nil {
            let time = Duration.milliseconds(TurnTimes.time(in: room))
            room.site?.attendance.turnEnd = now + time
        }
        if room.site?.attendance != before { room.audience.markChanged() }
        announce(terms, in: &room)
    }

    /// Call this at the end of the match, so that its record has the stop.
    static func stopAll(in room: inout RoomState) {
        if let terms = room.terms { run(nil, of: terms, in: &room) }
    }

    /// The user for whom the match waits.
    private static func lateSeat(in room: borrowing RoomState) -> Seat? {
        guard let seat = room.table.turn?.seat, room.players[seat] != nil else { return nil }
        let isOverdue = room.site?.attendance.isOverdue == true || TurnTimes.isOverUnheard(in: room)
        return isOverdue || isAbsent(seat, in: room) ? seat : nil
    }

    /// An outage takes all users at once, but each is noticed up to `standInAfter` later. So only a user who
    /// is still present that long after the start of a clock has been there at its start.
    private static func outlastsAbsence(_ clock: ChessClock, _ terms: StakeTerms, now: Instant)
        -> Bool
    {
        terms.timeBank - clock.spent - clock.left(of: terms.timeBank, now: now)
            >= RoomSettings.standInAfter
    }

    /// Lets only the clock of this seat run, and records each start and stop.
    private static func run(_ late: Seat?, of terms: StakeTerms, in room: inout RoomState) {
        let now = room.now
        let time = room.wallClock
        for seat in Seat.all {
            let isRunning = seat == late
            guard var clock = room.site?.attendance[seat].clock, isRunning != (clock.end != nil)
            else { continue }
            clock.set(isRunning: isRunning, allowance: terms.timeBank, now: now)
            room.site?.attendance[seat].clock = clock
            let left = clock.left(of: terms.timeBank, now: now)
            room.site?.sheet?.journal?.timeline.add(
                .clock(seat, isRunning: isRunning, left: left), time: time)
        }
    }

    /// When a clock ends or starts, or a user's clock passes a multiple of `copyInterval`.
    static func nextDeadline(in room: borrowing RoomState) -> Instant? {
        guard let site = room.site, room.terms?.forfeits == true else {
            return room.site?.clock.end
        }
        let steps = site.attendance.ends.compactMap { $0 }.map { end in
            end - copyInterval
                * (max(0, (end - room.now).nanoseconds - 1) / copyInterval.nanoseconds)
        }
        let starts = Seat.all.compactMap { absenceStart(of: $0, in: room) }.filter { $0 > room.now }
        return (steps + starts + [site.clock.end].compactMap { $0 }).min()
    }

    /// Handles a timer of the room.
    ///
    /// - Returns: whether a clock has run out.
    static func advance(in room: inout RoomState) -> Bool {
        guard let site = room.site else { return false }
        let late = Seat.all.filter { room.now.hasReached(site.attendance[$0].clock.end) }
        if site.attendance.ends.contains(where: { $0 != nil }) { room.audience.markChanged() }
        guard room.now.hasReached(site.clock.end) else {
            Forfeits.forfeit(late, in: &room)
            return !late.isEmpty
        }
        if room.position.isWaiting {
            Orders.endWait(in: &room)
        } else if Playouts.isNeeded(in: room) {
            room.site?.clock = ChessClock(spent: outageLimit)
            for seat in room.players.seats(where: { _ in true }) {
                room.setAbsence(.standIn, seat)
            }
            room.audience.markChanged()
        } else {
            Results.close(.abandoned, in: &room)
        }
        return true
    }

    /// Takes out a pause that ends now.
    static func postpone(by pause: Duration, at now: Instant, in room: inout RoomState) {
        guard let terms = room.terms, var site = room.site.take() else { return }
        let allowance = room.position.isWaiting ? site.placed?.order.joinWithin : nil
        site.clock.postpone(by: pause, allowance: allowance ?? outageLimit, now: now)
        for seat in Seat.all {
            site.attendance[seat].clock.postpone(by: pause, allowance: terms.timeBank, now: now)
        }
        let turnMax = max(now, room.rhythm.shownAt) + Duration.milliseconds(TurnTimes.turnMax)
        site.attendance.turnEnd = site.attendance.turnEnd.map { min($0 + pause, turnMax) }
        room.site = site
    }

    /// A short loss of the connection is no absence.
    static func isAbsent(_ seat: Seat, in room: borrowing RoomState) -> Bool {
        room.position.isPlayedByBot(seat) || room.site?.attendance[seat].isSilent == true
            || room.now.hasReached(absenceStart(of: seat, in: room))
    }

    private static func absenceStart(of seat: Seat, in room: borrowing RoomState) -> Instant? {
        room.players[seat]?.offlineSince.map { $0 + RoomSettings.standInAfter }
    }

    private static func announce(_ terms: StakeTerms, in room: inout RoomState) {
        guard let attendance = room.site?.attendance, attendance.hasRun || attendance.hasForfeit
        else { return }
        let clocks = room.options.seats.map { attendance[$0].clock }
        let content = Bulletins.Content.forfeits(
            clocks, timeBank: terms.timeBank, Forfeits.all(in: room))
        room.audience.announce(content, now: room.now)
    }
}
