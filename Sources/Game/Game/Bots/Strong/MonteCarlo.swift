internal import Core

/// The strong bot's search. It plays the candidate cards in the same worlds, drops those that fall
/// behind, and chooses the best `Contender` by `Stakes`.
///
/// A *world* is a complete deal that fits the cards seen so far. `PlayModel` finishes the hand in
/// each, and in the last tricks `Endgame` solves it.
struct MonteCarlo {
    /// The work of one move, in cards of a playout. It keeps a move of an optimised build well below
    /// 10 ms without a clock (docs/benchmarks.md).
    private static let workMax = 27_000
    /// The work of drawing a world, besides its rated turns.
    private static let worldWork = 40
    /// The search solves worlds when the seat holds at most this many cards.
    private static let endgameCards = 5
    /// The weight of a playout beside the exact result. It prefers the card that also wins against
    /// mistakes, and that needs no knowledge of hidden cards later.
    private static let endgamePlayoutWeight = 0.4
    /// A card's head start for each `PlayModel.ratingScale` of its rating, in the unit of `Stakes`.
    /// The model thus decides where the totals differ only by chance. Long playouts differ more by
    /// chance, so this is multiplied by the square of the number of own cards.
    private static let headStart = 0.015
    /// The number of worlds between two decisions to drop cards.
    private static let roundWorlds = 16
    /// A card is dropped when it is this many standard deviations behind the best one.
    private static let deviationsMax = 3.5

    /// Holds only the cards of the seat on turn.
    let situation: Situation
    /// The plays that led to the situation.
    let plays: Plays
    let stakes: Stakes
    private let model = PlayModel.trained

    private var isEndgame: Bool { situation.own.count <= Self.endgameCards }

    func card(using generator: inout some RandomNumberGenerator, isCancelled: () -> Bool) -> Card {
        var contenders = contenders()
        guard contenders.count > 1 else { return contenders[0].card }
        var numbers = SplitMix64(seed: generator.next())
        var worlds = LikelyWorlds(situation, after: plays, using: &numbers)
        var work = 0
        var workLeft = Self.workMax
        while contenders.count > 1, workLeft > 0, !isCancelled() {
            let world = worlds.next(using: &numbers)
            for index in contenders.indices {
                contenders[index].add(value(of: contenders[index].card, in: world, work: &work))
            }
            work += Self.worldWork
            workLeft = Self.workMax - work - worlds.ratedTurns
            if contenders[0].values.count.isMultiple(of: Self.roundWorlds) {
                Self.narrow(&contenders, to: 2 + 4 * max(workLeft, 0) / Self.workMax)
            }
        }
        return Contender.best(of: contenders).card
    }

    /// The candidates with their head starts.
    private func contenders() -> [Contender] {
        let candidates = Candidates(situation)
        var ratings: [Card: Double] = [:]
        model.rate(situation) { ratings[$0] = Double($1) / PlayModel.ratingScale }
        var rating = 0.0
        return (0..<candidates.count).map { index in
            // The model rates each suit's lowest card. An unrated one ranks behind the next lower.
            rating = ratings[candidates[index]] ?? rating - 3
            let headStart = Self.headStart * Double(situation.own.count * situation.own.count)
            return Contender(
                candidates[index], in: situation.openTrick, headStart: headStart * rating)
        }
    }

    private func value(of card: Card, in world: Situation, work: inout Int) -> Double {
        let end = model.playout(of: card, in: world)
        work += end.playedCards.count - world.playedCards.count
        let value = stakes.value(winner: end.winner, tricks: end.tricks)
        guard isEndgame else { return value }
        var endgame = Endgame()
        let exact = endgame.winner(after: card, in: world) == world.turn.team ? 1.0 : -1.0
        work += endgame.plays / 2
        return exact + Self.endgamePlayoutWeight * (value - exact)
    }

    /// Keeps at most `count` cards, and only those that may still overtake the best one.
    private static func narrow(_ contenders: inout [Contender], to count: Int) {
        let best = Contender.best(of: contenders)
        let others = contenders.filter { $0.card != best.card }.sorted { $0.total > $1.total }
        let rivals = others.prefix(count - 1).filter { other in
            // The first term stands for differences that few worlds may not have shown yet.
            let variance = 800 / Double(best.values.count) + best.variance(against: other)
            return best.total - other.total < deviationsMax * variance.squareRoot()
        }
        contenders = [best] + rivals
    }
}
