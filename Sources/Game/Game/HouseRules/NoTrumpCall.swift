/// A hand without a trump, named by the order of its cards.
public enum NoTrumpCall: UInt8, CaseIterable, Sendable {
    /// The usual order.
    case saras
    /// The two is strongest, the ace weakest.
    case naras
    /// The ace is strongest, then the two; the king is weakest.
    case takNaras

    /// The name in the protocol.
    public var name: String {
        switch self {
        case .saras: "saras"
        case .naras: "naras"
        case .takNaras: "tak_naras"
        }
    }

    /// The card of the same suit that is as strong in the usual order. Applied twice, this gives
    /// the card itself.
    public func equivalent(of card: Card) -> Card {
        switch self {
        case .saras: card
        case .naras: Card(card.suit, rank: Card.aceRank - card.rank)
        case .takNaras:
            card.rank == Card.aceRank ? card : Card(card.suit, rank: Card.aceRank - 1 - card.rank)
        }
    }
}
