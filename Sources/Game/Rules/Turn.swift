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
