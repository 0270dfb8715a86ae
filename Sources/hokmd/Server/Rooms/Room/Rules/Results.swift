internal import Core
internal import Game
internal import PlayerProtocol

/// Keeps the sheet of a match for the site, and turns it into the match's only result.
enum Results {
    /// Follows the start and the end of a match.
    ///
    /// - Parameter isWanted: whether the site gets the results of matches that it has not ordered.
    static func update(isWanted: Bool, in room: inout RoomState) {
        guard room.site?.closing == nil else { return }
        if case .over(let winner) = room.position.phase {
            record(room.table.isConceded ? .conceded : .completed, winner: winner, in: &room)
        } else if isWanted, room.position.isRunning, room.site?.sheet == nil {
            let places = room.options.seats.map { MatchSheet.Place(person: room.person(on: $0)) }
            let sheet = MatchSheet(
                match: room.matchNumber, places: places, journal: journal(of: room))
            room.site = room.site ?? SiteState()
            room.site?.sheet = sheet
            announceStart(in: &room)
        }
    }

    /// Nil if the match has had a move already.
    private static func journal(of room: borrowing RoomState) -> MatchJournal? {
        guard let hand = room.position.hand, hand.number == 1, hand.turnKind == .trump,
            hand.houseMoves.isEmpty
        else { return nil }
        var journal = MatchJournal(room.options, start: room.wallClock)
        journal.recordDeal(of: hand.number, to: hand.hakem)
        for seat in room.players.seats(where: { $0.offlineSince != nil }) {
            journal.note(.offline, seat, time: room.wallClock)
        }
        return journal
    }

    static func announceStart(in room: inout RoomState) {
        guard let sheet = room.site?.sheet else { return }
        add(.started(sheet, time: room.wallClock), in: &room)
    }

    /// Ends the match early, unless it has a result, and then the room.
    static func close(_ reason: MatchEnding.Reason, winner: Team? = nil, in room: inout RoomState) {
        guard room.site?.closing == nil else { return }
        let closing = room.hasOpenMatch ? reason : .completed
        room.site?.closing = closing
        record(reason, winner: winner, in: &room)
        room.audience.markChanged()
    }

    /// Tells all sessions of a closing room why it ends, also those that return after a failover.
    static func dismissAll(for reason: MatchEnding.Reason, in room: inout RoomState) {
        guard !room.audience.connections.isEmpty else { return }
        let (code, text): (StaticString?, String) =
            switch reason {
            case .forfeit: ("forfeit", "the match has ended, because a player left or stayed away")
            case .noShow: ("no_show", "the match does not take place, because players did not come")
            case .cancelled: ("cancelled", "the match was cancelled")
            case .abandoned: ("abandoned", "the match has ended, because its players are gone")
            case .completed, .conceded, .lost: (nil, "this room has ended")
            }
        room.audience.dismiss(ServerMessage.notice(text, code: code)) { _ in true }
    }

    /// Whether the seat's player is missing, or lets a bot play.
    static func isAbsent(_ seat: Seat, in room: borrowing RoomState) -> Bool {
        room.position.isPlayedByBot(seat) || room.position.seats[seat.index]?.isOnline != true
    }

    private static func record(
        _ reason: MatchEnding.Reason, winner: Team?, in room: inout RoomState
    ) {
        guard var sheet = room.site?.sheet.take() else { return }
        for seat in room.options.seats where reason != .lost {
            let place = sheet.places[seat.index]
            sheet.places[seat.index].isAbsent =
                place.person != nil
                && (place.hasForfeited || place.replacedBy != nil || isAbsent(seat, in: room))
        }
        var score = room.position.score
        if reason == .conceded, let winner {
            // The table shows the target, but a result has the points that were played.
            score[winner] = room.table.log.hands.reduce(0) {
                $0 + ($1.winner == winner ? $1.points : 0)
            }
        }
        invariant(reason != .completed || winner != nil, "a completed match has a winner")
        invariant(sheet.hands.count <= room.position.handNumber, "a result has only dealt hands")
        let ending = MatchEnding(
            reason: reason, winner: winner,
            score: room.table.identity.variant.teams.map { score[$0] },
            time: reason == .lost ? room.site?.placed?.time ?? 0 : room.wallClock)
        add(.ended(sheet, ending), in: &room)
    }

    /// - Returns: false if the event is dropped, because too many wait for the store.
    @discardableResult
    static func add(_ event: SiteEvent, in room: inout RoomState) -> Bool {
        guard let count = room.site?.unstored.count,
            event.holdsPlayers || count < SiteState.unstoredMax
        else { return false }
        room.audience.markChanged()
        room.site?.unstored.append((event, room.audience.newestRevision))
        if event.holdsPlayers { room.needsCheckpoint = true }
        return true
    }
}
