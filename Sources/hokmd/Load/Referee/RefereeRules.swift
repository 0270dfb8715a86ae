internal import JSON

/// The rules that a table plays by: the standard ones, or house rules (docs/playing.md#house-rules).
struct RefereeRules: Equatable {
    static let playerCounts = 2...4
    /// The cards from which the hakem names the trump.
    static let firstCards = 5

    var players = 4
    var allowsNoTrump = false
    var allowsRedeal = false

    init() {}

    /// Reads a table's `options`. A missing option has its default.
    init(options: JSONValue?) {
        if let count = options?["players"]?.int, Self.playerCounts.contains(count) {
            players = count
        }
        allowsNoTrump = options?["no_trump"] == true
        allowsRedeal = options?["redeal"] == true
    }

    /// No tricks or points for any team.
    var zeroForEachTeam: [Int] { players == 3 ? [0, 0, 0] : [0, 0] }
    /// The cards of each seat when the first one is played.
    var fullHand: Int { players == 3 ? 17 : 13 }
    /// The cards of each seat after the hakem's call.
    var cardsAfterCall: Int { players == 2 ? Self.firstCards : fullHand }
    /// The cards that are left for drawing after the deal.
    var stock: Int { players == 2 ? 42 : 0 }

    func team(of seat: Int) -> Int { players == 4 ? seat % 2 : seat }
    func seat(after seat: Int) -> Int { (seat + 1) % players }

    func isInPack(_ card: RefereeCard) -> Bool {
        players != 3 || card.rank != 2 || card.suit != .clubs
    }

    /// Whether a hakem with these first cards may ask for a new deal.
    func mayRedeal(_ cards: [RefereeCard]) -> Bool {
        allowsRedeal && cards.count == Self.firstCards && cards.allSatisfy { $0.rank <= 10 }
    }

    /// The team that has won a hand with these tricks; nil while the hand goes on.
    func winner(with tricks: [Int]) -> Int? {
        guard players == 3 else { return tricks.firstIndex { $0 >= 7 } }
        let ranked = tricks.sorted(by: >)
        let left = fullHand - tricks.reduce(0, +)
        if ranked == [7, 0, 0] || ranked[0] > ranked[1] + left {
            return tricks.firstIndex(of: ranked[0])
        }
        return left == 0 ? tricks.firstIndex(of: ranked[2]) : nil
    }
}
