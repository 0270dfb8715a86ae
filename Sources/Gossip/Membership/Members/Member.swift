public import Core

/// The record of one node in the membership table.
public struct Member: Equatable, Sendable {
    public let id: NodeID
    /// At most `GossipLimits.nameBytesMax` bytes, unique in the cluster.
    public var name: String
    /// The address on which the member's gossip listens (UDP and TCP).
    public var address: Address
    public var incarnation: Incarnation
    public var status: MemberStatus
    /// The properties that the member announces itself.
    public var metadata: Metadata

    public init(
        name: String, address: Address, incarnation: Incarnation,
        status: MemberStatus = .alive, metadata: Metadata = Metadata()
    ) {
        self.id = NodeID(name: name)
        self.name = name
        self.address = address
        self.incarnation = incarnation
        self.status = status
        self.metadata = metadata
    }
}
