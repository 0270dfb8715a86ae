internal import Game
internal import PlayerProtocol
internal import RoomMessages

/// Tells the users of a match with a stake how it has ended, also those who have lost their seats.
enum Outcomes {
    /// Whether the room stays after its last session, because a user may not have seen the end.
    static func areAwaited(in room: borrowing RoomState) -> Bool {
        guard let site = room.site, let outcome = site.outcome, outcome.reason != .lost else {
            return false
        }
        return site.closing != nil && room.matchNumber == 1 || !Forfeits.all(in: room).isEmpty
    }

    /// Tells all sessions of a closing room why it ends, also those that return later.
    static func dismissAll(for reason: MatchEnding.Reason, in room: inout RoomState) {
        guard !room.audience.connections.isEmpty else { return }
        let hasResult = room.matchNumber == 1 && reason == room.site?.outcome?.reason
        for seat in room.options.seats + [nil] {
            let notice = notice(reason, hasResult ? result(for: seat, in: room) : nil)
            room.audience.dismiss(notice) { $0.seat == seat }
        }
    }

    /// The notice for a user who has forfeited or has no seat any more.
    static func notice(for seat: Seat, in room: borrowing RoomState) -> [UInt8] {
        var result = result(for: seat, in: room)
        result.seat = seat.index
        return notice(room.site?.outcome?.reason ?? .forfeit, result)
    }

    /// Shows the table and the result to a user who has had a seat in the match, and can't get it back.
    ///
    /// - Returns: false if the arrival is another one.
    static func tell(
        _ arrival: Arrival, _ attach: Attach, unless revocations: Revocations?,
        in room: inout RoomState
    ) -> Bool {
        guard room.site?.origin != nil,
            let seat = formerSeat(of: arrival, attach, unless: revocations, in: room)
        else { return false }
        let outcome = room.site?.outcome
        guard outcome?.userSeats.contains(seat) ?? Forfeits.seats(in: room).contains(seat),
            outcome?.reason != .lost
        else { return false }
        // As a spectator, because the bot on a forfeited seat holds cards that the user must not see.
        let answer = Arrivals.joined(re: arrival.id, seat: nil, in: room).json()
        let attached = Attached(
            room: room.code, seat: nil, roomInstance: room.instance, version: room.table.version)
        let notice = notice(for: seat, in: room)
        room.audience.markChanged()
        room.audience.put(
            .attached(arrival.session, attached, message: answer), to: arrival.gateway)
        room.audience.add(arrival.connection(to: nil))
        room.audience.dismiss(notice) { $0.session == arrival.session }
        return true
    }

    private static func formerSeat(
        of arrival: Arrival, _ attach: Attach, unless revocations: Revocations?,
        in room: borrowing RoomState
    ) -> Seat? {
        guard !room.audience.has(arrival.session) else { return nil }
        let former = room.formerPlayers.all
        switch attach {
        case .join:
            guard let key = arrival.profile.user.map({ room.key(ofUser: $0.id) }),
                room.seat(ofUser: key) == nil
            else { return nil }
            return Orders.seat(of: key, in: room) ?? former.last { $0.key == key }?.seat
        case .resume(let claim, _):
            guard let (number, _) = room.tokens?.read(claim, at: room.table, mayExpire: true),
                let player = former.last(where: { $0.number == number }),
                let user = player.person.user, room.seat(ofUser: player.key) == nil,
                revocations?.refuses(SignedUser(id: user)) == false
            else { return nil }
            return player.seat
        case .create, .quick, .matched, .watch, .replace, .rejoin: return nil
        }
    }

    private static func result(for seat: Seat?, in room: borrowing RoomState) -> ShownResult {
        let outcome = room.site?.outcome
        let match = MatchJSON.id(of: room, match: 1)
        var result = ShownResult(
            match: match, winner: outcome?.winner, score: outcome?.score ?? room.table.playedScore,
            forfeits: Forfeits.all(in: room), isFinal: outcome != nil)
        if let tokens = room.tokens, room.position.handNumber > 0 {
            result.replay = ReplayKey(match: match, seat: seat).sealed(by: tokens.sealer)
        }
        return result
    }

    private static func notice(_ reason: MatchEnding.Reason, _ result: ShownResult?) -> [UInt8] {
        let text: String
        switch reason {
        case .forfeit: text = "a player has forfeited the match by leaving or staying away"
        case .noShow: text = "the match does not take place, because players did not come"
        case .cancelled: text = "the match was cancelled"
        case .timeLimit: text = "the match has reached its time limit"
        case .abandoned:
            text = "the match has ended, because players are gone or could not be reached"
        case .completed where result != nil, .conceded where result != nil:
            text = "the match has ended"
        case .completed, .conceded, .lost: return ServerMessage.notice("this room has ended")
        }
        return ServerMessage.ending(reason.rawValue, text: text, result)
    }
}
