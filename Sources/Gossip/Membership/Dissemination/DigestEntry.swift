public import Core

/// The id and incarnation of one member, which two nodes compare to find differences.
public struct DigestEntry: Equatable, Sendable {
    public var id: NodeID
    public var incarnation: Incarnation
}
