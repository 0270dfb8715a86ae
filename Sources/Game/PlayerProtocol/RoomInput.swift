public import Game

/// What a session sends to its room. `docs/protocol.md` describes each message.
///
/// A later release may add cases.
public enum RoomInput: Equatable, Sendable {
    case table(RoomRequest)
    case bots
    case trump(Suit)
    /// With a mark, a move is refused as stale in any other turn.
    case play(Card, TurnMark?)
    case house(HouseMove, TurnMark?)
    case say(String)
    case emote(String)
    case leave
}
