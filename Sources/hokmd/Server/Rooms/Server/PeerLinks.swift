internal import Core
internal import Gossip
internal import Link
internal import RoomMessages

/// The two links between this server and another one: this server sends on the link that it dialled
/// and receives on the one that it accepted.
///
/// Frames on a link that broke may be lost, so both servers start over whenever either link breaks.
/// The accepted link may be up some milliseconds before the dialled one and bring frames that need
/// an answer. They are kept until the answer can be sent, because the peer would wait for it
/// forever.
struct PeerLinks {
    let server: ServerInstance
    private(set) var dialled: LinkID?
    private(set) var accepted: LinkID?
    private var earlyBatches: [FrameBatch<PeerFrame>] = []

    /// All copies and offers of a full server, twice.
    static let earlyBatchesMax = 4_096

    init(server: ServerInstance) {
        self.server = server
    }

    /// Whether both links are up.
    var isConnected: Bool { dialled != nil && accepted != nil }
    var isEmpty: Bool { dialled == nil && accepted == nil }

    mutating func add(_ link: LinkID, _ direction: NodeLink.Direction) {
        switch direction {
        case .dialled: dialled = link
        case .accepted:
            accepted = link
            earlyBatches = []
        }
    }

    /// - Returns: false if the link was none of the two.
    mutating func remove(_ link: LinkID) -> Bool {
        if dialled == link {
            dialled = nil
        } else if accepted == link {
            accepted = nil
            earlyBatches = []
        } else {
            return false
        }
        return true
    }

    enum Reception: Equatable {
        /// The caller handles the batch now.
        case handle
        /// The batch was kept for `takeEarlyBatches`.
        case kept
        /// Too many batches are kept already: the caller breaks the link.
        case overflow
    }

    /// Receives a batch from the accepted link.
    mutating func receive(_ batch: FrameBatch<PeerFrame>) -> Reception {
        guard !isConnected else { return .handle }
        guard earlyBatches.count < Self.earlyBatchesMax else { return .overflow }
        earlyBatches.append(batch)
        return .kept
    }

    /// Returns the batches that arrived before both links were up.
    mutating func takeEarlyBatches() -> [FrameBatch<PeerFrame>] {
        defer { earlyBatches = [] }
        return earlyBatches
    }
}

/// The nodes that a joining server is not linked to yet. Voters add it to a view only when there are
/// none: a server without links would hold up rooms.
struct AwaitedLinks {
    /// The servers that may have rooms to offer.
    var servers: [NodeID] = []
    var balancers: [NodeID] = []
    /// Whether the balancers are still unknown. A view can arrive before the list of members.
    var lacksMembers = false

    var isEmpty: Bool { servers.isEmpty && balancers.isEmpty && !lacksMembers }
}

extension AwaitedLinks {
    init(
        of own: NodeID, in view: View, balancers: Set<NodeID>?, _ peers: PeerTable,
        _ gateways: GatewayTable
    ) {
        let others = view.servers.filter { $0.id != own && $0.state != .warming }.map(\.id)
        servers = others.filter { peers.connectedServer($0) == nil }
        self.balancers = (balancers ?? []).filter { !gateways.hasGateway(on: $0) }.sorted()
        // The only server takes no room from another one, and may have no node to get the list from.
        lacksMembers = balancers == nil && !others.isEmpty
    }
}
