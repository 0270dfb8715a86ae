/// A suit. The suits have the same order as in the card numbers (``Card/rawValue``).
public enum Suit: UInt8, CaseIterable, Sendable {
    case spades, hearts, diamonds, clubs
}

extension Suit {
    /// The suit's letter in the protocol: `S`, `H`, `D` or `C`.
    public var letter: UInt8 {
        switch self {
        case .spades: UInt8(ascii: "S")
        case .hearts: UInt8(ascii: "H")
        case .diamonds: UInt8(ascii: "D")
        case .clubs: UInt8(ascii: "C")
        }
    }

    /// Reads a suit from its ``letter``, which must be in upper case.
    public init?(letter: UInt8) {
        switch letter {
        case UInt8(ascii: "S"): self = .spades
        case UInt8(ascii: "H"): self = .hearts
        case UInt8(ascii: "D"): self = .diamonds
        case UInt8(ascii: "C"): self = .clubs
        default: return nil
        }
    }
}
