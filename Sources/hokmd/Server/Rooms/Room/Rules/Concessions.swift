internal import Game

/// When players may give up a match.
enum Concessions {
    /// Only a vote ends the match. An open offer does not when the partner's connection fails.
    static func vote(_ agrees: Bool, by own: Seat, in room: inout RoomState) {
        let variant = room.table.identity.variant
        room.setAbsence(.present, own)
        room.changeNotes { notes, position in
            notes.update(in: position) { seat, entry in
                let isOwnTeam = variant.team(of: seat) == variant.team(of: own)
                if agrees ? seat == own : isOwnTeam { entry.concedes = agrees }
            }
        }
        if agrees, let winner = winner(against: variant.team(of: own), in: room) {
            room.concede(to: winner)
        }
    }

    /// The best of the other teams, if every present player who would lose has agreed. So one of
    /// three players can't decide the match between the other two.
    private static func winner(against loser: Team, in room: RoomState) -> Team? {
        let variant = room.table.identity.variant
        let position = room.position
        let agreed = variant.seats.filter {
            room.notes?.entry(on: $0, in: position)?.concedes == true
        }
        func rank(_ seat: Seat) -> (Int, Int, Int) {
            (
                agreed.contains(seat) ? 0 : 1, position.score[variant.team(of: seat)],
                position.isPlayedByBot(seat) ? 0 : 1
            )
        }
        let forfeited = Forfeits.seats(in: room)
        let rivals = variant.seats.filter {
            variant.team(of: $0) != loser && !forfeited.contains($0)
        }
        let winner = rivals.max { rank($0) < rank($1) }.map(variant.team)
        // With a stake, a rival loses only by own consent, which neither a bot nor an absent user gives.
        // Between two bots, no stake is decided.
        let asksRivals =
            room.terms != nil && Forfeits.userSeats(in: room).contains(where: rivals.contains)
        let isAgreed = variant.seats.allSatisfy { seat in
            let isAsked = asksRivals && rivals.contains(seat)
            return variant.team(of: seat) == winner || agreed.contains(seat)
                || position.isPlayedByBot(seat) && !isAsked
        }
        return isAgreed ? winner : nil
    }
}
