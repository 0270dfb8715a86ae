internal import Core
internal import Game
internal import PlayerProtocol

/// What follows if a user leaves a match with a stake, or has used up the time bank of `Clocks`.
///
/// The user's team can't win any more. If two other teams remain, they decide the match by playing,
/// and a bot fills the seat.
enum Forfeits {
    /// Ends the match if users have left who are needed for it.
    static func update(in room: inout RoomState) {
        if room.position.isRunning, room.terms?.forfeits == true { forfeit([], in: &room) }
    }

    /// The seats whose users have forfeited a match that goes on.
    static func seats(in room: borrowing RoomState) -> [Seat] {
        room.terms?.forfeits == true && room.position.isRunning ? leftSeats(in: room) : []
    }

    /// - Parameter late: the seats whose users have no time left.
    static func forfeit(_ late: [Seat], in room: inout RoomState) {
        let losers = seats(in: room) + late
        guard !losers.isEmpty, room.site?.closing == nil else { return }
        for seat in losers { mark(seat, late.contains(seat) ? .time : .left, in: &room) }
        if refundPartner(of: losers, in: &room) { return }
        guard teams(without: losers, in: room).count > 1, room.players.count > late.count else {
            return Results.close(.forfeit, winner: winner(without: losers, in: room), in: &room)
        }
        for seat in late {
            let notice = Outcomes.notice(for: seat, in: room)
            room.audience.dismiss(notice) { $0.seat == seat }
            room.vacate(seat)
        }
    }

    /// Ends the match without a winner if a partner would lose it who is out of reach and may lack the deal.
    ///
    /// - Returns: whether the match has ended.
    private static func refundPartner(of losers: [Seat], in room: inout RoomState) -> Bool {
        guard Entries.isDealRecent(in: room) else { return false }
        let variant = room.table.identity.variant
        let teams = losers.map(variant.team(of:))
        for session in room.audience.awaited.map(\.session) {
            guard let seat = room.players.seat(of: session), teams.contains(variant.team(of: seat))
            else { continue }
            if Entries.refundUnseenMatch(of: session, in: &room) { return true }
        }
        return false
    }

    /// Records a forfeit, unless the seat has one.
    static func mark(_ seat: Seat, _ cause: Forfeiter.Cause, in room: inout RoomState) {
        room.site?.sheet?.places[seat.index].hasForfeited = true
        if room.site?.attendance[seat].forfeit == nil {
            room.site?.attendance[seat].forfeit = cause
        }
    }

    /// The users who have forfeited the match with a stake.
    static func all(in room: borrowing RoomState) -> [Forfeiter] {
        Seat.all.compactMap { seat in
            guard let cause = room.site?.attendance[seat].forfeit else { return nil }
            let name = room.knownPlayers.last { $0.seat == seat }?.person.name
            return Forfeiter(seat, name: name, cause: cause)
        }
    }

    /// Ends the match before a move with which a forfeited seat would win it, since players must not see that.
    ///
    /// - Returns: whether the match has ended.
    static func preventWin(by action: Action, of seat: Seat, in room: inout RoomState) -> Bool {
        let losers = seats(in: room)
        guard !losers.isEmpty else { return false }
        var table = room.table
        guard (try? table.apply(action, by: seat, at: room.now.tableTime)) != nil,
            case .over(let team) = table.position.phase,
            !teams(without: losers, in: room).contains(team)
        else { return false }
        Results.close(.forfeit, winner: winner(without: losers, in: room), in: &room)
        return true
    }

    /// The best of the teams that have none of these seats; nil if there is no single one.
    static func winner(without seats: [Seat], in room: borrowing RoomState) -> Team? {
        let teams = teams(without: seats, in: room)
        let score = room.position.score
        let best = teams.filter { team in !teams.contains { score[$0] > score[team] } }
        return best.count == 1 ? best[0] : nil
    }

    /// Whether a team has never had a user.
    static func hasTeamOfBots(_ room: borrowing RoomState) -> Bool {
        !teams(without: userSeats(in: room), in: room).isEmpty
    }

    /// The seats that have or had a user in this match.
    static func userSeats(in room: borrowing RoomState) -> [Seat] {
        room.players.seats { _ in true } + leftSeats(in: room)
    }

    private static func leftSeats(in room: borrowing RoomState) -> [Seat] {
        let ordered = room.site?.placed?.order.userSeats ?? []
        return room.options.seats.filter {
            room.players[$0] == nil
                && (room.site?.attendance[$0].hasLeft == true || ordered.contains($0))
        }
    }

    private static func teams(without seats: [Seat], in room: borrowing RoomState) -> [Team] {
        let variant = room.table.identity.variant
        return variant.teams.filter { team in !seats.contains { variant.team(of: $0) == team } }
    }
}
