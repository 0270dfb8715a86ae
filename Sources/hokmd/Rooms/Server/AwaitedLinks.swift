internal import Core
internal import Gossip
internal import Link

/// The nodes that a joining server is not linked to yet. Voters add it to a view only when there are
/// none: a server without links would hold up rooms.
struct AwaitedLinks {
    /// The servers that may have rooms to offer.
    var servers: [NodeID] = []
    var balancers: [NodeID] = []

    var isEmpty: Bool { servers.isEmpty && balancers.isEmpty }
}

extension AwaitedLinks {
    init(
        of own: NodeID, in view: View, balancers: Set<NodeID>, _ peers: PeerTable,
        _ gateways: GatewayTable
    ) {
        servers = view.servers.filter {
            $0.id != own && $0.state != .warming && peers.connectedServer($0.id) == nil
        }.map(\.id)
        self.balancers = balancers.filter { !gateways.hasGateway(on: $0) }.sorted()
    }
}
