/// A set of cards in one word: card n is bit n (``Card/rawValue``).
public struct CardSet: Hashable, Sendable {
    /// One bit for each card; the high 12 bits are 0.
    public private(set) var bits: UInt64

    private static let allBits: UInt64 = (1 << 52) - 1

    /// The empty set.
    public init() { bits = 0 }

    /// The set of the cards whose bits are set.
    ///
    /// - Parameter bits: only the low 52 may be set.
    public init(bits: UInt64) {
        precondition(bits & ~Self.allBits == 0, "a card set has 52 bits")
        self.bits = bits
    }

    public init(_ cards: some Sequence<Card>) {
        bits = cards.reduce(0) { $0 | 1 << UInt64($1.rawValue) }
    }

    /// All 52 cards.
    public static let full = CardSet(bits: allBits)

    public var isEmpty: Bool { bits == 0 }
    public var count: Int { bits.nonzeroBitCount }

    public func contains(_ card: Card) -> Bool { bits >> UInt64(card.rawValue) & 1 == 1 }
    public mutating func insert(_ card: Card) { bits |= 1 << UInt64(card.rawValue) }
    public mutating func remove(_ card: Card) { bits &= ~(1 << UInt64(card.rawValue)) }

    /// The cards of one suit.
    public func of(_ suit: Suit) -> CardSet {
        CardSet(bits: bits & (0x1FFF << (UInt64(suit.rawValue) * 13)))
    }

    public func union(_ other: CardSet) -> CardSet { CardSet(bits: bits | other.bits) }
    public func subtracting(_ other: CardSet) -> CardSet { CardSet(bits: bits & ~other.bits) }
    public func intersection(_ other: CardSet) -> CardSet { CardSet(bits: bits & other.bits) }

    /// The card with the lowest index; within one suit, the lowest rank.
    public var lowest: Card? {
        bits == 0 ? nil : Card(rawValue: UInt8(bits.trailingZeroBitCount))
    }

    /// The card with the highest index; within one suit, the highest rank.
    public var highest: Card? {
        bits == 0 ? nil : Card(rawValue: UInt8(63 - bits.leadingZeroBitCount))
    }
}

extension CardSet: Sequence {
    /// Returns the cards by rising index.
    public struct Iterator: IteratorProtocol {
        fileprivate var rest: UInt64

        public mutating func next() -> Card? {
            guard rest != 0 else { return nil }
            defer { rest &= rest - 1 }
            return Card(rawValue: UInt8(rest.trailingZeroBitCount))
        }
    }

    public func makeIterator() -> Iterator { Iterator(rest: bits) }
    public var underestimatedCount: Int { count }
}
