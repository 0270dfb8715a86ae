/// A suit, with its letter in the protocol.
public enum RefereeSuit: Character, CaseIterable, Sendable {
    case spades = "S"
    case hearts = "H"
    case diamonds = "D"
    case clubs = "C"
}
