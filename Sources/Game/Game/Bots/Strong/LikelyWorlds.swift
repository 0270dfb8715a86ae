/// Draws worlds in proportion to how well they explain the choice of trump and the earlier plays.
///
/// Late in a hand, few random deals explain all plays. So this changes one world step by step, and
/// keeps each change with a probability that depends on its likelihood (Metropolis sampling).
struct LikelyWorlds {
    /// The number of turns that the model has rated.
    private(set) var ratedTurns = 0
    private let sampler: WorldSampler
    private let model = PlayModel.trained
    /// Each seat's earlier turns. A situation has only the cards that its seat has played since.
    private var turns: [[(situation: Situation, card: Card)]] = [[], [], [], []]
    private var world: Situation
    /// The likelihood of each other seat's plays in `world`.
    private var likelihoods = InlineArray<4, Double>(repeating: 0)

    /// How often a player is assumed to follow `PlayModel`, to follow `RuleOfThumb`, and to play any
    /// legal card. Because of the last share, no unusual play of a human excludes the true deal.
    private static let shares = (model: 0.6, rules: 0.2, random: 0.2)
    /// The exchanges before the first world, and between two worlds.
    private static let exchanges = (first: 60, between: 6)
    /// A whole new deal is proposed once in this many worlds.
    private static let worldsPerDeal = 4

    /// - Parameters:
    ///   - situation: holds only the cards of the seat on turn.
    ///   - plays: the plays that led to the situation.
    init(
        _ situation: Situation, after plays: Plays,
        using generator: inout some RandomNumberGenerator
    ) {
        sampler = WorldSampler(situation)
        world = situation
        var past = Situation(trump: situation.trump, hakem: situation.hakem)
        for ply in 0..<plays.count { past.held[plays[ply].seat.index].insert(plays[ply].card) }
        for ply in 0..<plays.count {
            turns[past.turn.index].append((past, plays[ply].card))
            past.play(plays[ply].card)
        }
        propose(sampler.sample(using: &generator), using: &generator)
        for _ in 0..<Self.exchanges.first { exchange(using: &generator) }
    }

    mutating func next(using generator: inout some RandomNumberGenerator) -> Situation {
        // With voids, exchanges between two seats may not reach every world.
        if Int.random(in: 0..<Self.worldsPerDeal, using: &generator) == 0 {
            propose(sampler.sample(using: &generator), using: &generator)
        }
        for _ in 0..<Self.exchanges.between { exchange(using: &generator) }
        return world
    }

    /// Proposes to deal a random half of two seats' cards anew between them.
    private mutating func exchange(using generator: inout some RandomNumberGenerator) {
        let offset = Int.random(in: 1...3, using: &generator)
        let one = world.turn.advanced(by: offset)
        let two = world.turn.advanced(by: offset % 3 + 1)
        let both = world.held[one.index].union(world.held[two.index])
        var pool = CardSet(bits: both.bits & generator.next())
        for suit in Suit.allCases
        where world.voids.contains(suit, of: one) || world.voids.contains(suit, of: two) {
            pool = pool.subtracting(pool.of(suit))
        }
        let kept = world.held[one.index].subtracting(pool)
        let count = world.held[one.index].count - kept.count
        var changed = world
        changed.held[one.index] = kept.union(
            WorldSampler.draw(count, from: &pool, using: &generator))
        changed.held[two.index] = both.subtracting(changed.held[one.index])
        propose(changed, using: &generator)
    }

    private mutating func propose(
        _ changed: Situation, using generator: inout some RandomNumberGenerator
    ) {
        var needed = Double.random(in: 0..<1, using: &generator)
        for seat in Seat.all where changed.held[seat.index] != world.held[seat.index] {
            needed *= likelihoods[seat.index]
        }
        var new = likelihoods
        for seat in Seat.all where changed.held[seat.index] != world.held[seat.index] {
            new[seat.index] = likelihood(of: changed.held[seat.index], at: seat, needed: needed)
            guard new[seat.index] > needed else { return }
            needed /= new[seat.index]
        }
        world = changed
        likelihoods = new
    }

    /// The probability of a seat's earlier moves if it holds these cards now. It is above 0.
    /// The calculation stops early when the result cannot exceed `needed`.
    private mutating func likelihood(of cards: CardSet, at seat: Seat, needed: Double) -> Double {
        var product = 1.0
        if seat == world.hakem, let first = turns[seat.index].first {
            product = trumpLikelihood(of: cards.union(first.situation.own))
        }
        for (var past, card) in turns[seat.index] where product > needed {
            past.held[seat.index] = past.own.union(cards)
            let choices = past.legalPlays.count
            guard choices > 1 else { continue }
            ratedTurns += 1
            let byRules = RuleOfThumb.card(in: past) == card ? Self.shares.rules : 0
            let byModel = Self.shares.model * model.probability(of: card, in: past)
            product *= byModel + byRules + Self.shares.random / Double(choices)
        }
        return product
    }

    /// Estimates how often the trump is the best suit in five of these thirteen cards.
    private func trumpLikelihood(of cards: CardSet) -> Double {
        func odds(_ suit: Suit) -> Double {
            let weight = Double(TrumpChoice.weight(of: cards.of(suit)))
            return weight * weight + 1
        }
        return odds(world.trump) / Suit.allCases.reduce(0) { $0 + odds($1) }
    }
}
