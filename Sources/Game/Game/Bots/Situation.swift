/// The state of a hand after the trump was named, as the bots use it. Copying it does not allocate,
/// so a playout copies it and plays the copy to the end.
///
/// When it is made from a view, it holds only the viewer's own cards. `WorldSampler` adds possible
/// cards of the other seats.
struct Situation: Sendable {
    var held = InlineArray<4, CardSet>(repeating: CardSet())
    /// All cards that were played in this hand, including the current trick.
    private(set) var playedCards = CardSet()
    /// The suits that a seat cannot have, because it did not follow them.
    private(set) var voids = SeatSuits()
    /// The suits that a seat has led.
    private(set) var leads = SeatSuits()
    /// The suits that a seat has played when it could not follow.
    private(set) var discards = SeatSuits()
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

    var openTrick: OpenTrick? {
        guard led != nil else { return nil }
        return OpenTrick(
            winningCard: winningCard, partnerWins: winningSeat == turn.partner,
            isLastSeat: cardsInTrick == 3, trump: trump, legalPlays: legalPlays, unseen: unseen)
    }

    /// Plays a card of the seat on turn. It must be legal.
    mutating func play(_ card: Card) {
        held[turn.index].remove(card)
        playedCards.insert(card)
        if let led {
            if card.suit != led {
                voids.insert(led, of: turn)
                discards.insert(card.suit, of: turn)
            }
            if card.beats(winningCard, trump: trump) {
                winningCard = card
                winningSeat = turn
            }
        } else {
            led = card.suit
            leads.insert(card.suit, of: turn)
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

    var isOver: Bool { tricks.even >= Self.tricksToWin || tricks.odd >= Self.tricksToWin }
    /// The team that has won the hand. Meaningless until `isOver`.
    var winner: Team { winningSeat.team }

    private static let tricksToWin = Variant.standard.tricksToWin
}

/// A set of suits for each seat, in four bits for each suit.
struct SeatSuits: Hashable, Sendable {
    private var bits = 0

    func contains(_ suit: Suit, of seat: Seat) -> Bool {
        bits &>> (Int(suit.rawValue) * 4 + seat.index) & 1 == 1
    }

    mutating func insert(_ suit: Suit, of seat: Seat) {
        bits |= 1 &<< (Int(suit.rawValue) * 4 + seat.index)
    }

    /// One bit for each of the three seats after `seat`, set if that seat's set has the suit.
    func seats(with suit: Suit, after seat: Seat) -> Int {
        let seats = bits &>> (Int(suit.rawValue) * 4) & 15
        return (seats | seats &<< 4) &>> (seat.index + 1) & 7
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
