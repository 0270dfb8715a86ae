/// A trick after its first card, as the seat on turn sees it.
struct OpenTrick {
    let winningCard: Card
    let partnerWins: Bool
    let isLastSeat: Bool
    let trump: Suit?
    let legalPlays: CardSet
    let unseen: CardSet

    private static let jackRank = 9

    /// Whether no cheaper card does as much for this trick, and the last seat takes the trick if it
    /// can. A queen under an ace, an undertrump and a trump on the partner's winner are not natural.
    func isNatural(_ card: Card) -> Bool {
        let own = effect(of: card)
        return !legalPlays.contains { other in
            let others = effect(of: other)
            return others == own ? isCheaper(other, than: card) : isLastSeat && others > own
        }
    }

    /// The number of cards that `card` keeps from winning the trick: an opponent's winning card, and
    /// the higher ones of that suit that a later seat may hold.
    private func effect(of card: Card) -> Int {
        guard card.beats(winningCard, trump: trump) else { return 0 }
        let threats = isLastSeat ? CardSet() : unseen.above(winningCard)
        return (partnerWins ? 0 : 1) + threats.count { card.beats($0, trump: trump) }
    }

    private func isCheaper(_ card: Card, than other: Card) -> Bool {
        card.suit == other.suit ? card.rank < other.rank : price(of: card) < price(of: other)
    }

    /// Orders cards of different suits: low cards, pictures, a suit's best card, trumps.
    private func price(of card: Card) -> Int {
        if card.suit == trump { return 3 }
        if unseen.above(card).isEmpty { return 2 }
        return card.rank >= Self.jackRank ? 1 : 0
    }
}
