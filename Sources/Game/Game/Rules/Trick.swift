/// The cards of one trick, at most four, in the order in which they were played.
public struct Trick: Sendable {
    public private(set) var count = 0
    private var cards = InlineArray<4, PlayedCard>(
        repeating: PlayedCard(seat: Seat.all[0], card: Card(index: 0)))

    public init() {}

    public var led: Suit? { count == 0 ? nil : cards[0].card.suit }

    public subscript(index: Int) -> PlayedCard {
        precondition(index < count, "card \(index) of a trick with \(count) cards")
        return cards[index]
    }

    public mutating func add(_ played: PlayedCard) {
        precondition(count < 4, "a trick has four cards")
        cards[count] = played
        count += 1
    }

    /// The card that wins the trick so far: the highest trump, otherwise the highest card of the
    /// suit led.
    public func winner(trump: Suit?, noTrump: NoTrumpCall? = nil) -> PlayedCard? {
        guard count > 0 else { return nil }
        let order = noTrump ?? .saras
        var best = cards[0]
        for index in 1..<max(count, 1)
        where order.equivalent(of: cards[index].card).beats(
            order.equivalent(of: best.card), trump: trump)
        {
            best = cards[index]
        }
        return best
    }

    /// The cards in order. This allocates, so the path of a player's message must not use it.
    public var played: [PlayedCard] { (0..<count).map { cards[$0] } }
}

extension Card {
    /// Whether this card takes the trick from `best`, the card that was winning before.
    public func beats(_ best: Card, trump: Suit?) -> Bool {
        if suit == best.suit { return rank > best.rank }
        return suit == trump
    }
}
