/// The legal cards that a search must try. Of several cards with the same effect, only the lowest
/// is here.
struct Candidates {
    private(set) var count = 0
    private var cards = InlineArray<13, Card>(repeating: Card(index: 0))

    init(_ situation: Situation) {
        let unseen = situation.unseen
        var last: Card?
        for card in situation.legalPlays {
            if let last, last.suit == card.suit, unseen.above(last).below(card).isEmpty,
                !situation.winningCardLies(between: last, card)
            {
                continue
            }
            last = card
            cards[count] = card
            count += 1
        }
    }

    subscript(index: Int) -> Card { cards[index] }

    /// The index of the card, or of the lower one that has the same effect.
    func index(of card: Card) -> Int {
        var found = 0
        for index in 0..<count
        where cards[index].suit == card.suit && cards[index].rawValue <= card.rawValue {
            found = index
        }
        return found
    }
}

extension Situation {
    /// Whether the card that wins the trick so far lies between two cards of its suit, so that only
    /// the higher one would take the trick.
    fileprivate func winningCardLies(between low: Card, _ high: Card) -> Bool {
        led != nil && winningCard.suit == low.suit
            && (low.rawValue...high.rawValue).contains(winningCard.rawValue)
    }
}
