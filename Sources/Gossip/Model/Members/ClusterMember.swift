public import Core

/// One member in a `ClusterSnapshot`.
public struct ClusterMember: Sendable, Equatable {
    public let id: NodeID
    public let name: String
    public let status: MemberStatus
    public let incarnation: Incarnation
    /// The address on which the member's gossip listens.
    public let address: Address
    public let metadata: Metadata

    public init(_ member: Member) {
        id = member.id
        name = member.name
        status = member.status
        incarnation = member.incarnation
        address = member.address
        metadata = member.metadata
    }

    /// Distinguishes the node's starts.
    public var instance: UInt64 { incarnation.instance }
    public var modes: Metadata.Modes { metadata.modes }
    public var state: Metadata.State { metadata.state }
    /// The zone, after the region if there is one: `eu/a`.
    public var zone: String { metadata.location.name }
    public var region: String { metadata.region }
    public var isOnStandby: Bool { metadata.isOnStandby }
    public var version: String { metadata.version }
    public var linkAddress: Address? { address(port: metadata.linkPort) }
    public var playerAddress: Address? { address(port: metadata.playerPort) }
    public var adminAddress: Address? { address(port: metadata.adminPort) }

    private func address(port: UInt16) -> Address? {
        port == 0 ? nil : address.with(port: port)
    }
}
