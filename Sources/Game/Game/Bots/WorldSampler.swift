/// Draws random worlds: complete deals that fit the cards that one seat has seen. A seat that did
/// not follow a suit gets no card of it. All possible worlds are equally likely.
///
/// `init` counts for every suit in how many ways its unseen cards can be spread over the three
/// other seats (multinomial coefficients, summed from the last suit back to the first). `sample`
/// then draws suit by suit in proportion to these counts. So every draw succeeds at once, however
/// many voids are known.
struct WorldSampler {
    private let situation: Situation
    private let others: InlineArray<3, Seat>
    /// How many cards each of the others holds.
    private let handSizes: InlineArray<3, Int>
    /// The number of ways to place a suit and those after it, for each free space in the hands of
    /// the first and the second seat: `ways[suit][first][second]`, flattened. The third seat gets
    /// the rest.
    private var ways: [Double]
    /// The number of unseen cards in each suit and those after it.
    private var cardsFrom = InlineArray<5, Int>(repeating: 0)

    /// Free space in a hand: 0…13.
    private static let side = 14

    /// - Parameter situation: holds only the cards of the seat on turn.
    init(_ situation: Situation) {
        self.situation = situation
        let seat = situation.turn
        let own = situation.own.count
        others = [seat.next, seat.partner, seat.advanced(by: 3)]
        // A seat that already played to this trick has one card less.
        let cardsInTrick = situation.cardsInTrick
        handSizes = [
            cardsInTrick >= 3 ? own - 1 : own, cardsInTrick >= 2 ? own - 1 : own,
            cardsInTrick >= 1 ? own - 1 : own,
        ]
        ways = [Double](repeating: 0, count: 5 * Self.side * Self.side)
        ways[Self.index(4, 0, 0)] = 1
        for suit in Suit.allCases.reversed() { count(suit) }
    }

    private static func index(_ suit: Int, _ first: Int, _ second: Int) -> Int {
        (suit * side + first) * side + second
    }

    private mutating func count(_ suit: Suit) {
        let suitIndex = Int(suit.rawValue)
        cardsFrom[suitIndex] = cardsFrom[suitIndex + 1] + situation.unseen.of(suit).count
        for first in 0...handSizes[0] {
            for second in 0...handSizes[1] {
                var total = 0.0
                forEachSplit(of: suit, first, second) { _, _, weight in
                    total += weight
                    return true
                }
                ways[Self.index(suitIndex, first, second)] = total
            }
        }
    }

    /// Calls `body` for each split of a suit's cards between the three seats: how many the first
    /// and the second get, and in how many ways the cards of this and the later suits can then be
    /// placed. Stops when `body` returns `false`.
    ///
    /// - Parameters:
    ///   - first: the free space in the first seat's hand.
    ///   - second: the free space in the second seat's hand.
    @inline(__always)
    private func forEachSplit(
        of suit: Suit, _ first: Int, _ second: Int, _ body: (Int, Int, Double) -> Bool
    ) {
        let suitIndex = Int(suit.rawValue)
        let third = cardsFrom[suitIndex] - first - second
        guard (0...handSizes[2]).contains(third) else { return }
        let cards = cardsFrom[suitIndex] - cardsFrom[suitIndex + 1]
        let most = (
            bound(0, suit, min(first, cards)), bound(1, suit, min(second, cards)),
            bound(2, suit, min(third, cards))
        )
        for one in 0...most.0 where one + most.1 + most.2 >= cards {
            for two in max(0, cards - one - most.2)...max(0, min(most.1, cards - one)) {
                let three = cards - one - two
                guard two <= most.1, three <= most.2 else { continue }
                let after = ways[Self.index(suitIndex + 1, first - one, second - two)]
                guard after > 0 else { continue }
                let split =
                    Self.factorial[cards]
                    / (Self.factorial[one] * Self.factorial[two] * Self.factorial[three])
                guard body(one, two, split * after) else { return }
            }
        }
    }

    private func bound(_ place: Int, _ suit: Suit, _ most: Int) -> Int {
        situation.voids.contains(suit, of: others[place]) ? 0 : most
    }

    /// 0! … 13!
    private static let factorial: [Double] = (1...13).reduce(into: [1]) { table, number in
        let previous: Double = table[table.count - 1]
        table.append(previous * Double(number))
    }

    /// A random world: the situation with the cards of all seats.
    func sample(using generator: inout some RandomNumberGenerator) -> Situation {
        var world = situation
        var first = handSizes[0]
        var second = handSizes[1]
        for suit in Suit.allCases {
            let total = ways[Self.index(Int(suit.rawValue), first, second)]
            var rest = Double.random(in: 0..<1, using: &generator) * total
            var split = (0, 0)
            forEachSplit(of: suit, first, second) { one, two, weight in
                split = (one, two)
                rest -= weight
                return rest >= 0
            }
            var cards = situation.unseen.of(suit)
            let one = Self.draw(split.0, from: &cards, using: &generator)
            let two = Self.draw(split.1, from: &cards, using: &generator)
            world.held[others[0].index] = world.held[others[0].index].union(one)
            world.held[others[1].index] = world.held[others[1].index].union(two)
            world.held[others[2].index] = world.held[others[2].index].union(cards)
            first -= split.0
            second -= split.1
        }
        return world
    }

    /// Removes `count` random cards from a set and returns them.
    static func draw(
        _ count: Int, from cards: inout CardSet, using generator: inout some RandomNumberGenerator
    ) -> CardSet {
        var drawn = CardSet()
        for _ in 0..<count {
            guard let card = cards.random(using: &generator) else { break }
            cards.remove(card)
            drawn.insert(card)
        }
        return drawn
    }
}

extension CardSet {
    /// A random card of the set; `nil` if it is empty.
    func random(using generator: inout some RandomNumberGenerator) -> Card? {
        guard !isEmpty else { return nil }
        var rest = self
        for _ in 0..<Int.random(in: 0..<count, using: &generator) { rest = rest.withoutLowest }
        return rest.lowest
    }
}
