internal import Core

/// A small neural network that rates the cards of the seat on turn, from what that seat can see.
/// The strong bot uses it as its model of all four players (docs/decisions/game.md#the-strong-bot).
///
/// For each suit, the hidden layer is the sum of the rows that `PlayFeatures` selects, with negative
/// lanes set to 0. A card's rating is the dot product of that layer and an output row. All numbers
/// are integers, so every machine gets the same ratings.
struct PlayModel: Sendable {
    typealias Row = SIMD16<Int16>

    /// A card whose rating is this much higher is played e times as often in training.
    static let ratingScale = 1024.0

    var rows: [Row]

    /// Calls `body` with up to three legal cards of each suit, and their ratings.
    @inline(__always)
    func rate(_ situation: Situation, _ body: (Card, Int) -> Void) {
        let features = PlayFeatures(situation)
        if let card = features.onlyOption { return body(card, 0) }
        var hand = Row(repeating: 0)
        features.forEachHandRow { hand = hand &+ rows[$0] }
        features.forEachSuit { options in
            var hidden = hand
            features.forEachRow(of: options) { hidden = hidden &+ rows[$0] }
            hidden = hidden.rectified
            features.forEachCard(of: options) { body($0, (hidden &* rows[$1]).total) }
        }
    }

    /// The card with the best rating. The seat on turn must hold at least one.
    func card(in situation: Situation) -> Card {
        var best = (card: situation.winningCard, rating: Int.min)
        rate(situation) { if $1 > best.rating { best = ($0, $1) } }
        return best.card
    }

    /// The probability of a card, for a player who follows the ratings loosely.
    func probability(of card: Card, in situation: Situation) -> Double {
        var own = 0.0
        var total = 0.0
        rate(situation) { rated, rating in
            // This is close to e to the power of 2/3 of the scaled rating, and needs no C library.
            var odds = 1 + Double(rating) * (1 / (48 * Self.ratingScale))
            odds *= odds
            odds *= odds * odds * odds
            odds *= odds * odds * odds
            total += odds
            if rated == card { own = odds }
        }
        return own / total
    }

    /// Plays a card in a complete deal, and then the best rated cards until the hand ends.
    func playout(of card: Card, in world: Situation) -> Situation {
        var world = world
        world.play(card)
        while !world.isOver { world.play(self.card(in: world)) }
        return world
    }
}

extension PlayModel {
    /// The model with the weights in `PlayWeights`.
    static let trained: PlayModel = {
        let bytes = [UInt8](hexDigits: PlayWeights.hex.utf8.filter { $0 > 0x20 }) ?? []
        var rows = [Row](repeating: .zero, count: PlayFeatures.rowCount)
        precondition(bytes.count == rows.count * Row.scalarCount, "run `make train-bots`")
        for index in bytes.indices {
            let weight = Int(bytes[index]) - 128
            rows[index / Row.scalarCount][index % Row.scalarCount] = Int16(weight)
        }
        return PlayModel(rows: rows)
    }()
}

// The standard library's `replace(with:where:)` and `wrappedSum()` go lane by lane, which makes a
// playout many times slower. These use only operators that are vector instructions in all builds.
extension PlayModel.Row {
    /// Negative lanes become 0. A true lane of a mask is -1.
    @inline(__always)
    fileprivate var rectified: Self {
        self &+ self &* unsafeBitCast(self .< Self(repeating: 0), to: Self.self)
    }

    /// The sum of the lanes, which must fit into one lane.
    @inline(__always)
    fileprivate var total: Int {
        typealias Half = SIMD8<Int16>
        typealias Quarter = (Int16, Int16, Int16, Int16)
        let parts = unsafeBitCast(self, to: (Half, Half).self)
        let sum: Half = parts.0 &+ parts.1
        let (low, high) = unsafeBitCast(sum, to: (Quarter, Quarter).self)
        let half: Int16 = low.0 &+ low.1 &+ low.2 &+ low.3
        return Int(half &+ high.0 &+ high.1 &+ high.2 &+ high.3)
    }
}
