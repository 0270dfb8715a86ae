public import Core

/// A server that isn't linked with this one both ways.
public struct MissingLink: Sendable, Equatable {
    public let server: NodeID
    /// Whether this server's own link to it is up, so that only the link in the other direction is missing.
    public let isDialled: Bool
    /// Why the last attempt failed.
    public let reason: String?
}
