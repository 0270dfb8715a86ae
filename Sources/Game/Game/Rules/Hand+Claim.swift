extension Hand {
    /// The cards with which the seat on lead takes every trick until it has won the hand, however
    /// the others lie, in the order of play. Empty if there are no such cards, or only one.
    ///
    /// The result depends only on that seat's cards and on the played ones.
    package var claim: [Card] {
        guard turnKind == .play, trick.count == 0 else { return [] }
        let own = held[turn.index]
        let unseen = unseenByLeader
        let team = variant.team(of: turn)
        var sure = CardSet()
        if let trump, own.of(trump).count < unseen.of(trump).count {
            sure = winners(of: trump, against: unseen)
        } else {
            for suit in Suit.allCases { sure = sure.union(winners(of: suit, against: unseen)) }
            // Other suits are safe only after all trumps are drawn.
            if let trump, sure.of(trump) != own.of(trump) { sure = sure.of(trump) }
        }
        guard sure.count > 1, tricks[team] + sure.count >= variant.tricksToWin else { return [] }
        var after = tricks
        for _ in sure where variant.winner(tricks: after) == nil { after[team] += 1 }
        guard variant.winner(tricks: after) == team else { return [] }
        let order = noTrump ?? .saras
        func priority(_ card: Card) -> Int {
            (card.suit == trump ? CardSet.full.count : 0) + Int(order.equivalent(of: card).rawValue)
        }
        return sure.sorted { priority($0) > priority($1) }
    }

    /// The cards that other seats may hold, as far as the seat on lead can tell.
    private var unseenByLeader: CardSet {
        var unseen = CardSet()
        if variant.players > 2 {
            // All cards were dealt, so this union is the pack without the played cards.
            for index in held.indices { unseen = unseen.union(held[index]) }
        } else {
            unseen = variant.pack
            for ply in 0..<plays.count {
                let played = plays[ply]
                let led = plays[ply & ~1].card.suit
                unseen.remove(played.card)
                if played.seat != turn, played.card.suit != led {
                    unseen = unseen.subtracting(unseen.of(led))
                }
            }
        }
        return unseen.subtracting(held[turn.index])
    }

    /// The leader's cards that win within a suit, even if one seat has all unseen cards of it.
    private func winners(of suit: Suit, against unseen: CardSet) -> CardSet {
        let own = held[turn.index].of(suit)
        let others = unseen.of(suit)
        guard let best = inUsualOrder(others).highest else { return own }
        let above = CardSet(bits: inUsualOrder(own).bits & (UInt64.max << best.rawValue))
        return above.count >= others.count ? own : inUsualOrder(above)
    }

    private func inUsualOrder(_ cards: CardSet) -> CardSet {
        noTrump.map { CardSet(cards.lazy.map($0.equivalent)) } ?? cards
    }
}
