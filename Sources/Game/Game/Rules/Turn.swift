/// The turn of one seat, and what it must do.
public struct Turn: Hashable, Sendable {
    public enum Kind: String, Sendable { case trump, play, discard, draw }

    public var seat: Seat
    public var kind: Kind
    public var mark: TurnMark
    /// The time for the whole turn, not what is left of it; `nil` without a limit.
    public var limitMilliseconds: Int?

    func limited(to milliseconds: Int?) -> Turn {
        Turn(seat: seat, kind: kind, mark: mark, limitMilliseconds: milliseconds)
    }
}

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
