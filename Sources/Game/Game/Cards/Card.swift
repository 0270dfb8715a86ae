/// A playing card in one byte: `suit * 13 + rank`, rank 0 (the two) to 12 (the ace), so 0…51.
public struct Card: Hashable, Sendable {
    /// The card's number, 0…51, as snapshots store it.
    public let rawValue: UInt8

    /// Reads a card's number from untrusted bytes.
    ///
    /// - Returns: `nil` above 51.
    public init?(rawValue: UInt8) {
        guard rawValue < 52 else { return nil }
        self.rawValue = rawValue
    }

    /// The card at a position of the sorted deck.
    ///
    /// - Parameter index: 0…51; any other value is a programming error.
    public init(index: Int) {
        precondition((0..<52).contains(index), "a card index is 0...51, not \(index)")
        rawValue = UInt8(index)
    }

    /// The card of a suit and a rank, which must be 0 (the two) to 12 (the ace).
    public init(_ suit: Suit, rank: Int) {
        precondition((0..<13).contains(rank), "a card rank is 0...12, not \(rank)")
        rawValue = suit.rawValue * 13 + UInt8(rank)
    }

    /// ``rawValue`` as an index for arrays.
    public var index: Int { Int(rawValue) }
    /// 0 (the two) to 12 (the ace).
    public var rank: Int { Int(rawValue % 13) }
    public var suit: Suit { Suit(rawValue: rawValue / 13).unsafelyUnwrapped }

    /// The highest ``rank``.
    public static let aceRank = 12
    static let tenRank = 8
}

extension Card: CustomStringConvertible {
    private static let ranks = Array("23456789TJQKA".utf8)

    /// The card's two characters in the protocol, rank and suit: `AS`, `TD`.
    public var ascii: (UInt8, UInt8) { (Self.ranks[rank], suit.letter) }

    /// The card as the protocol writes it: `AS`, `TD`.
    public var description: String {
        String(decoding: [ascii.0, ascii.1], as: UTF8.self)
    }

    /// Reads a card as the protocol writes it: `AS`, `TD`.
    public init?(_ text: some StringProtocol) {
        let bytes = Array(text.utf8.prefix(3))
        guard bytes.count == 2 else { return nil }
        self.init(rank: bytes[0], suit: bytes[1])
    }

    /// Reads a card from its two ASCII characters in the protocol.
    public init?(rank: UInt8, suit: UInt8) {
        guard let rank = Self.ranks.firstIndex(of: rank), let suit = Suit(letter: suit) else {
            return nil
        }
        self.init(suit, rank: rank)
    }
}

/// A card and the seat that played it, packed into one byte: the card in the low six bits.
public struct PlayedCard: Hashable, Sendable {
    private let packed: UInt8

    public init(seat: Seat, card: Card) {
        packed = card.rawValue | seat.rawValue << 6
    }

    public var seat: Seat { Seat(wrapping: packed >> 6) }
    public var card: Card { Card(rawValue: packed & 63).unsafelyUnwrapped }
}
