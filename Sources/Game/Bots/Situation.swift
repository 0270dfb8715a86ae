/// The state of a hand after the trump was named, as the bots use it. Copying it does not allocate,
/// so a playout copies it and plays the copy to the end.
///
/// When it is made from a view, it holds only the viewer's own cards. `WorldSampler` adds possible
/// cards of the other seats.
struct Situation: Sendable {
    var held = InlineArray<4, CardSet>(repeating: CardSet())
    /// All cards that were played in this hand, including the current trick.
    private(set) var playedCards = CardSet()
    private(set) var voids = Voids()
    /// The cards among them that the hakem played.
    private(set) var playedByHakem = CardSet()
    let trump: Suit
    let hakem: Seat
    private(set) var turn: Seat
    private(set) var led: Suit?
    /// The card that wins the current trick so far, and its seat. Meaningless before the first
    /// card.
    private(set) var winningCard: Card
    private(set) var winningSeat: Seat
    private(set) var cardsInTrick = 0
    private(set) var tricks = TeamCounts()

    init(trump: Suit, hakem: Seat) {
        self.trump = trump
        self.hakem = hakem
        turn = hakem
        winningCard = Card(index: 0)
        winningSeat = hakem
    }

    /// - Returns: `nil` before the trump is named and between hands.
    init?(_ view: TableView, of seat: Seat) {
        guard let trump = view.trump, let hakem = view.hakem else { return nil }
        self.init(trump: trump, hakem: hakem)
        for ply in 0..<view.plays.count { play(view.plays[ply].card) }
        held[seat.index] = view.cards
    }

    /// The cards of the seat on turn.
    var own: CardSet { held[turn.index] }
    /// The cards that the seat on turn has not seen, which the other three hold.
    var unseen: CardSet { CardSet.full.subtracting(playedCards).subtracting(own) }

    var legalPlays: CardSet { own.legalPlays(led: led) }

    /// Plays a card of the seat on turn. It must be legal.
    mutating func play(_ card: Card) {
        held[turn.index].remove(card)
        playedCards.insert(card)
        if turn == hakem { playedByHakem.insert(card) }
        if let led {
            if card.suit != led { voids.insert(led, of: turn) }
            if card.beats(winningCard, trump: trump) {
                winningCard = card
                winningSeat = turn
            }
        } else {
            led = card.suit
            winningCard = card
            winningSeat = turn
        }
        cardsInTrick += 1
        guard cardsInTrick == 4 else {
            turn = turn.next
            return
        }
        tricks[winningSeat.team] += 1
        turn = winningSeat
        led = nil
        cardsInTrick = 0
    }

    /// Plays the hand to its end with `RuleOfThumb`.
    ///
    /// - Returns: the value for the team: 100 for a win, a little more for a *kot*, negative for a
    ///   loss.
    mutating func finish(for team: Team) -> Int {
        while true {
            if cardsInTrick == 0 {
                if tricks[team] >= Self.tricksToWin { return tricks[team.other] == 0 ? 110 : 100 }
                if tricks[team.other] >= Self.tricksToWin { return tricks[team] == 0 ? -110 : -100 }
            }
            play(RuleOfThumb.card(in: self))
        }
    }

    private static let tricksToWin = Variant.standard.tricksToWin
}

/// The suits that a seat is known not to have, because it did not follow them. One bit for each
/// seat and suit.
struct Voids: Hashable, Sendable {
    private(set) var bits: UInt16 = 0

    func contains(_ suit: Suit, of seat: Seat) -> Bool {
        bits >> (UInt16(seat.rawValue) * 4 + UInt16(suit.rawValue)) & 1 == 1
    }

    mutating func insert(_ suit: Suit, of seat: Seat) {
        bits |= 1 << (UInt16(seat.rawValue) * 4 + UInt16(suit.rawValue))
    }
}

extension CardSet {
    /// The set without its lowest card.
    var withoutLowest: CardSet { CardSet(bits: bits & (bits &- 1)) }

    /// The cards of the same suit that are higher than `card`.
    func above(_ card: Card) -> CardSet {
        let higher = CardSet(bits: CardSet.full.bits & ~((2 << UInt64(card.rawValue)) - 1))
        return intersection(higher).of(card.suit)
    }

    /// The cards with a lower index than `card`.
    func below(_ card: Card) -> CardSet {
        CardSet(bits: bits & ((1 << UInt64(card.rawValue)) - 1))
    }
}
