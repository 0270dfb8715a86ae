/// The turn of one seat: to name the trump or to play a card.
public struct Turn: Hashable, Sendable {
    public enum Kind: Hashable, Sendable { case trump, play }

    public var seat: Seat
    public var kind: Kind
    public var mark: TurnMark
    /// The time for the whole turn, not what is left of it; `nil` without a limit.
    public var limitMilliseconds: Int?
}
