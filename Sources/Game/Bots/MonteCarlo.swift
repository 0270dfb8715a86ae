internal import Core

/// The strong bot's search (flat Monte Carlo). It plays every candidate card in the same random
/// worlds, finishes each hand with `RuleOfThumb`, and chooses the card with the best total.
///
/// A *world* is a complete deal that fits the cards seen so far. Worlds that explain the earlier
/// plays and the choice of trump better are used more often (sampling-importance-resampling).
struct MonteCarlo {
    /// The number of worlds in which every candidate is played.
    var worlds = 150
    /// How many worlds are drawn for each one that is used. With one draw, which ignores the
    /// earlier plays, the bot wins 2.9 percentage points fewer hands against `normal`. Eight draws
    /// win no more than three.
    var draws = 3

    /// - Parameters:
    ///   - situation: holds only the cards of the seat on turn.
    ///   - plays: the plays that led to the situation.
    func card(
        in situation: Situation, after plays: Plays,
        using generator: inout some RandomNumberGenerator, isCancelled: () -> Bool
    ) -> Card {
        let usual = RuleOfThumb.card(in: situation)
        let candidates = Candidates(situation)
        guard candidates.count > 1 else { return usual }
        let sampler = WorldSampler(situation)
        let trumpInference = TrumpInference(situation)
        let playInference = PlayInference(plays, seenBy: situation.turn)
        var numbers = SplitMix64(seed: generator.next())
        var sums = InlineArray<13, Int>(repeating: 0)
        let team = situation.turn.team
        for _ in 0..<worlds {
            if isCancelled() { break }
            let world = draw(sampler, trumpInference, playInference, using: &numbers)
            for index in 0..<candidates.count {
                var playout = world
                playout.play(candidates[index])
                sums[index] += playout.finish(for: team)
            }
        }
        // A card must beat the usual one, not only equal it.
        var best = candidates.index(of: usual)
        for index in 0..<candidates.count where sums[index] > sums[best] { best = index }
        return candidates[best]
    }

    /// Draws `draws` worlds and returns one of them, with a probability in proportion to its
    /// likelihood.
    private func draw(
        _ sampler: WorldSampler, _ trump: TrumpInference, _ plays: PlayInference,
        using generator: inout some RandomNumberGenerator
    ) -> Situation {
        var kept = trump.sample(from: sampler, using: &generator)
        guard plays.isUseful else { return kept }
        var total = plays.likelihood(of: kept)
        for _ in 1..<draws {
            let world = trump.sample(from: sampler, using: &generator)
            let likelihood = plays.likelihood(of: world)
            total += likelihood
            if Double.random(in: 0..<1, using: &generator) * total < likelihood { kept = world }
        }
        return kept
    }
}

/// Draws worlds that agree with the choice of trump: the hakem named it from five cards, so another
/// suit was probably not better in those.
struct TrumpInference {
    private let hakem: Seat
    private let trump: Suit
    /// The cards that the hakem has played. The rest of the thirteen is in the world.
    private let played: CardSet
    private let applies: Bool

    /// How many worlds are drawn at most until one agrees. A hand that rarely leads to this trump
    /// is thus rarely used.
    private static let triesMax = 6

    init(_ situation: Situation) {
        hakem = situation.hakem
        trump = situation.trump
        played = situation.playedByHakem
        applies = situation.turn != hakem
    }

    func sample(
        from worlds: WorldSampler, using generator: inout some RandomNumberGenerator
    ) -> Situation {
        var world = worlds.sample(using: &generator)
        guard applies else { return world }
        for _ in 1..<Self.triesMax {
            var cards = world.held[hakem.index].union(played)
            let packet = WorldSampler.draw(5, from: &cards, using: &generator)
            if TrumpChoice.suit(from: packet) == trump { break }
            world = worlds.sample(using: &generator)
        }
        return world
    }
}

/// Estimates from the earlier plays how likely a world is. A world in which the other players
/// played as `RuleOfThumb` would have is more likely than one in which they did not.
struct PlayInference {
    private let plays: Plays
    private let seat: Seat

    /// The likelihood of a card that `RuleOfThumb` would not have played, relative to one that it
    /// would. Above 0, since humans do not always play by these rules.
    static let deviationLikelihood = 0.35

    init(_ plays: Plays, seenBy seat: Seat) {
        self.plays = plays
        self.seat = seat
    }

    /// Whether there is any play to learn from.
    var isUseful: Bool { plays.count > 0 }

    /// The likelihood of the earlier plays in this world, up to a constant factor.
    func likelihood(of world: Situation) -> Double {
        var past = Situation(trump: world.trump, hakem: world.hakem)
        past.held = world.held
        for ply in 0..<plays.count {
            let played = plays[ply]
            past.held[played.seat.index].insert(played.card)
        }
        var likelihood = 1.0
        for ply in 0..<plays.count {
            let played = plays[ply]
            if played.seat != seat, RuleOfThumb.card(in: past) != played.card {
                likelihood *= Self.deviationLikelihood
            }
            past.play(played.card)
        }
        return likelihood
    }
}
