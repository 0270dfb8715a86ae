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
