internal import Core
internal import Game
internal import PlayerProtocol

/// Runs the chess clocks of a match with a stake: an order's, or the first at a pool's table.
///
/// Where users may forfeit, no bot moves for them. Each has one reserve, which runs while that user is
/// absent or overdue, whatever the others do. It stands still only while hokmd may be unable to hear the user:
///
/// - The user's session has lost its link to this server, and is awaited. Once that user's move is overdue,
///   the table's own reserve runs.
/// - No user is present, as in an outage of the site's network. The table's reserve runs then too.
/// - The room is paused. `ReplicatedRoom.excuse` takes that time out.
enum Clocks {
    /// Longer than a balancer or the site's network is down on an ordinary day.
    static let tableReserve = Duration.seconds(600)
    /// A room with a running clock is copied this often, so a failover gives no more than this back.
    private static let copyInterval = Duration.seconds(2)

    /// Starts and stops the clocks after a change, and sends them to the sessions that lack them.
    static func update(in room: inout RoomState) {
        guard let terms = room.terms, !room.position.isWaiting, var site = room.site else { return }
        let isRunning = room.position.isRunning
        let awaited = room.audience.awaited.map { room.players.seat(of: $0.session) }
        let heard = room.players.seats { _ in isRunning }.filter { !awaited.contains($0) }
        // Otherwise a user who loses against the site's bots could void the match by staying away.
        let facesBots = terms.forfeits && Forfeits.hasTeamOfBots(room)
        let goesOn = facesBots || heard.contains { !isAbsent($0, in: room) }
        let overdue = site.attendance.isOverdue ? room.table.turn?.seat : nil
        for seat in room.options.seats {
            let isLate = heard.contains(seat) && (seat == overdue || isAbsent(seat, in: room))
            site.attendance[seat].clock.set(
                isRunning: terms.forfeits && goesOn && isLate, reserve: terms.reserve, now: room.now
            )
        }
        // A pool without forfeits keeps its deserted table for as long as any other.
        let isDeserted = !goesOn && (site.placed != nil || terms.forfeits)
        let standsStill = isRunning && (isDeserted || overdue != nil && awaited.contains(overdue))
        site.clock.set(isRunning: standsStill, reserve: tableReserve, now: room.now)
        if room.table.turnEnd == nil, isRunning, !room.position.isPaused {
            let time = Duration.milliseconds(TurnTimes.time(in: room))
            site.attendance.turnEnd = site.attendance.turnEnd ?? room.now + time
        }
        let before = exchange(&room.site, with: site)
        if site.attendance != before?.attendance || site.clock != before?.clock {
            room.audience.markChanged()
        }
        announce(site.attendance.ends, after: before?.attendance, in: &room)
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
    /// - Returns: whether a reserve was used up.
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
        } else {
            Results.close(.abandoned, in: &room)
        }
        return true
    }

    /// Takes out a pause that ends now.
    static func postpone(by pause: Duration, at now: Instant, in room: inout RoomState) {
        guard let terms = room.terms, var site = room.site.take() else { return }
        let reserve = room.position.isWaiting ? site.placed?.order.joinWithin : nil
        site.clock.postpone(by: pause, reserve: reserve ?? tableReserve, now: now)
        for seat in Seat.all {
            site.attendance[seat].clock.postpone(by: pause, reserve: terms.reserve, now: now)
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

    private static func announce(
        _ ends: [Instant?], after before: Attendance?, in room: inout RoomState
    ) {
        guard before?.hasRun == true || room.site?.attendance.hasRun == true else { return }
        room.audience.announce(.forfeits(ends), now: room.now)
    }
}
