/// A card as the protocol writes it: a rank and a suit, `"AS"`.
///
/// This is not the `Card` of `Game`. The referee shares no code with the server whose rules it
/// checks, so that no mistake is in both.
public struct RefereeCard: Hashable, Sendable, CustomStringConvertible {
    static let ranks = Array("23456789TJQKA")

    /// 2...14; the ace is 14.
    let rank: Int
    let suit: RefereeSuit

    init?(_ text: String) {
        let letters = Array(text)
        guard letters.count == 2, let index = Self.ranks.firstIndex(of: letters[0]),
            let suit = RefereeSuit(rawValue: letters[1])
        else { return nil }
        rank = index + 2
        self.suit = suit
    }

    public var description: String { "\(Self.ranks[rank - 2])\(suit.rawValue)" }

    var isAce: Bool { rank == 14 }
}
