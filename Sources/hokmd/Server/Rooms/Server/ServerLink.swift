public import Link

/// An established link between a server and a gateway, a scaler or another server.
public struct ServerLink: Equatable, Sendable {
    public let id: LinkID
    public let peer: ServerInstance
    public let purpose: LinkPurpose
    public let direction: NodeLink.Direction

    public init(
        id: LinkID, peer: ServerInstance, purpose: LinkPurpose, direction: NodeLink.Direction
    ) {
        self.id = id
        self.peer = peer
        self.purpose = purpose
        self.direction = direction
    }

    init(_ link: NodeLink) {
        self.init(
            id: link.id, peer: ServerInstance(id: link.node, instance: link.peer.instance),
            purpose: link.peer.purpose, direction: link.direction)
    }
}
