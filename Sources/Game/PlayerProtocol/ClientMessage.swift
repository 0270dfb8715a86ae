public import Game

/// A message from a client. Its fields are valid, but the table may still refuse it.
public struct ClientMessage: Equatable, Sendable {
    public enum Body: Equatable, Sendable {
        case create(name: String, TableOptions)
        case join(RoomCode, name: String, Seat?)
        case quick(name: String)
        /// - Parameter version: the last version that the client received.
        case resume(token: String, version: UInt64)
        case watch(RoomCode)
        case input(PlayerInput)
        case ping
    }

    /// The number that the reply repeats; `nil` if the client expects no reply.
    public var id: Int64?
    public var body: Body

    public init(id: Int64?, body: Body) {
        self.id = id
        self.body = body
    }
}

/// What a player in a room can send: moves, chat, and requests to add bots or to leave.
public enum PlayerInput: Equatable, Sendable {
    case bots
    case trump(Suit)
    case play(Card, TurnMark?)
    case say(String)
    case emote(String)
    case leave
}

/// The reason why a message could not be parsed. It is sent to the client as an `error`.
public struct ClientMessageError: Error, Equatable, Sendable {
    /// The id of the message, if it could be read.
    public var id: Int64?
    public var code: ErrorCode
}
