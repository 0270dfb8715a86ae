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
        let (first, second) = (stock.removeFirst(), stock.removeFirst())
        burned[seat.index].insert(keep ? second : first)
        return keep ? (first, second) : (second, first)
    }
}
