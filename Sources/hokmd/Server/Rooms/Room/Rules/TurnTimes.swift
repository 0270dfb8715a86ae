internal import Core
internal import Game
internal import PlayerProtocol

/// How long a room waits for a player's move.
///
/// *Lag.* A turn reaches a slow phone late, and so does its move the room. So the room waits beyond the
/// deadline for as long as the player's allowance lasts. A late move is paid from that allowance, a missed turn
/// empties it, and each move in time adds `lagRefund`. The room's own clock is the only input, so a client
/// gains at most the full allowance once, and `lagRefund` a move.
///
/// *Stalling.* Among strangers, each turn that a player lets pass halves the next one. Only the player's
/// own move restores the full time.
enum TurnTimes {
    /// Twice the round trip of a bad mobile link. A table with short turns allows half a turn.
    static let lagAllowanceMax = Duration.seconds(3)
    /// A whole hand restores the allowance.
    static let lagRefund = Duration.milliseconds(250)
    /// The time for a turn at a table without a limit, if the match has a stake.
    static let turnMax = 600_000
    /// A player who is there can still move in this time.
    private static let shortTurn = 5_000
    /// A silent link ends a little sooner.
    private static let lossNoticedAfter = Duration.seconds(1)

    /// When the room stops waiting for the move; nil if it never does, or nothing follows from that.
    static func deadline(in room: borrowing RoomState) -> Instant? {
        room.site != nil && isOverUnheard(in: room) ? nil : end(in: room)
    }

    private static func end(in room: borrowing RoomState) -> Instant? {
        if room.site != nil, room.terms != nil, room.position.isRunning {
            if room.site?.attendance.isOverdue == true { return nil }
            if room.table.turnEnd == nil { return room.site?.attendance.turnEnd }
        }
        guard let shown = room.table.turnEnd else { return nil }
        guard let seat = room.table.turn?.seat, room.players[seat] != nil else { return shown }
        let spent = room.timeUsages.isEmpty ? .zero : room.timeUsage(on: seat)?.lag ?? .zero
        return shown + max(.zero, fullAllowance(in: room) - spent)
    }

    /// Counts a move.
    ///
    /// - Parameter deadline: the one that the players saw for it.
    static func moved(
        _ seat: Seat, _ maker: MatchJournal.Maker, deadline: Instant?, in room: inout RoomState
    ) {
        let isLate = room.now > (deadline ?? .never)
        guard isLate || maker == .timeout || !room.timeUsages.isEmpty else { return }
        guard maker != .bot, let old = room.timeUsage(on: seat) else { return }
        var usage = old
        if let deadline, isLate {
            usage.lag = min(fullAllowance(in: room), usage.lag + (room.now - deadline))
        } else if maker == .player {
            usage.lag = max(.zero, usage.lag - lagRefund)
        }
        if maker == .player { usage.lapses = 0 }
        if maker == .timeout, room.hasStrangers { usage.lapses += 1 }
        if usage != old { room.timeUsages[seat] = usage }
    }

    /// Since when the room has waited for the link of the user on turn, who may forfeit. The turn does not become
    /// overdue meanwhile. Where no user can forfeit, a bot moves instead.
    private static func unheardSince(in room: borrowing RoomState) -> Instant? {
        guard !room.audience.awaited.isEmpty, let seat = room.table.turn?.seat,
            Absences.waits(for: seat, in: room), room.site?.attendance.isOverdue == false
        else { return nil }
        let session = room.players.places[seat.index].inputs?.session
        return room.audience.awaited.first { $0.session == session }?.since
    }

    /// Whether only the lost link of its user keeps the turn from being overdue.
    static func isOverUnheard(in room: borrowing RoomState) -> Bool {
        unheardSince(in: room) != nil && room.now.hasReached(end(in: room))
    }

    /// Gives a returning user the time of the turn back in which the link to the user's balancer was lost.
    ///
    /// - Returns: whether the deadline has changed.
    static func excuseLostLink(of seat: Seat, in room: inout RoomState) -> Bool {
        guard room.table.turn?.seat == seat, let since = unheardSince(in: room),
            let shown = room.table.turnEnd ?? room.site?.attendance.turnEnd
        else { return false }
        let unheard = room.now - since
        var extra = unheard > RoomSettings.ignoredPauseMax ? unheard + lossNoticedAfter : .zero
        // A new owner does not know since when the link has been lost.
        if isOverUnheard(in: room) {
            extra = max(extra, room.now - shown + .milliseconds(shortTurn))
        }
        guard extra > .zero else { return false }
        room.extendTurn(by: extra)
        room.audience.markChanged()
        return true
    }

    static func announceDeadline(in room: inout RoomState) {
        guard let left = room.table.remaining(at: room.now.tableTime) else { return }
        room.audience.send(ServerMessage.deadline(left), to: room.audience.connections)
    }

    /// Counts a pause of the match. The turn begins anew after it, so a player could otherwise pause for ever.
    static func paused(in room: inout RoomState) {
        guard room.hasStrangers, let seat = room.table.turn?.seat,
            var usage = room.timeUsage(on: seat)
        else { return }
        usage.lapses += 1
        room.timeUsages[seat] = usage
    }

    /// The milliseconds for a turn that begins now. Its own time runs from when the pages show it.
    static func time(in room: borrowing RoomState) -> Int {
        let seat = room.timeUsages.isEmpty ? nil : room.table.turn?.seat
        let lapses = seat.flatMap { room.timeUsage(on: $0)?.lapses } ?? 0
        let full = room.table.identity.turnMilliseconds ?? turnMax
        let backlog = Int(room.rhythm.backlog(at: room.now).wholeMilliseconds)
        let isShort = room.site != nil && TimeLimits.isTurnShort(in: room)
        return backlog + max(min(full, shortTurn), isShort ? 0 : full >> lapses)
    }

    private static func fullAllowance(in room: borrowing RoomState) -> Duration {
        min(lagAllowanceMax, .milliseconds((room.table.identity.turnMilliseconds ?? 0) / 2))
    }
}
