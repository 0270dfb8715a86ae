/// Plays by the rules of thumb of an experienced player: cash winning cards, cover high ones, save
/// trumps, and leave a trick to the partner who is winning it. It uses only its own cards and the
/// played ones.
///
/// It is deterministic and does not allocate, since the strong bot calls it thousands of times in
/// a move.
enum RuleOfThumb {
    /// The card that the seat on turn plays. It must hold at least one.
    static func card(in situation: Situation) -> Card {
        let legal = situation.legalPlays
        guard let lowest = legal.lowest else {
            preconditionFailure("the seat on turn has no cards")
        }
        guard legal.count > 1 else { return lowest }
        guard let led = situation.led else { return LeadChoice.card(in: situation) }
        return lowest.suit == led
            ? follow(situation, with: legal, lowest) : ruffOrDiscard(situation)
    }

    // MARK: Following suit

    private static func follow(
        _ situation: Situation, with cards: CardSet, _ lowest: Card
    ) -> Card {
        let best = situation.winningCard
        guard best.suit == lowest.suit else { return lowest }  // A trump wins the trick already.
        let winning = cards.above(best)
        guard let cheapest = winning.lowest, let highest = winning.highest else { return lowest }
        let unseen = situation.unseen
        let partnerWins = situation.winningSeat == situation.turn.partner
        switch situation.cardsInTrick {
        case 3:
            return partnerWins ? lowest : cheapest
        case 2:
            if partnerWins, isSafe(best, situation, unseen) { return lowest }
            // The third player plays high, unless no unseen card lies between the partner's card
            // and ours.
            if partnerWins, unseen.above(best).below(highest).isEmpty { return lowest }
            return lowestEqual(to: highest, in: winning, unseen)
        default:
            let top = lowestEqual(to: highest, in: winning, unseen)
            if unseen.above(top).isEmpty { return top }
            return best.rank >= coverFrom ? cheapest : lowest
        }
    }

    /// The second player covers a led card of this rank or above: the ten.
    private static let coverFrom = 8

    /// The lowest card with the same effect as `card`: no unseen card lies between them.
    static func lowestEqual(to card: Card, in cards: CardSet, _ unseen: CardSet) -> Card {
        var lowest = card
        var rest = cards.below(card)
        while let next = rest.highest, next.suit == card.suit,
            unseen.above(next).below(lowest).isEmpty
        {
            lowest = next
            rest.remove(next)
        }
        return lowest
    }

    /// Whether the last player of the trick, who is next, cannot beat `best`.
    private static func isSafe(_ best: Card, _ situation: Situation, _ unseen: CardSet) -> Bool {
        let last = situation.turn.next
        let voids = situation.voids
        if voids.contains(best.suit, of: last) {
            return best.suit == situation.trump || voids.contains(situation.trump, of: last)
                || unseen.of(situation.trump).isEmpty
        }
        return unseen.above(best).isEmpty
    }

    // MARK: Not following suit

    private static func ruffOrDiscard(_ situation: Situation) -> Card {
        let trump = situation.trump
        let own = situation.own
        let trumps = own.of(trump)
        let best = situation.winningCard
        let winning = best.suit == trump ? trumps.above(best) : trumps
        guard let cheapest = winning.lowest else { return discard(situation) }
        if situation.winningSeat == situation.turn.partner {
            if situation.cardsInTrick == 3 || best.suit == trump
                || isSafe(best, situation, situation.unseen) || best.rank >= trustFrom
            {
                return discard(situation)
            }
        }
        return cheapest
    }

    /// A partner's card of this rank or above is trusted to win the trick: the queen.
    private static let trustFrom = 10

    /// The card whose loss costs least.
    static func discard(_ situation: Situation) -> Card {
        let own = situation.own
        let trump = situation.trump
        let unseen = situation.unseen
        let hasTrump = !own.of(trump).isEmpty
        var cheapest = own.lowest.unsafelyUnwrapped
        var lowestCost = Int.max
        for suit in Suit.allCases {
            let cards = own.of(suit)
            guard let lowest = cards.lowest, let highest = cards.highest else { continue }
            var cost = lowest.rank * 4
            if suit == trump {
                cost += 200
            } else {
                let higher = unseen.above(highest).count
                let length = cards.count
                if higher == 0 {
                    cost += length == 1 ? 60 : 4
                }
                // A king needs one small card beside it, a queen two.
                else if higher < 3, length == higher + 1 {
                    cost += 24 - higher * 4
                }
                if length == 1, higher > 0, hasTrump { cost -= 8 }
            }
            if cost < lowestCost {
                lowestCost = cost
                cheapest = lowest
            }
        }
        return cheapest
    }
}

/// Chooses the trump from the hakem's first five cards.
enum TrumpChoice {
    /// The suit with the highest weight. Length counts most, then high cards.
    static func suit(from cards: CardSet) -> Suit {
        var best = Suit.spades
        var bestWeight = -1
        for suit in Suit.allCases {
            let weight = weight(of: cards.of(suit))
            if weight > bestWeight {
                best = suit
                bestWeight = weight
            }
        }
        return best
    }

    /// Each card adds `lengthWeight`; the ten, jack, queen, king and ace add one to five more.
    static func weight(of cards: CardSet) -> Int {
        cards.reduce(0) { $0 + lengthWeight + max(0, $1.rank - 7) }
    }

    private static let lengthWeight = 6
}
