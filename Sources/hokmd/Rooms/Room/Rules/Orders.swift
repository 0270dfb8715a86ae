internal import Game
internal import Link
internal import PlayerProtocol

/// The rules of a match that a site has ordered: who sits where, when it starts, and when an absence
/// ends it.
enum Orders {
    /// The longest time for which a bot stands in before a forfeit, whatever `joinWithin` is.
    private static let graceMax: Milliseconds = 120_000
    /// Longer than a balancer or the site's network is down on an ordinary day.
    private static let abandonedAfter: Milliseconds = 600_000

    /// Prepares a new room for its users.
    static func open(_ placed: PlacedOrder, in room: inout RoomState) {
        let order = placed.order
        let places = order.seats.map { place in
            MatchSheet.Place(person: place.user.map { MatchSheet.Person(user: $0) })
        }
        room.site = SiteState(origin: .order(placed), sheet: MatchSheet(match: 1, places: places))
        room.seatBots(except: order.userSeats)
    }

    /// The seat that the order names for a signed user.
    static func seat(of key: UInt64, in room: borrowing RoomState) -> Seat? {
        guard let order = room.site?.placed?.order else { return nil }
        return order.userSeats.first { order.seats[$0.index].user.map(room.key(ofUser:)) == key }
    }

    /// Starts or ends the match if the last change calls for it, and sets the countdown.
    static func update(in room: inout RoomState) {
        guard let order = room.site?.placed?.order, room.site?.sheet != nil else { return }
        let users = order.userSeats
        if room.position.isWaiting {
            guard !users.contains(where: { Results.isAbsent($0, in: room) }) else {
                return count(.join, in: &room)
            }
            start(in: &room)
        }
        // A short loss of the connection is no absence.
        let teams = completeTeams(in: room, where: room.position.isPlayedByBot)
        let left = users.count { room.players[$0] == nil }
        if order.onAbsence == .forfeit, !teams.isEmpty,
            teams.count < room.table.identity.variant.teams.count
        {
            guard left == 0 else { return forfeit(in: &room) }
            count(.forfeit, in: &room)
        } else if left == users.count {
            Results.close(.abandoned, in: &room)
        } else {
            count(room.position.isPaused ? .abandon : nil, in: &room)
        }
    }

    static func handleTimeout(in room: inout RoomState) {
        guard let order = room.site?.placed?.order, let countdown = room.site?.countdown.take()
        else { return }
        switch countdown.kind {
        case .forfeit: forfeit(in: &room)
        case .abandon: Results.close(.abandoned, in: &room)
        case .join:
            let hasUser = order.userSeats.contains { !Results.isAbsent($0, in: room) }
            guard order.onAbsence == .forfeit || !hasUser else { return start(in: &room) }
            let teams = completeTeams(in: room) { Results.isAbsent($0, in: room) }
            Results.close(.noShow, winner: hasUser ? leader(of: teams, in: room) : nil, in: &room)
        }
    }

    /// Extends the countdown by a pause that ends now, but not beyond its full time.
    static func postpone(by pause: Milliseconds, at now: Milliseconds, in site: inout SiteState) {
        guard let countdown = site.countdown, let order = site.placed?.order else { return }
        site.countdown?.end = min(countdown.end + pause, now + duration(of: countdown.kind, order))
    }

    private static func start(in room: inout RoomState) {
        Matches.start(in: &room)
        Results.announceStart(in: &room)
    }

    private static func forfeit(in room: inout RoomState) {
        let teams = completeTeams(in: room, where: room.position.isPlayedByBot)
        Results.close(.forfeit, winner: leader(of: teams, in: room), in: &room)
    }

    /// The teams none of whose users is absent.
    private static func completeTeams(in room: borrowing RoomState, where isAbsent: (Seat) -> Bool)
        -> [Team]
    {
        let variant = room.table.identity.variant
        let absent = (room.site?.placed?.order.userSeats ?? []).filter(isAbsent)
        return variant.teams.filter { team in !absent.contains { variant.team(of: $0) == team } }
    }

    /// Of three players, two may be left. The one with more points wins then.
    private static func leader(of teams: [Team], in room: borrowing RoomState) -> Team? {
        let score = room.position.score
        let best = teams.filter { team in !teams.contains { score[$0] > score[team] } }
        return best.count == 1 ? best[0] : nil
    }

    private static func count(_ kind: SiteState.Countdown.Kind?, in room: inout RoomState) {
        guard kind != room.site?.countdown?.kind, let order = room.site?.placed?.order else {
            return
        }
        let now = room.now
        room.site?.countdown = kind.map { .init(kind: $0, end: now + duration(of: $0, order)) }
        room.audience.markChanged()
    }

    private static func duration(of kind: SiteState.Countdown.Kind, _ order: MatchOrder)
        -> Milliseconds
    {
        switch kind {
        case .join: order.joinWithin
        case .forfeit: min(order.joinWithin, graceMax)
        case .abandon: abandonedAfter
        }
    }
}
