/// Where the cards of a hand are that were not played yet.
struct Deal: Sendable {
    let seed: Seed
    var held = InlineArray<4, CardSet>(repeating: CardSet())
    /// The cards that the hakem sees when naming the trump.
    let firstPacket: CardSet
    /// Only with two players.
    var exchange: Exchange?

    /// Shuffles with `seed` and deals in the packets of `variant`, from the hakem to the right.
    init(seed: Seed, hakem: Seat, variant: Variant, isRedeal: Bool = false) {
        self.seed = seed
        var deck = Shuffle.deck(from: seed, variant: variant, isRedeal: isRedeal)[...]
        firstPacket = CardSet(deck.prefix(variant.packets[0]))
        for packet in variant.packets {
            for offset in 0..<variant.players {
                let seat = variant.seat(after: hakem, by: offset)
                for _ in 0..<packet { held[seat.index].insert(deck.removeFirst()) }
            }
        }
        exchange = deck.isEmpty ? nil : Exchange(stock: deck)
    }
}

/// How two players get their thirteen cards: they discard, then draw from the stock.
struct Exchange: Sendable {
    /// The cards that were not drawn yet, the top one first.
    private(set) var stock: ArraySlice<Card>
    private var discards = 0
    /// The cards that each seat put out of play.
    private(set) var burned = InlineArray<2, CardSet>(repeating: CardSet())

    private static let hakemDiscards = 3
    private static let allDiscards = 5

    init(stock: ArraySlice<Card>) {
        self.stock = stock
    }

    var turnKind: Turn.Kind {
        discards < Self.allDiscards ? .discard : stock.isEmpty ? .play : .draw
    }

    /// The hakem draws first, when the stock has an odd number of pairs, and leads afterwards.
    var isHakemOnTurn: Bool {
        if turnKind == .discard { return discards < Self.hakemDiscards }
        return stock.isEmpty || !(stock.count / 2).isMultiple(of: 2)
    }

    mutating func discard(_ card: Card, by seat: Seat) {
        discards += 1
        burned[seat.index].insert(card)
    }

    mutating func draw(keep: Bool, by seat: Seat) -> (kept: Card, burned: Card) {
        let first = stock.removeFirst()
        let second = stock.removeFirst()
        burned[seat.index].insert(keep ? second : first)
        return keep ? (first, second) : (second, first)
    }
}
