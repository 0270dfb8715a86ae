/// What follows from a table's rules: seats and teams, the deal, who wins a hand, and its points.
///
/// Source: <https://www.pagat.com/whist/hokm.html> and Persian practice.
public struct Variant: Hashable, Sendable {
    public let rules: HouseRules

    public init(_ rules: HouseRules) {
        self.rules = rules
    }

    /// The standard game of four in two partnerships.
    public static let standard = Variant(HouseRules())

    public var players: Int { rules.players }
    public var seats: [Seat] { players == 4 ? Seat.all : Array(Seat.all.prefix(players)) }
    public var teams: [Team] { players == 3 ? [.even, .odd, .third] : [.even, .odd] }
    /// Zero for each team.
    public var emptyCounts: TeamCounts { TeamCounts(third: players == 3 ? 0 : nil) }

    public func team(of seat: Seat) -> Team { players == 3 && seat.index == 2 ? .third : seat.team }

    /// The seat `count` turns after `seat`.
    public func seat(after seat: Seat, by count: Int = 1) -> Seat {
        Seat(wrapping: UInt8((seat.index + count) % players))
    }

    /// The cards in the game. Three players leave one out, so that each gets as many.
    public var pack: CardSet {
        players == 3 ? CardSet.full.subtracting(CardSet([Card(.clubs, rank: 0)])) : .full
    }

    /// The number of cards that a seat gets in each round of the deal. The hakem names the trump
    /// after the first round.
    public var packets: [Int] {
        switch players {
        case 2: [5]
        case 3: [5, 4, 4, 4]
        default: [5, 4, 4]
        }
    }

    /// The cards that a seat holds when the first is played.
    public var cardsPerSeat: Int { players == 3 ? 17 : 13 }
    /// Tricks that win a hand of two teams, and any hand if they are the first.
    public var tricksToWin: Int { 7 }

    /// The team that has won a hand with these tricks, if any. The remaining cards are not played.
    public func winner(tricks: TeamCounts) -> Team? {
        guard tricks.highest >= tricksToWin || tricks.total == cardsPerSeat else { return nil }
        let ranked = teams.sorted { tricks[$0] > tricks[$1] }
        let remaining = cardsPerSeat - tricks.total
        if tricks.highest == tricks.total || tricks.highest > tricks[ranked[1]] + remaining {
            return ranked[0]
        }
        // Two of three players share the most tricks.
        return remaining == 0 ? ranked.last : nil
    }

    /// The points of the winning team, and whether the hand was a kot.
    public func outcome(winner: Team, hakem: Seat, losersTricks: Int) -> (Kot, points: Int) {
        guard losersTricks == 0 else { return (.none, 1) }
        return team(of: hakem) == winner ? (.kot, 2) : (.hakemKot, 3)
    }

    /// The hakem of the next hand: the same player while that team wins, otherwise the player to
    /// the right.
    public func nextHakem(after hakem: Seat, winner: Team) -> Seat {
        team(of: hakem) == winner ? hakem : seat(after: hakem)
    }
}
