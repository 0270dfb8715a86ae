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
