/// How one-sided a hand was.
public enum Kot: UInt8, Sendable {
    case none, kot, hakemKot
}
