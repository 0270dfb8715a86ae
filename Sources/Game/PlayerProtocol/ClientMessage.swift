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
