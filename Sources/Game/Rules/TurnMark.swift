/// Identifies one turn of a match. A client adds it to a move, so that the move is applied at most
/// once when the client sends it again.
public struct TurnMark: Hashable, Sendable {
    public var hand: Int
    /// The number of cards that were played in that hand before this turn, 0…51.
    public var ply: Int

    public init(hand: Int, ply: Int) {
        self.hand = hand
        self.ply = ply
    }
}
