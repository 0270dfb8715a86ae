/// One hand of a match, from the hakem's first five cards to the deciding trick.
public struct Hand: Sendable {
    /// Counted from 1 within the match.
    public let number: Int
    public let hakem: Seat
    public let commitment: Commitment
    public let variant: Variant
    var deal: Deal
    var contract: Contract?
    public private(set) var trick = Trick()
    public private(set) var tricks: TeamCounts
    public internal(set) var turn: Seat
    public internal(set) var houseMoves: [HouseMove] = []
    public private(set) var plays = Plays()

    public init(number: Int, hakem: Seat, seed: Seed, room: RoomCode, variant: Variant) {
        self.number = number
        self.hakem = hakem
        self.variant = variant
        turn = hakem
        tricks = variant.emptyCounts
        commitment = Commitment(seed: seed, room: room, hand: number)
        deal = Deal(seed: seed, hakem: hakem, variant: variant)
    }

    /// The cards that each seat has not played yet. All are here from the start, but a player may
    /// only see `visibleCards(of:)`.
    public var held: InlineArray<4, CardSet> { deal.held }
    /// The cards that the hakem sees when naming the trump.
    public var firstPacket: CardSet { deal.firstPacket }
    public var trump: Suit? { if case .trump(let suit) = contract { suit } else { nil } }
    public var noTrump: NoTrumpCall? { if case .noTrump(let call) = contract { call } else { nil } }

    /// What the seat on turn must do.
    public var turnKind: Turn.Kind { contract == nil ? .trump : deal.exchange?.turnKind ?? .play }

    /// The number of cards played so far, 0…51.
    public var ply: Int { plays.count }

    /// The cards that the player of a seat may see. Before the trump is named, that is the first
    /// packet for the hakem and nothing for the others.
    public func visibleCards(of seat: Seat) -> CardSet {
        if contract != nil { return held[seat.index] }
        return seat == hakem ? firstPacket : CardSet()
    }

    /// Tells each seat its cards, from the hakem to the right.
    var cardsEvents: [Event] {
        (0..<variant.players).map { offset in
            let seat = variant.seat(after: hakem, by: offset)
            return .cards(seat, visibleCards(of: seat))
        }
    }

    public mutating func name(trump suit: Suit) {
        precondition(contract == nil, "the trump of a hand is named only once")
        contract = .trump(suit)
    }

    /// Plays a card of the seat on turn. `check` must have accepted it.
    ///
    /// - Returns: the seat that won the trick, if this card completed it.
    public mutating func play(_ card: Card) -> Seat? {
        let played = PlayedCard(seat: turn, card: card)
        deal.held[turn.index].remove(card)
        plays.append(played)
        trick.add(played)
        guard trick.count == variant.players,
            let winner = trick.winner(trump: trump, noTrump: noTrump)?.seat
        else {
            turn = variant.seat(after: turn)
            return nil
        }
        tricks[variant.team(of: winner)] += 1
        trick = Trick()
        turn = winner
        return winner
    }

    /// The team that has won the hand, if any.
    public var winner: Team? { variant.winner(tricks: tricks) }
}

/// What the hakem chose for a hand.
enum Contract: Hashable, Sendable {
    case trump(Suit)
    case noTrump(NoTrumpCall)
}

/// The cards of one hand in the order in which they were played. Stored inline, so copying a hand
/// does not allocate.
public struct Plays: Sendable {
    public private(set) var count = 0
    private var storage = InlineArray<52, PlayedCard>(
        repeating: PlayedCard(seat: Seat.all[0], card: Card(index: 0)))

    public init() {}

    public subscript(ply: Int) -> PlayedCard {
        precondition((0..<count).contains(ply), "ply \(ply) of a hand with \(count) played cards")
        return storage[ply]
    }

    public mutating func append(_ played: PlayedCard) {
        storage[count] = played
        count += 1
    }
}
