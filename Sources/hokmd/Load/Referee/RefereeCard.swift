/// A card as the protocol writes it: a rank and a suit, `"AS"`.
///
/// This is not the `Card` of `Game`. The referee shares no code with the server whose rules it
/// checks, so that no mistake is in both.
public struct RefereeCard: Hashable, Sendable, CustomStringConvertible {
    static let ranks = Array("23456789TJQKA".utf8)

    /// 2...14; the ace is 14.
    let rank: Int
    let suit: RefereeSuit

    init?(_ text: String) {
        guard text.utf8.count == 2, let first = text.utf8.first, let last = text.utf8.last,
            let index = Self.ranks.firstIndex(of: first),
            let suit = RefereeSuit(rawValue: Character(Unicode.Scalar(last)))
        else { return nil }
        rank = index + 2
        self.suit = suit
    }

    public var description: String {
        String(Unicode.Scalar(Self.ranks[rank - 2])) + String(suit.rawValue)
    }

    var isAce: Bool { rank == 14 }
}

/// A suit, with its letter in the protocol.
public enum RefereeSuit: Character, CaseIterable, Sendable {
    case spades = "S"
    case hearts = "H"
    case diamonds = "D"
    case clubs = "C"
}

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

/// A card and the seat that played it.
struct PlacedCard: Hashable {
    let seat: Int
    let card: RefereeCard
}

/// The seat that wins a trick: the highest trump, otherwise the strongest card of the suit led.
func trickWinner(_ trick: [PlacedCard], trump: RefereeSuit?, call: RefereeCall?) -> Int? {
    guard let led = trick.first?.card.suit else { return nil }
    let trumps = trick.filter { $0.card.suit == trump }
    let inPlay = trumps.isEmpty ? trick.filter { $0.card.suit == led } : trumps
    let order = call ?? .saras
    return inPlay.max { order.strength(of: $0.card) < order.strength(of: $1.card) }?.seat
}
