internal import Core
internal import Game
internal import PlayerProtocol

/// Ends a site's match whose time is up, in a way that gives a stalling team nothing.
///
/// Each team has an equal share of the limit, which runs during its own turns. The match ends with the first hand
/// after which one team leads and all others have used their shares. So only the time of a team that is behind
/// brings the end nearer. A team without time has short turns, so a leader can't delay the end for long either.
enum TimeLimits {
    /// Counts the turn that a move ends.
    static func charge(_ seat: Seat, in room: inout RoomState) {
        guard limit(in: room) != nil, let shares = room.site?.shares else { return }
        // A longer turn was overdue or paused, for which the time bank and the outage limit count.
        let longest = Duration.seconds(room.options.turnSeconds)
        let time = min(max(room.now - room.turnStart - shares.excused, .zero), longest)
        let team = room.table.identity.variant.team(of: seat)
        room.site?.shares[team] += time
        room.site?.shares.excused = .zero
    }

    /// Call this during an outage. Its start is noticed late, so none of the present turn counts.
    static func excuseTurn(in room: inout RoomState) {
        if limit(in: room) != nil {
            room.site?.shares.excused = SiteTerms.timeLimitRange.upperBound
        }
    }

    /// Whether the team on turn has used its share.
    static func isTurnShort(in room: borrowing RoomState) -> Bool {
        guard limit(in: room) != nil, let seat = room.table.turn?.seat else { return false }
        return left(of: room.table.identity.variant.team(of: seat), in: room) == .zero
    }

    /// Call this after a hand that has not ended the match.
    static func endIfDue(in room: inout RoomState) {
        guard limit(in: room) != nil else { return }
        let variant = room.table.identity.variant
        let forfeited = Forfeits.seats(in: room)
        guard let leader = Forfeits.winner(without: forfeited, in: room) else { return }
        let decided = [leader] + forfeited.map(variant.team(of:))
        let behind = variant.teams.filter { !decided.contains($0) }
        guard behind.allSatisfy({ left(of: $0, in: room) == .zero }) else { return }
        Results.close(.timeLimit, winner: leader, in: &room)
    }

    static func announce(in room: inout RoomState) {
        guard limit(in: room) != nil, room.position.isRunning else { return }
        let seconds = room.table.identity.variant.teams.map {
            (left(of: $0, in: room).wholeMilliseconds + 999) / 1_000
        }
        room.audience.announce(.timeLimit(secondsLeft: seconds), now: room.now)
    }

    private static func limit(in room: borrowing RoomState) -> Duration? {
        guard let limit = room.site?.terms.timeLimit, room.terms != nil else { return nil }
        return limit
    }

    private static func left(of team: Team, in room: borrowing RoomState) -> Duration {
        let share = (limit(in: room) ?? .zero) / room.table.identity.variant.teams.count
        return max(share - (room.site?.shares[team] ?? .zero), .zero)
    }
}
