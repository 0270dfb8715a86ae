/// One hand of a match, from the hakem's first five cards to the deciding trick.
public struct Hand: Sendable {
    /// Counted from 1 within the match.
    public let number: Int
    public let hakem: Seat
    public let commitment: Commitment
    /// The cards that each seat has not played yet. All thirteen are here from the start, but a
    /// player may only see `visibleCards(of:)`.
    public private(set) var held: InlineArray<4, CardSet>
    /// The cards that the hakem sees when naming the trump.
    public let firstPacket: CardSet
    public private(set) var trump: Suit?
    public private(set) var trick = Trick()
    public private(set) var tricks = TeamCounts()
    public private(set) var turn: Seat
    public private(set) var plays = Plays()

    /// Shuffles with `seed` and deals in the packets of `variant`, from the hakem to the right.
    public init(number: Int, hakem: Seat, seed: Seed, room: RoomCode, variant: Variant) {
        self.number = number
        self.hakem = hakem
        turn = hakem
        commitment = Commitment(seed: seed, room: room, hand: number)
        let deck = Shuffle.deck(from: seed)
        var held = InlineArray<4, CardSet>(repeating: CardSet())
        var next = 0
        for packet in variant.packets {
            for offset in 0..<4 {
                let seat = hakem.advanced(by: offset)
                for card in deck[next..<next + packet] { held[seat.index].insert(card) }
                next += packet
            }
        }
        self.held = held
        firstPacket = CardSet(deck[0..<variant.packets[0]])
    }

    /// The number of cards played so far, 0…51.
    public var ply: Int { plays.count }

    /// The cards that the player of a seat may see. Before the trump is named, that is the first
    /// packet for the hakem and nothing for the others.
    public func visibleCards(of seat: Seat) -> CardSet {
        if trump != nil { return held[seat.index] }
        return seat == hakem ? firstPacket : CardSet()
    }

    public mutating func name(trump suit: Suit) {
        precondition(trump == nil, "the trump of a hand is named only once")
        trump = suit
    }

    /// Plays a card of the seat on turn. `check` must have accepted it.
    ///
    /// - Returns: the seat that won the trick, if this card completed it.
    public mutating func play(_ card: Card) -> Seat? {
        let played = PlayedCard(seat: turn, card: card)
        held[turn.index].remove(card)
        plays.append(played)
        trick.add(played)
        guard trick.isComplete, let winner = trick.winner(trump: trump)?.seat else {
            turn = turn.next
            return nil
        }
        tricks[winner.team] += 1
        trick = Trick()
        turn = winner
        return winner
    }

    /// The team that has won the hand, if any.
    public func winner(in variant: Variant) -> Team? {
        Team.allCases.first { tricks[$0] >= variant.tricksToWin }
    }
}
