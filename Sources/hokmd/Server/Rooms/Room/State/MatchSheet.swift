internal import Game

/// Who plays a match and how its hands ended. With the table's secret it gives the whole result.
struct MatchSheet: Equatable {
    struct Person: Equatable, Encodable {
        var user: String?
        /// Nil for a user who never came.
        var name: String?
    }

    struct Place: Equatable {
        /// The player at the start of the match; nil for a bot.
        var person: Person?
        /// The latest other player who took the seat.
        var replacedBy: Person?
        var botMoves = 0
        /// Whether `person` was missing at the end.
        var isAbsent = false
        /// Whether this seat's user has lost by leaving, staying away or not coming.
        var hasForfeited = false
    }

    struct HandScore: Equatable {
        let number: Int
        let hakem: Seat
        let winner: Team
        let kot: Kot
        let points: Int
    }

    /// The number of the match at its table.
    let match: Int
    var places: [Place]
    var hands: [HandScore] = []
    /// Nil if a part of the match was played without one, for example on a server of release 0.3.0.
    var journal: MatchJournal?

    /// Records that a player has taken a seat.
    mutating func seat(_ person: Person, on seat: Seat) {
        let user = places[seat.index].person?.user
        guard let user, person.user?.utf8.elementsEqual(user.utf8) == true else {
            places[seat.index].replacedBy = person
            return
        }
        places[seat.index].person = person
        places[seat.index].replacedBy = nil
    }

    /// - Parameter hakem: the hakem before these events.
    mutating func record(_ events: [Event], hakem: Seat?) {
        for case .hand(let hand) in events {
            guard let hakem else { continue }
            hands.append(
                HandScore(
                    number: hand.hand, hakem: hakem, winner: hand.winner, kot: hand.kot,
                    points: hand.points))
        }
    }
}

struct MatchEnding: Equatable {
    /// The order of the cases is part of the room's record.
    enum Reason: String, CaseIterable {
        case completed, forfeit
        case noShow = "no_show"
        case abandoned, cancelled, lost, conceded
        case timeLimit = "time_limit"
    }

    let reason: Reason
    let winner: Team?
    /// One number for each team.
    let score: [Int]
    /// Seconds since 1970. For a lost match it is the time of the order, so that all servers agree.
    let time: UInt64
}
