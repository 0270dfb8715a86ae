/// Chooses the first card of a trick by rules of thumb: each suit gets a score, and the best one is
/// led.
enum LeadChoice {
    /// The card that the seat on turn leads. It must hold at least one.
    static func card(in situation: Situation) -> Card {
        var best = situation.own.lowest.unsafelyUnwrapped
        var bestScore = Int.min
        for suit in Suit.allCases where !situation.own.of(suit).isEmpty {
            let (card, score) =
                suit == situation.trump ? trump(situation) : plain(suit, situation)
            if score > bestScore {
                bestScore = score
                best = card
            }
        }
        return best
    }

    private static func plain(_ suit: Suit, _ situation: Situation) -> (Card, Int) {
        let seat = situation.turn
        let cards = situation.own.of(suit)
        let unseen = situation.unseen
        let low = cards.lowest.unsafelyUnwrapped
        let high = cards.highest.unsafelyUnwrapped
        let outstanding = unseen.of(suit).count
        let ruffs =
            canRuff(seat.next, suit, situation) || canRuff(seat.advanced(by: 3), suit, situation)
        if unseen.above(high).isEmpty {
            if ruffs { return (low, 5) }
            let noTrumps = unseen.of(situation.trump).isEmpty
            // The more cards of the suit the others hold, the likelier all of them must follow.
            return (high, noTrumps ? 90 : 70 + outstanding)
        }
        if canRuff(seat.partner, suit, situation), !ruffs { return (low, 65) }
        var score = 30 + cards.count
        if ruffs { score -= 14 }
        // Leading a suit headed by the king or queen gives tricks away.
        if unseen.above(high).count <= 2 { score -= 6 }
        if cards.count == 1, !situation.own.of(situation.trump).isEmpty { score += 8 }
        return (low, score)
    }

    private static func trump(_ situation: Situation) -> (Card, Int) {
        let cards = situation.own.of(situation.trump)
        let unseen = situation.unseen.of(situation.trump)
        let low = cards.lowest.unsafelyUnwrapped
        let high = cards.highest.unsafelyUnwrapped
        guard !unseen.isEmpty else { return (low, 20) }
        let isOwnTrump = situation.hakem.team == situation.turn.team
        let opponentsHave =
            !situation.voids.contains(situation.trump, of: situation.turn.next)
            || !situation.voids.contains(situation.trump, of: situation.turn.advanced(by: 3))
        if !opponentsHave { return (low, 0) }
        if unseen.above(high).isEmpty {
            return (high, isOwnTrump && cards.count * 2 >= unseen.count ? 95 : 25)
        }
        return (low, isOwnTrump && cards.count >= 4 ? 34 : 4)
    }

    /// Whether a seat is known to have no card of `suit` and may have a trump.
    private static func canRuff(_ seat: Seat, _ suit: Suit, _ situation: Situation) -> Bool {
        situation.voids.contains(suit, of: seat)
            && !situation.voids.contains(situation.trump, of: seat)
            && !situation.unseen.of(situation.trump).isEmpty
    }
}
