/// A computer player. It gets the same ``TableView`` as a human on its seat, and nothing else.
///
/// Its move depends only on the view and the random generator: it reads no clock and remembers
/// nothing between moves. `easy` and `normal` take a few microseconds. `strong` takes milliseconds
/// of CPU time, so it must not run on an event loop.
public struct Bot: Sendable {
    public let strength: BotStrength

    public init(_ strength: BotStrength) {
        self.strength = strength
    }

    /// Chooses a move.
    ///
    /// - Parameters:
    ///   - view: the table as the bot's seat sees it.
    ///   - generator: the only source of randomness, so that a seed repeats the move.
    ///   - isCancelled: a strong bot calls it many times during a move. When it returns
    ///     `true`, the bot stops and returns the best move so far, which is legal.
    /// - Returns: a legal move, or `nil` if it is not the turn of the view's seat.
    public func choose(
        _ view: TableView, using generator: inout some RandomNumberGenerator,
        isCancelled: () -> Bool = { false }
    ) -> Action? {
        guard case .seat(let seat) = view.viewer, let turn = view.turn, turn.seat == seat else {
            return nil
        }
        if let move = HouseChoice.move(on: turn.kind, in: view) { return .house(move) }
        switch (turn.kind, strength) {
        case (.discard, _), (.draw, _): return nil
        case (.trump, .easy):
            // The suit of a random card, so that the bot chooses longer suits more often.
            return view.cards.random(using: &generator).map { .trump($0.suit) }
        case (.trump, .normal), (.trump, .strong):
            return .trump(TrumpChoice.suit(from: view.cards))
        case (.play, _) where view.house.rules.players < 4 || view.trump == nil:
            return houseCard(view, of: seat, using: &generator, isCancelled: isCancelled).map {
                .play($0)
            }
        case (.play, _):
            return Situation(view, of: seat).flatMap {
                play($0, in: view, using: &generator, isCancelled: isCancelled)
            }
        }
    }

    private func houseCard(
        _ view: TableView, of seat: Seat, using generator: inout some RandomNumberGenerator,
        isCancelled: () -> Bool
    ) -> Card? {
        let situation = HouseSituation(view, of: seat)
        let card =
            switch strength {
            case .easy: situation.legalPlays.random(using: &generator)
            case .normal: situation.usualCard
            case .strong:
                HouseSearch(
                    situation: situation, counts: view.counts, stakes: view.stakes(of: seat)
                )
                .card(using: &generator, isCancelled: isCancelled)
            }
        return card.map((view.house.noTrump ?? .saras).equivalent)
    }

    private func play(
        _ situation: Situation, in view: TableView,
        using generator: inout some RandomNumberGenerator,
        isCancelled: () -> Bool
    ) -> Action? {
        let legal = situation.legalPlays
        guard legal.count > 1 else { return legal.lowest.map { .play($0) } }
        switch strength {
        case .easy: return legal.random(using: &generator).map { .play($0) }
        case .normal: return .play(RuleOfThumb.card(in: situation))
        case .strong:
            let search = MonteCarlo(
                situation: situation, plays: view.plays, stakes: view.stakes(of: situation.turn))
            return .play(search.card(using: &generator, isCancelled: isCancelled))
        }
    }
}

extension TableView {
    fileprivate func stakes(of seat: Seat) -> Stakes {
        let variant = Variant(house.rules)
        return Stakes(
            for: variant.team(of: seat), hakem: hakem ?? seat, score: score, target: target,
            variant: variant)
    }
}

/// How well a bot plays.
public enum BotStrength: String, CaseIterable, Sendable {
    /// A random legal card.
    case easy
    /// The rules of thumb of an experienced player.
    case normal
    /// Plays out its cards in deals that fit the play so far, and chooses the one with the best
    /// chance to win the match.
    case strong
}

/// The names of the bots: one for each seat, from Persian tales.
package enum BotNames {
    package static func name(of seat: Seat) -> String {
        ["Rostam", "Shirin", "Farhad", "Tahmineh"][seat.index]
    }
}
