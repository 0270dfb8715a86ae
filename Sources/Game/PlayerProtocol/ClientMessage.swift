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
        /// A browser opened the page. The gateway counts its visitors.
        case visit(id: String, daysSinceLast: Int?)
    }

    /// The number that the reply repeats; `nil` if the client expects no reply.
    public var id: Int64?
    public var body: Body
    /// Only the messages that enter a room set it.
    public var profile: ClientProfile

    public init(id: Int64?, body: Body, profile: ClientProfile = ClientProfile()) {
        self.id = id
        self.body = body
        self.profile = profile
    }
}
