extension Hand {
    /// Checks a card against the rules: whose turn it is, that the seat holds it, and that it
    /// follows suit.
    public func check(_ card: Card, by seat: Seat) throws(RuleViolation) {
        guard seat == turn, turnKind == .play else { throw .notYourTurn }
        guard held[seat.index].contains(card) else { throw .cardNotInHand }
        guard legalPlays(of: seat).contains(card) else { throw .mustFollowSuit }
    }

    /// The cards that the seat may play on its turn: the suit led if it holds any, otherwise all.
    public func legalPlays(of seat: Seat) -> CardSet {
        held[seat.index].legalPlays(led: trick.led)
    }
}

extension CardSet {
    /// The cards of this set that follow suit: the cards of the suit led if there are any, otherwise all.
    ///
    /// - Parameter led: the suit of the trick's first card; `nil` if this card is the first.
    func legalPlays(led: Suit?) -> CardSet {
        guard let led else { return self }
        let following = of(led)
        return following.isEmpty ? self : following
    }
}
