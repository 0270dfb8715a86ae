internal import Game
internal import PlayerProtocol

/// A player's or spectator's complaint about a player, until the end of the change that has made it.
struct Report {
    let seat: Seat
    let name: String
    /// Whether this player has not been reported before. The operator's log gets only the first report.
    let isFirst: Bool
    let reporter: (key: UInt64, name: String?, isPlayer: Bool)
}

/// Turns reports into events for the site: one for each reporter and reported player.
enum Reports {
    /// Any client can become many spectators, so they can't use up the players' reports.
    private static let ofSpectatorsMax = 16
    static let countMax = 64

    static func add(_ seat: Seat, by sender: Connection, in room: inout RoomState) throws(ErrorCode)
    {
        guard room.players[seat] != nil, let name = room.position.seats[seat.index]?.name else {
            throw .badMessage
        }
        let spectator = room.spectators[sender.session]
        let key = sender.seat.flatMap { room.players[$0]?.key } ?? spectator?.key ?? 0
        let own = sender.seat.flatMap { room.position.seats[$0.index]?.name }
        let reporter = (key, own ?? spectator?.appearance?.0, sender.seat != nil)
        if room.players.report(seat, name: name, by: reporter) { room.audience.markChanged() }
    }

    static func post(_ report: Report, in room: inout RoomState) {
        guard let person = room.person(on: report.seat), let key = room.players[report.seat]?.key
        else { return }
        room.site = room.site ?? SiteState()
        let (pair, earlier) = (report.reporter.key &* 31 &+ key, room.site?.reports ?? [])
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
