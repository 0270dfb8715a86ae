internal import Core
internal import DequeModule
internal import Gossip
internal import Link
internal import RoomMessages

/// Builds the load reports of a server, and exchanges reports with other nodes.
struct LoadReporter {
    private let settings: RoomSettings
    /// The scaler multiplies `weight` by it: 0 for a server whose release it rolls back.
    var weightFactor: UInt32 = 1
    /// Nil until the server is given a role.
    private(set) var role: ServerRole?
    /// A draining server gets no new rooms, although views may list it as serving for a while.
    var isDraining = false
    private(set) var pace = RampPace()
    private var relay = LoadRelay()
    /// The latest measurements of this node.
    var ownReport: NodeReport?
    /// Links of scalers. They receive load reports, and each other's messages.
    private var scalers: [LinkID] = []
    /// The reports of balancers and scalers since this server's last report. A node may report to
    /// another server next, and then the old report must not be repeated.
    private var forwarded: [NodeID: NodeReport.Status] = [:]

    init(settings: RoomSettings) {
        self.settings = settings
        role = settings.startsOnStandby ? .standby : nil
    }

    var capacity: Int { settings.capacity }
    /// Whether the server's state or weight may change after it has joined.
    var mayAnnounceAgain: Bool { role != nil }

    /// Returns whether the role has changed.
    mutating func assign(_ new: ServerRole) -> Bool {
        defer { role = new }
        return role != new
    }

    func readiness(servers: Int) -> ServerReadiness {
        ServerReadiness(
            isOnStandby: role == .standby, rampSteps: pace.steps,
            weight: mayAnnounceAgain
                ? (role ?? .active).viewWeight(usual: settings.viewWeight, servers: servers) : nil)
    }

    /// Returns whether the number of steps has changed.
    mutating func updatePace(cpuPermille: Int, load: NodeReport.Load, now: Instant) -> Bool {
        let before = pace.steps
        pace.update(cpuPermille: cpuPermille, load: load, settings: settings, now: now)
        return pace.steps != before
    }

    mutating func hurry() { pace.hurry() }

    mutating func addScaler(_ link: LinkID) { scalers.append(link) }
    mutating func removeScaler(_ link: LinkID) { scalers.removeAll { $0 == link } }

    /// Stores and forwards the reports of other nodes, and the messages of scalers.
    mutating func receive(
        _ message: ServerLinkMessage, on link: LinkID, from node: NodeID,
        at manager: borrowing RoomManager,
        _ lobby: inout LobbyService, now: Instant, effects: inout Deque<RoomServerEffect>
    ) {
        switch message {
        case .load(let load):
            lobby.record(load, of: node)
            effects.append(.storeLoad(load, of: node))
            effects.append(.confirmAlive(node))
            if lobby.isHere { relay.collect(load, of: node, now: now) }
        case .loads(let digest):
            let own = manager.instance.id
            relay.received(digest, at: own, now: now)
            guard !manager.map.directReceivers.contains(own) else { return }
            for (server, load) in digest.loads where server != own {
                lobby.record(load, of: server)
                effects.append(.storeLoad(load, of: server))
            }
        case .nodeReport(let report, let encoded):
            forwarded[report.id] = report.status
            effects.append(.storeNodeReport(report))
            sendToScalers(.nodeReport, encoded, except: link, effects: &effects)
        case .scaler(let message, let encoded):
            effects.append(.sendToLocalScaler(message))
            sendToScalers(.scaler, encoded, except: link, effects: &effects)
        case .weight(let factor): weightFactor = factor
        case .sessions, .peers, .store, .role, .unknown:
            preconditionFailure("this message is no report")
        }
    }

    /// Sends one report to gateways, other servers and the scalers.
    mutating func report(
        _ load: NodeReport.Load, to gateways: [GatewayID], and peers: PeerTable, by map: ServerMap,
        now: Instant,
        effects: inout Deque<RoomServerEffect>
    ) {
        let encoded = load.encode()
        for gateway in gateways { effects.append(Self.sending(load, to: gateway)) }
        let direct = map.directReceivers
        for link in peers.dialledLinks(to: { !relay.covers($0, now: now) || direct.contains($0) }) {
            effects.append(.send(.load, encoded, on: link))
        }
        if let digest = relay.digest(now: now) {
            let bytes = digest.encode()
            for link in peers.dialledLinks(to: digest.loads.keys.contains) {
                effects.append(.send(.loads, bytes, on: link))
            }
        }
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

    private func sendToScalers(
        _ type: FrameType, _ payload: [UInt8], except sender: LinkID? = nil,
        effects: inout Deque<RoomServerEffect>
    ) {
        for link in scalers where link != sender { effects.append(.send(type, payload, on: link)) }
    }

    /// The part of the load that the lobby needs to place players.
    func load(players: Int, isOverloaded: Bool) -> NodeReport.Load {
        let weight = role?.reportedWeight(usual: settings.weight) ?? settings.weight
        var load = NodeReport.Load(
            players: players, capacity: capacity, weight: isDraining ? 0 : weight &* weightFactor)
        load.role = role
        load.isOverloaded = isOverloaded
        return load
    }

    func load(of manager: borrowing RoomManager, lobby: borrowing LobbyService) -> NodeReport.Load {
        var load = load(players: manager.players, isOverloaded: manager.isOverloaded)
        load.rooms = manager.roomCount
        load.unreplicatedRooms = manager.rooms.gauges.unreplicated
        load.pausedRooms = manager.rooms.gauges.paused
        load.queue = lobby.queueLength
        load.tables = lobby.listing
        load.statuses = forwarded
        if let ownReport { load.statuses[manager.instance.id] = ownReport.status }
        return load
    }
}

extension ServerMap {
    /// The nodes that get each load report from its server: the lobby places players by it, and
    /// voters take it as a sign of life.
    var directReceivers: [NodeID] {
        (view?.voters.members.map(\.node) ?? []) + [owner(of: LobbyService.key)].compactMap { $0 }
    }
}
