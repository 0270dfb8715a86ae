/// A hakem's call for a hand without a trump, with its name in the protocol.
public enum RefereeCall: String, CaseIterable, Sendable {
    case saras, naras
    case takNaras = "tak_naras"

    /// Orders the cards of one suit: the highest number takes the trick.
    func strength(of card: RefereeCard) -> Int {
        switch self {
        case .saras: card.rank
        case .naras: -card.rank
        case .takNaras: card.isAce ? 0 : -card.rank
        }
    }
}
