/// The code with which the gateway closes a player's WebSocket (RFC 6455 section 7.4).
/// docs/protocol.md describes those above 4000.
public enum CloseCode: UInt16, Sendable {
    /// The player left, or the room ended.
    case left = 1000
    /// The server is going away.
    case goingAway = 1001
    /// The gateway is restarting. The client should reconnect and resume.
    case restart = 1012
    /// The player's room could not be reached for too long. The token stays valid.
    case tryLater = 1013
    /// Another connection resumed the seat with the same token.
    case takenOver = 4001
    /// The client did not join a room within 10 s.
    case idle = 4003
    /// The client went on sending above the rate limit.
    case tooManyMessages = 4008

    /// The text in the close frame.
    public var reason: StaticString {
        switch self {
        case .left: "left"
        case .goingAway: "going away"
        case .restart: "the server is restarting; reconnect and resume"
        case .tryLater: "the room cannot be reached; resume later"
        case .takenOver: "the seat was taken over by another connection"
        case .idle: "idle before joining"
        case .tooManyMessages: "too many messages"
        }
    }
}
