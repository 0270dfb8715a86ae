internal import Game
internal import PlayerProtocol

/// A player's or spectator's complaint about another, until the end of the change that has made it.
struct Report {
    let key: UInt64
    let user: String?
    let name: String
    /// Whether this person has not been reported before. The operator's log gets only the first report.
    let isFirst: Bool
    let reporter: (key: UInt64, name: String?, isPlayer: Bool)
}

/// Turns reports into events for the site: one for each reporter and reported person.
enum Reports {
    /// Any client can become many spectators, so they can't use up the players' reports.
    private static let ofSpectatorsMax = 16
    static let countMax = 64

    /// Reports the player on this seat, or else the one who has left it last.
    static func add(_ seat: Seat, by sender: Connection, in room: inout RoomState) throws(ErrorCode)
    {
        guard let player = room.knownPlayers.last(where: { $0.seat == seat }) else {
            throw .badMessage
        }
        try add(player.key, player.person, by: sender, in: &room)
    }

    static func add(spectator ticket: Int, by sender: Connection, in room: inout RoomState)
        throws(ErrorCode)
    {
        guard let spectator = room.spectators.known.last(where: { $0.ticket == ticket })
        else { throw .badMessage }
        let person = MatchSheet.Person(user: spectator.user, name: spectator.shown?.name)
        try add(spectator.key, person, by: sender, in: &room)
    }

    static func add(person number: UInt64, by sender: Connection, in room: inout RoomState)
        throws(ErrorCode)
    {
        if let player = room.knownPlayers.last(where: {
            People.number(of: $0.key, user: $0.person.user, in: room) == number
        }) {
            return try add(player.key, player.person, by: sender, in: &room)
        }
        guard let spectator = room.spectators.known.last(where: { $0.person == number })
        else { throw .badMessage }
        try add(spectator: spectator.ticket, by: sender, in: &room)
    }

    private static func add(
        _ reported: UInt64, _ person: MatchSheet.Person, by sender: Connection,
        in room: inout RoomState
    ) throws(ErrorCode) {
        guard let name = person.name else { throw .badMessage }
        var isFirst = room.spectators.report(reported)
        // Unlike that list, the flag `isReported` of a seated player survives a failover.
        if let seat = room.players.seats(where: { $0.key == reported }).first {
            isFirst = room.players[seat]?.isReported == false
            room.players[seat]?.isReported = true
            if isFirst { room.audience.markChanged() }
        }
        let spectator = room.spectators[sender.session]
        let key = sender.seat.flatMap { room.players[$0]?.key } ?? spectator?.key ?? 0
        let own = sender.seat.flatMap { room.position.seats[$0.index]?.name }
        let reporter = (key, own ?? spectator?.appearance?.0, sender.seat != nil)
        room.players.reports.append(
            Report(
                key: reported, user: person.user, name: name, isFirst: isFirst, reporter: reporter))
    }

    static func post(_ report: Report, in room: inout RoomState) {
        let person = MatchSheet.Person(user: report.user, name: report.name)
        room.site = room.site ?? SiteState()
        let pair = report.reporter.key &* 31 &+ report.key
        let earlier = room.site?.reports ?? []
        let limit = report.reporter.isPlayer ? countMax : ofSpectatorsMax
        guard !earlier.contains(pair), earlier.count < limit else { return }
        let details = ReportDetails(
            reporter: .init(user: room.site?.user(report.reporter.key), name: report.reporter.name),
            match: room.position.isWaiting ? nil : room.matchNumber)
        let number = room.audience.newestRevision << 8 | UInt64(earlier.count)
        if Results.add(
            .reported(person, revision: number, time: room.wallClock, details), in: &room)
        {
            room.site?.reports.append(pair)
        }
    }
}
