/// The events of one earlier action, with the version that it led to.
public struct PastCommit: Sendable {
    public var version: UInt64
    public var events: [Event]
}
