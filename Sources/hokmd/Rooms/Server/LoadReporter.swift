internal import Core
internal import DequeModule
internal import Link

/// Builds the load reports of a server, and tracks the scalers that receive them.
struct LoadReporter {
    let capacity: Int
    private let weight: UInt32
    /// The scaler multiplies `weight` by it: 0 for a server whose release it rolls back.
    var weightFactor: UInt32 = 1
    /// Nil until the server is given a role.
    private(set) var role: ServerRole?
    private let viewWeight: UInt32
    /// The latest measurements of this node.
    var ownReport: NodeReport?
    /// Links of scalers. They receive load reports, and each other's messages.
    private var scalers: [LinkID] = []
    /// The reports of balancers and scalers since this server's last report. A node may report to
    /// another server next, and then the old report must not be repeated.
    private var forwarded: [NodeID: NodeReport.Status] = [:]

    init(settings: RoomSettings) {
        capacity = settings.capacity
        weight = settings.weight
        viewWeight = settings.viewWeight
        role = settings.startsOnStandby ? .standby : nil
    }

    /// Returns whether the role has changed.
    mutating func assign(_ new: ServerRole) -> Bool {
        defer { role = new }
        return role != new
    }

    func readiness(servers: Int) -> ServerReadiness {
        ServerReadiness(
            isOnStandby: role == .standby,
            weight: role?.viewWeight(usual: viewWeight, servers: servers))
    }

    mutating func addScaler(_ link: LinkID) { scalers.append(link) }
    mutating func removeScaler(_ link: LinkID) { scalers.removeAll { $0 == link } }

    /// Includes the report of a node without rooms in this server's next report.
    mutating func include(_ report: NodeReport) { forwarded[report.id] = report.status }

    /// Sends one report to gateways, other servers and the scalers.
    mutating func report(
        _ load: NodeReport.Load, to gateways: [GatewayID], and servers: [LinkID],
        effects: inout Deque<RoomServerEffect>
    ) {
        let encoded = load.encode()
        for gateway in gateways { effects.append(Self.sending(load, to: gateway)) }
        for link in servers { effects.append(.send(.load, encoded, on: link)) }
        sendToScalers(.load, encoded, effects: &effects)
        if !scalers.isEmpty, let ownReport {
            sendToScalers(.nodeReport, ownReport.encode(), effects: &effects)
        }
        forwarded = [:]
    }

    static func sending(_ load: NodeReport.Load, to gateway: GatewayID) -> RoomServerEffect {
        gateway.link.map { .send(.load, load.encode(), on: $0) }
            ?? .sendLoadToLocalGateway(load, gateway)
    }

    func sendToScalers(
        _ type: FrameType, _ payload: [UInt8], except sender: LinkID? = nil,
        effects: inout Deque<RoomServerEffect>
    ) {
        for link in scalers where link != sender { effects.append(.send(type, payload, on: link)) }
    }

    /// The part of the load that the lobby needs to place players.
    func load(players: Int) -> NodeReport.Load {
        let weight = role?.reportedWeight(usual: weight) ?? weight
        var load = NodeReport.Load(
            players: players, capacity: capacity, weight: weight &* weightFactor)
        load.role = role
        return load
    }

    func load(of manager: borrowing RoomManager, on node: NodeID, lobby: borrowing LobbyService)
        -> NodeReport.Load
    {
        var load = load(players: manager.counters.players)
        load.rooms = manager.roomCount
        load.unreplicatedRooms = manager.unreplicatedCount
        load.pausedRooms = manager.pausedCount
        (load.queue, load.tables) = (lobby.queueLength, lobby.listing)
        load.statuses = forwarded
        if let ownReport { load.statuses[node] = ownReport.status }
        return load
    }
}
