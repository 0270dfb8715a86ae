public import Core

/// The servers that hold a room: the owner runs it, the successors store a copy.
public struct Placement: Equatable, Sendable {
    public let owner: NodeID
    /// Nil if there is only one server.
    public let successor: NodeID?
    /// The second successor. Nil unless three replicas are configured and there are three servers.
    public let third: NodeID?
}
