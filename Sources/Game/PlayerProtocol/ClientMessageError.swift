/// The reason why a message could not be parsed. It is sent to the client as an `error`.
public struct ClientMessageError: Error, Equatable, Sendable {
    /// The id of the message, if it could be read.
    public var id: Int64?
    public var code: ErrorCode
}
