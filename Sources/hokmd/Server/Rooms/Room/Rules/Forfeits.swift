internal import Core
internal import Game
internal import Link
internal import PlayerProtocol

/// The rules of absence in a running match with a stake: an order's, or the first at a pool's table.
/// docs/site.md has the same table.
///
/// | the user | `on_absence: bot` | `on_absence: forfeit` |
/// |---|---|---|
/// | leaves | a bot takes the seat | forfeits at once |
/// | is offline for `standInAfter` | a bot stands in | a bot stands in, and the countdown runs |
/// | lets a turn pass | a bot stands in | a bot makes that move |
/// | has a turn after that | `TurnTimes` halves it | `TurnTimes` halves it |
/// | has missed `missedMovesMax` moves | no change | the match waits, and after the turn the countdown runs |
///
/// A countdown takes the terms' `grace`, less the time for which the match has waited for this user
/// before. It runs only while another team is complete, so an outage makes no user forfeit. A match that
/// can't go on, and in which no countdown runs, is abandoned after `abandonedAfter`.
enum Forfeits {
    /// Fewer than the cards of the shortest hand, so that a bot wins no hand alone.
    static let missedMovesMax = 5
    /// Longer than a balancer or the site's network is down on an ordinary day.
    static let abandonedAfter = Duration.seconds(600)

    // MARK: Turns

    /// Whether no bot may move for this seat any more.
    static func waits(for seat: Seat, in room: borrowing RoomState) -> Bool {
        (room.site?.attendance[seat].missedMoves ?? 0) >= missedMovesMax
            && room.terms?.forfeits == true
    }

    /// Counts an action that has ended a turn, or has paused or continued the match.
    ///
    /// - Parameter maker: nil unless the action was a move.
    static func turnChanged(
        after seat: Seat, _ maker: MatchJournal.Maker?, in room: inout RoomState
    ) {
        guard let terms = room.terms, var attendance = room.site?.attendance else { return }
        if let maker, room.players[seat] != nil {
            if attendance.isOverdue, let end = attendance[seat].forfeitAt {
                attendance[seat].overtime = terms.grace - max(.zero, end - room.now)
            }
            if maker == .timeout || maker == .bot { attendance[seat].missedMoves += 1 }
        }
        if maker != nil { attendance.isOverdue = false }
        attendance.turnEnd = nil
        room.site?.attendance = attendance
    }

    // MARK: Countdowns

    /// Starts and stops the countdowns, and ends the match if the last change calls for it.
    static func update(in room: inout RoomState) {
        if room.position.isOver { room.count(nil) }
        guard room.position.isRunning, room.site?.closing == nil, let terms = room.terms,
            var attendance = room.site?.attendance
        else { return }
        let ordered = room.site?.placed?.order.userSeats
        let left = room.options.seats.filter {
            room.players[$0] == nil && (attendance[$0].hasLeft || ordered?.contains($0) == true)
        }
        if terms.forfeits, !left.isEmpty { return forfeit(left, in: &room) }
        if left.count == ordered?.count { return Results.close(.abandoned, in: &room) }
        let away = terms.forfeits ? awaySeats(in: room) : []
        let isCounting = !away.isEmpty && !teams(without: away, in: room).isEmpty
        for seat in room.options.seats {
            let end =
                attendance[seat].forfeitAt ?? room.now + terms.grace - attendance[seat].overtime
            let runs = isCounting && away.contains(seat)
            if runs, attendance[seat].forfeitAt == nil { warn(of: seat, until: end, in: &room) }
            attendance[seat].forfeitAt = runs ? end : nil
        }
        attendance.hadCountdown = attendance.hadCountdown || isCounting
        if room.table.turnEnd == nil, !room.position.isPaused {
            let time = TurnTimes.shortenedTurn(in: room) ?? TurnTimes.turnMax
            attendance.turnEnd = attendance.turnEnd ?? room.now + Duration.milliseconds(time)
        }
        if attendance != room.site?.attendance { room.audience.markChanged() }
        room.site?.attendance = attendance
        let isStuck = (room.position.isPaused || attendance.isOverdue) && !isCounting
        // A pool without forfeits keeps its deserted table for as long as any other.
        room.count(isStuck && (ordered != nil || terms.forfeits) ? .abandon : nil)
    }

    /// Sends the countdowns to the sessions that lack them.
    static func announce(in room: inout RoomState) {
        guard let attendance = room.site?.attendance, attendance.hadCountdown else { return }
        let ends = Seat.all.map { isCounted(room) ? attendance[$0].forfeitAt : nil }
        room.audience.announce(.forfeits(ends), now: room.now)
    }

    static func nextForfeit(in room: borrowing RoomState) -> Instant? {
        guard isCounted(room) else { return nil }
        return Seat.all.compactMap { room.site?.attendance[$0].forfeitAt }.min()
    }

    static func handleTimeout(in room: inout RoomState) {
        let late = Seat.all.filter { room.now.hasReached(room.site?.attendance[$0].forfeitAt) }
        forfeit(late, in: &room)
    }

    /// The best of the teams that have none of these seats; nil if there is no single one.
    static func winner(without seats: [Seat], in room: borrowing RoomState) -> Team? {
        let teams = teams(without: seats, in: room)
        let score = room.position.score
        let best = teams.filter { team in !teams.contains { score[$0] > score[team] } }
        return best.count == 1 ? best[0] : nil
    }

    private static func isCounted(_ room: borrowing RoomState) -> Bool {
        room.site?.attendance.hadCountdown == true && room.position.isRunning
            && room.matchNumber == 1
    }

    /// A short loss of the connection is no absence, and neither is silence while the match goes on.
    private static func awaySeats(in room: borrowing RoomState) -> [Seat] {
        let overdue = room.site?.attendance.isOverdue == true ? room.table.turn?.seat : nil
        return Seat.all.filter { seat in
            guard let player = room.players[seat] else { return false }
            return seat == overdue
                || room.position.isPlayedByBot(seat)
                    && (player.offlineSince != nil || room.position.isPaused)
        }
    }

    private static func teams(without seats: [Seat], in room: borrowing RoomState) -> [Team] {
        let variant = room.table.identity.variant
        return variant.teams.filter { team in !seats.contains { variant.team(of: $0) == team } }
    }

    /// Of three players, two may be left. One who is there wins before one who is away.
    private static func forfeit(_ seats: [Seat], in room: inout RoomState) {
        let gone = seats + awaySeats(in: room)
        let losers = teams(without: gone, in: room).isEmpty ? seats : gone
        Results.close(.forfeit, winner: winner(without: losers, in: room), by: seats, in: &room)
    }

    /// Clients without `extras` may not know the frame `forfeit`.
    private static func warn(of seat: Seat, until end: Instant, in room: inout RoomState) {
        let name = room.position.seats[seat.index]?.name ?? ""
        let seconds = (end - room.now).wholeMilliseconds / 1_000
        room.audience.markChanged()
        room.audience.send(
            ServerMessage.notice("\(name) is away, and forfeits the match in \(seconds) s"),
            to: room.audience.connections.filter { !$0.hasExtras })
    }
}
