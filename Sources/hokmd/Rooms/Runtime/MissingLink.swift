public import Core

/// A server or balancer that a joining server waits for, because a link between them is missing.
public struct MissingLink: Sendable, Equatable {
    public let server: NodeID
    /// Whether only the link that the other node dials is missing.
    public let isDialled: Bool
    /// Why the last attempt failed.
    public let reason: String?
}
