public import Game

/// What a player in a room can send: moves, chat, and requests to add bots or to leave.
public enum PlayerInput: Equatable, Sendable {
    case table(TableRequest)
    case bots
    case trump(Suit)
    case play(Card, TurnMark?)
    case house(HouseMove, TurnMark?)
    case say(String)
    case emote(String)
    case leave
}
