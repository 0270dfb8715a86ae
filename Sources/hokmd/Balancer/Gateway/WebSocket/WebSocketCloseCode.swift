/// The reason for the end of a WebSocket, as sent in a Close frame (RFC 6455 section 7.4 and the
/// IANA registry).
public struct WebSocketCloseCode: RawRepresentable, Hashable, Sendable {
    public let rawValue: UInt16

    public init(rawValue: UInt16) {
        self.rawValue = rawValue
    }

    public static let normal = WebSocketCloseCode(rawValue: 1000)
    public static let goingAway = WebSocketCloseCode(rawValue: 1001)
    public static let protocolError = WebSocketCloseCode(rawValue: 1002)
    public static let unacceptableData = WebSocketCloseCode(rawValue: 1003)
    public static let invalidText = WebSocketCloseCode(rawValue: 1007)
    public static let messageTooBig = WebSocketCloseCode(rawValue: 1009)
    /// The gateway restarts. The client should reconnect and resume.
    public static let serviceRestart = WebSocketCloseCode(rawValue: 1012)
    public static let tryAgainLater = WebSocketCloseCode(rawValue: 1013)
    /// Another connection with the same token took the seat.
    public static let seatTaken = WebSocketCloseCode(rawValue: 4001)
    /// The client did not ask for a seat in time.
    public static let idle = WebSocketCloseCode(rawValue: 4003)
    public static let tooManyMessages = WebSocketCloseCode(rawValue: 4008)

    /// Whether an endpoint may send this code. 1004–1006 and 1015 are reserved and never sent,
    /// 1016–2999 are unassigned, and codes below 1000 or from 5000 on are undefined.
    public var mayBeSent: Bool {
        switch rawValue {
        case 1000...1003, 1007...1014, 3000...4999: true
        default: false
        }
    }
}
