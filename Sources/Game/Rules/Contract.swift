/// What the hakem chose for a hand.
enum Contract: Hashable, Sendable {
    case trump(Suit)
    case noTrump(NoTrumpCall)
}
