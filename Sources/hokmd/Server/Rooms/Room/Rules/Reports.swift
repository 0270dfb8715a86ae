internal import Game
internal import PlayerProtocol

/// A player's or spectator's complaint about another, until the end of the change that has made it.
struct Report {
    let key: UInt64
    let user: String?
    let name: String
    /// Whether this person has not been reported before. The operator's log gets only the first report.
    let isFirst: Bool
    let reason: Complaint.Reason?
    let reporter: Reporter
}

struct Reporter {
    let key: UInt64
    let person: MatchSheet.Person
    let isPlayer: Bool

    init(_ sender: Connection, in room: borrowing RoomState) {
        let spectator = room.spectators[sender.session]
        let own = sender.seat.flatMap { room.position.seats[$0.index]?.name }
        key = sender.seat.flatMap { room.players[$0]?.key } ?? spectator?.key ?? 0
        person = MatchSheet.Person(
            user: room.site?.user(key), name: own ?? spectator?.appearance?.0)
        isPlayer = sender.seat != nil
    }

    /// The player on this seat, or else the one who has left it last.
    init?(on seat: Seat, in room: borrowing RoomState) {
        guard let player = room.knownPlayers.last(where: { $0.seat == seat }) else { return nil }
        key = player.key
        person = player.person
        isPlayer = true
    }
}

/// Turns reports into events for the site: one for each reporter and reported person.
enum Reports {
    /// Any client can become many spectators, so they can't use up the players' reports.
    private static let ofSpectatorsMax = 16
    static let countMax = 64

    static func add(
        _ target: Complaint.Target, reason: Complaint.Reason? = nil, by reporter: Reporter,
        in room: inout RoomState
    ) throws(ErrorCode) {
        guard let (reported, person) = find(target, in: room), let name = person.name else {
            throw .badMessage
        }
        var isFirst = room.spectators.report(reported)
        // Unlike that list, the flag `isReported` of a seated player survives a failover.
        if let seat = room.players.seats(where: { $0.key == reported }).first {
            isFirst = room.players[seat]?.isReported == false
            room.players[seat]?.isReported = true
            if isFirst { room.audience.markChanged() }
        }
        room.players.reports.append(
            Report(
                key: reported, user: person.user, name: name, isFirst: isFirst, reason: reason,
                reporter: reporter))
    }

    /// A seat names its player, or else the one who has left it last.
    private static func find(_ target: Complaint.Target, in room: borrowing RoomState)
        -> (key: UInt64, MatchSheet.Person)?
    {
        let player = room.knownPlayers.last { player in
            target == .seat(player.seat)
                || target
                    == .person(
                        number: People.number(of: player.key, user: player.person.user, in: room))
        }
        if let player { return (player.key, player.person) }
        let spectator = room.spectators.known.last {
            target == .spectator(ticket: $0.ticket)
                || target == ($0.person as UInt64?).map(Complaint.Target.person)
        }
        return spectator.map { ($0.key, MatchSheet.Person(user: $0.user, name: $0.shown?.name)) }
    }

    static func post(_ report: Report, in room: inout RoomState) {
        let person = MatchSheet.Person(user: report.user, name: report.name)
        room.site = room.site ?? SiteState()
        let pair = report.reporter.key &* 31 &+ report.key
        let earlier = room.site?.reports ?? []
        let limit = report.reporter.isPlayer ? countMax : ofSpectatorsMax
        guard !earlier.contains(pair), earlier.count < limit else { return }
        let details = ReportDetails(
            reporter: report.reporter.person,
            match: room.position.isWaiting ? nil : room.matchNumber, reason: report.reason)
        let number = room.audience.newestRevision << 8 | UInt64(earlier.count)
        if Results.add(
            .reported(person, revision: number, time: room.wallClock, details), in: &room)
        {
            room.site?.reports.append(pair)
        }
    }
}
