public import Game

/// What a session sends to its room. `docs/protocol.md` describes each message.
///
/// This module is no library, so its types may get new cases. `PlayerInput` and `TableRequest` are
/// the released forms, which may not.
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
