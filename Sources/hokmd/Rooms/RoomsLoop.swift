internal import Core
internal import DequeModule
internal import Game
internal import Gossip
internal import Link
internal import Logging
internal import NIOCore
internal import PlayerProtocol

/// Runs the rooms and the lobby on an event loop: passes events to them, carries out their effects
/// and manages the links. Confined to that loop.
final class RoomsLoop {
    private(set) var instance: ServerInstance
    let hub: LinkHub
    let gossip: GossipService
    let board: LoadBoard
    private let observer: RoomsService.Observer
    let logger: Logger
    let loop: any EventLoop
    let clock: Clock
    private let botWorkers: BotWorkers
    private let capacity: Int
    private let weight: UInt32
    private var keyring: Keyring?
    private var isJoining = true
    var host: RoomHost
    var lobby = Lobby()
    private var generator: SplitMix64
    var gateways: [GatewayID: any GatewayPort] = [:]
    /// The events of gateways that no turn has had time for yet, in order.
    var backlog: Deque<GatewayEvent> = []
    var isBehind = false
    /// The frames for each gateway, which are sent at the end of the turn.
    var outgoing: [GatewayID: [RoomFrame]] = [:]
    private var outgoingToPeers: [ServerInstance: [PeerFrame]] = [:]
    var peers: [NodeID: PeerLinks] = [:]
    /// Links of scalers. They receive load reports, and each other's messages.
    var scalers: Set<LinkID> = []
    /// The reports of balancers and scalers since this server's last report. A node may report to
    /// another server next, and then the old report must not be repeated.
    var callers: [NodeID: NodeDigest] = [:]
    /// The scaler multiplies `weight` by it: 0 for a server whose release it takes back.
    var weightFactor: UInt32 = 1
    private var timer: Scheduled<Void>?
    private var timerDeadline = Milliseconds.max
    private var emptied: [EventLoopPromise<Bool>] = []
    /// Servers whose links break at the end of the turn.
    private var breaks: [ServerInstance] = []
    private var reporting: RepeatedTask?

    private static let lobbyKey = PlacementKey(name: "lobby")
    private static let reportInterval = Duration.seconds(1)

    init(
        settings: RoomSettings, tokens: SeatTokens, instance: ServerInstance, hub: LinkHub,
        gossip: GossipService, board: LoadBoard, observer: RoomsService.Observer,
        botWorkers: BotWorkers, logger: Logger
    ) {
        self.board = board
        self.observer = observer
        self.instance = instance
        self.hub = hub
        self.gossip = gossip
        self.botWorkers = botWorkers
        self.logger = logger
        loop = hub.eventLoop
        clock = Clock(timeScale: gossip.timeScale)
        capacity = settings.capacity
        weight = settings.weight
        var system = SystemRandomNumberGenerator()
        generator = SplitMix64(seed: system.next())
        host = RoomHost(
            settings: settings, tokens: tokens, instance: instance, replicas: settings.replicas,
            wasSingleNode: gossip.wasAlone, seed: system.next(),
            newSecret: Seed.random)
        hub.onEvent = { [unowned self] in take($0) }
        reporting = loop.scheduleRepeatedTask(
            initialDelay: .zero, delay: gossip.timeScale.amount(Self.reportInterval)
        ) { [bound = NIOLoopBound(self, eventLoop: loop)] _ in bound.value.reportLoad() }
    }

    var figures: RoomsTotals {
        RoomsTotals(
            counters: host.counters, rooms: host.roomCount,
            unreplicatedRooms: host.unreplicatedCount, pausedRooms: host.pausedCount,
            copies: host.copyCount, capacity: capacity, queueLength: lobby.queueLength,
            links: hub.counters, missingLinks: isJoining ? missingLinks : [])
    }

    /// Those that keep this server from taking rooms.
    private var missingLinks: [MissingLink] {
        (host.map.view?.servers ?? []).filter { isAwaited($0) }.map { server in
            MissingLink(
                server: server.id, isDialled: hub.isUp(server.id),
                reason: hub.trouble(with: server.id).map { "\($0)" })
        }
    }

    /// Whether a server of the view may have rooms to offer, and isn't linked with this one yet.
    private func isAwaited(_ server: View.Server) -> Bool {
        server.id != instance.id && server.state != .warming
            && !(peers[server.id]?.isConnected ?? false)
    }

    func register(_ gateway: GatewayID, _ port: any GatewayPort) {
        gateways[gateway] = port
        port.note(load)
    }

    var listing: [RoomListing] { host.listing }

    func listing(of room: RoomCode) -> RoomListing? { host.listing(of: room) }

    /// Sends a notice to every member of every room that runs here.
    func announce(_ text: String) {
        let now = clock.now
        host.announce(text, now: now)
        finishTurn(now)
    }

    // MARK: Events

    func receive(_ frames: [PeerFrame], from peer: ServerInstance, view number: UInt64) {
        let now = clock.now
        for frame in frames {
            switch frame {
            case .vacancy(let room, let free): note(free, in: room, at: peer.id)
            case .arrived(let session): lobby.arrived(session)
            default: host.receive(frame, from: peer, view: number, now: now)
            }
        }
        finishTurn(now)
    }

    /// Handles a change of the cluster: views, members or keys.
    func take(_ update: ClusterUpdate) {
        defer { sayIfReady() }
        for case .announcement(let bytes, _) in update.events {
            if let text = String(validating: bytes, as: UTF8.self) { announce(text) }
        }
        let snapshot = update.snapshot
        isJoining = snapshot.own.state == .joining
        if snapshot.own.instance > instance.instance { adoptNewerInstance(snapshot.own.instance) }
        if update.keyring != keyring { take(update.keyring) }
        hub.keepLinks(to: snapshot, except: instance.id)
        see(snapshot)
        // Each view is installed: a room continues from one view to the next only if none is
        // missing.
        for case .installed(let view) in update.events { take(view) }
        if let view = snapshot.view { take(view) }
        settleEmptied()
    }

    /// Handles what gossip knows beside the views.
    private func see(_ snapshot: ClusterSnapshot) {
        host.seesMajority = snapshot.seesMajority
        let leaving = snapshot.present.filter { $0.state == .draining }
        let draining = Set(leaving.map { ServerInstance(id: $0.id, instance: $0.instance) })
        guard draining != host.draining else { return }
        let now = clock.now
        host.note(draining: draining, now: now)
        finishTurn(now)
    }

    private func take(_ view: View) {
        guard view.number > host.map.number else { return }
        let wasLobbyHere = isLobbyHere
        hub.view = view.number
        let now = clock.now
        host.install(view, now: now)
        lobby.install(view)
        logger.debug(
            "view installed",
            metadata: ["number": "\(view.number)", "rooms": "\(host.roomCount)"])
        if wasLobbyHere, !isLobbyHere { perform(lobby.close()) }
        // The lobby may have moved to a server that does not know the vacancies.
        host.announceVacancies()
        finishTurn(now)
    }

    /// Continues as a newer instance of this server, because other nodes know a newer one than
    /// this.
    private func adoptNewerInstance(_ number: UInt64) {
        logger.warning(
            "continuing as a newer instance",
            metadata: [
                "instance": "\(number)", "rooms": "\(host.roomCount)",
                "reason": "other nodes know a newer instance of this node",
            ])
        instance = ServerInstance(id: instance.id, instance: number)
        let now = clock.now
        host.adoptNewerInstance(instance, now: now)
        finishTurn(now)
    }

    private func take(_ keyring: Keyring) {
        self.keyring = keyring
        hub.use(keyring)
        if let tokens = keyring.seatTokens { host.use(tokens) }
    }

    func reached(_ peer: ServerInstance) {
        let now = clock.now
        host.reached(peer, now: now)
        host.announceVacancies()
        finishTurn(now)
        sayIfReady()
    }

    func lost(_ peer: ServerInstance) {
        let now = clock.now
        host.lost(peer, now: now)
        outgoingToPeers[peer] = nil
        lobby.lost(peer.id)
        finishTurn(now)
    }

    /// Becomes ready once this server is connected to every server that may offer rooms. Without
    /// those links it would stop every room that the view assigns to it.
    private func sayIfReady() {
        guard isJoining, let view = host.map.view, !view.servers.contains(where: isAwaited) else {
            return
        }
        gossip.update { if $0.state == .joining { $0.state = .ready } }
    }

    func whenEmpty(_ promise: EventLoopPromise<Bool>) {
        emptied.append(promise)
        finishTurn(clock.now)
    }

    func stop() -> EventLoopFuture<Void> {
        timer?.cancel()
        reporting?.cancel()
        for promise in emptied { promise.succeed(host.holdsNothing) }
        emptied = []
        return hub.stop()
    }

    // MARK: The end of a turn

    private func moved(_ request: BotMoveRequest, _ action: Action) {
        let now = clock.now
        host.botMoved(action, in: request.room, at: request.mark, now: now)
        finishTurn(now)
    }

    /// Does what is due, carries out all effects and sends the collected frames.
    func finishTurn(_ now: Milliseconds) {
        host.advance(to: now)
        carryOutEffects()
        if lobby.queueLength > 0 { ask { $0.settle(using: &$1) } }
        for (gateway, frames) in outgoing { gateways[gateway]?.deliver(frames) }
        outgoing.removeAll(keepingCapacity: true)
        for (peer, frames) in outgoingToPeers { send(frames, to: peer) }
        outgoingToPeers.removeAll(keepingCapacity: true)
        settleEmptied()
        schedule(now)
        // The hub reports the loss of a link at once, which is a turn of its own.
        while let peer = breaks.popLast() { breakLinks(to: peer) }
    }

    /// Completes the waiting promises if this server holds no room, or if no other server can take
    /// them.
    private func settleEmptied() {
        guard !emptied.isEmpty, host.holdsNothing || !gossip.snapshot.hasHeir else { return }
        for promise in emptied { promise.succeed(host.holdsNothing) }
        emptied = []
    }

    private func carryOutEffects() {
        host.endTurn()
        for effect in host.takeEffects() { perform(effect) }
        for time in host.takeFailoverTimes() { observer.failover(.milliseconds(time)) }
    }

    private func perform(_ effect: RoomEffect) {
        switch effect {
        case .send(let gateway, let frame):
            outgoing[gateway, default: []].append(frame)
        case .peer(let peer, let frame):
            outgoingToPeers[peer, default: []].append(frame)
        case .closeMisbehavingLink(let peer):
            logger.error("peer sent too many frames at once", metadata: ["peer": "\(peer.id)"])
            breaks.append(peer)
        case .committed(let time, let endsPause):
            observer.commit(.milliseconds(time))
            if endsPause { observer.pause(.milliseconds(time)) }
        case .findBotMove(let request):
            botWorkers.findMove(request, for: loop) { [weak self] action in
                self?.moved(request, action)
            }
        case .cancelBotMove(let room):
            botWorkers.cancel(room)
        case .vacancy(let room, let freeSeats):
            tellLobby(.vacancy(room, freeSeats: freeSeats))
        case .arrived(let session): tellLobby(.arrived(session))
        }
    }

    private func perform(_ effects: [LobbyEffect]) {
        for effect in effects { outgoing[effect.gateway, default: []].append(effect.frame) }
    }

    /// Runs one timer at a time, for the earliest deadline.
    private func schedule(_ now: Milliseconds) {
        guard let deadline = host.nextDeadline, timer == nil || deadline < timerDeadline else {
            return
        }
        timer?.cancel()
        timerDeadline = deadline
        let scheduled = loop.assumeIsolated()
            .scheduleTask(in: clock.amount(max(0, deadline - now))) { [weak self] in
                guard let self else { return }
                self.timer = nil
                self.timerDeadline = .max
                self.finishTurn(self.clock.now)
            }
        timer = scheduled
    }

    // MARK: The lobby

    private var lobbyOwner: NodeID? { host.map.owner(of: Self.lobbyKey) }
    var isLobbyHere: Bool { lobbyOwner == instance.id }

    private func tellLobby(_ frame: PeerFrame) {
        guard let lobbyOwner else { return }
        guard lobbyOwner == instance.id else {
            if let links = peers[lobbyOwner], links.isConnected {
                outgoingToPeers[links.server, default: []].append(frame)
            }
            return
        }
        switch frame {
        case .vacancy(let room, let freeSeats): note(freeSeats, in: room, at: instance.id)
        case .arrived(let session): lobby.arrived(session)
        default: preconditionFailure("the lobby receives only vacancies and arrivals")
        }
    }

    private func note(_ freeSeats: Int, in room: RoomCode, at host: NodeID) {
        ask { $0.update(room, freeSeats: freeSeats, by: host, using: &$1) }
    }

    /// Changes the lobby here, after telling it how full this server is.
    func ask(_ body: (inout Lobby, inout SplitMix64) -> [LobbyEffect]) {
        lobby.note(
            ServerLoad(
                players: host.counters.players, capacity: capacity, weight: weight &* weightFactor),
            of: instance.id)
        perform(body(&lobby, &generator))
    }

    // MARK: Load

    private var load: ServerLoad {
        ServerLoad(
            players: host.counters.players, capacity: capacity, weight: weight &* weightFactor,
            rooms: host.roomCount, unreplicatedRooms: host.unreplicatedCount,
            pausedRooms: host.pausedCount, queue: lobby.queueLength, digests: digests)
    }

    private func reportLoad() {
        let load = load
        board.note(load, of: instance.id)
        for port in gateways.values { port.note(load) }
        sendToPeers(load)
        sendToScalers(load)
        callers = [:]
        // Players in the queue may get seats that became free on other servers.
        if lobby.queueLength > 0 { finishTurn(clock.now) }
    }
}
