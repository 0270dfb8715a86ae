public import Link

/// An established link between a server and a gateway, a scaler or another server.
public struct ServerLink: Equatable, Sendable {
    public let id: LinkID
    public let peer: ServerInstance
    public let purpose: LinkPurpose
    public let direction: NodeLink.Direction
    /// The version of the link protocol that both sides use.
    public let version: UInt16

    public init(
        id: LinkID, peer: ServerInstance, purpose: LinkPurpose, direction: NodeLink.Direction,
        version: UInt16 = ProtocolRange.ours.newest
    ) {
        self.id = id
        self.peer = peer
        self.purpose = purpose
        self.direction = direction
        self.version = version
    }

    init(_ link: NodeLink) {
        self.init(
            id: link.id, peer: ServerInstance(id: link.node, instance: link.peer.instance),
            purpose: link.peer.purpose, direction: link.direction, version: link.version)
    }
}
