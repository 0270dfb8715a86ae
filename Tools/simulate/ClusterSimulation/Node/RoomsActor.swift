internal import Core
internal import Game
internal import Gossip
internal import Link
internal import PlayerProtocol
internal import RoomMessages
internal import Rooms
internal import Simulation

/// Drives the product's `RoomServer` on a simulated node. It shows the server's output to the
/// oracle, and passes input and output through `RoomBugs`.
final class RoomsActor {
    private var server: RoomServer
    /// Whether the server got an event since its last effect was popped. Most steps of a node do
    /// not concern its rooms.
    private(set) var mayHaveEffects = false
    private(set) var nextDeadline: Instant?
    private let clients: SimulatedPlayers
    let bugs: RoomBugs
    /// The present members according to gossip, this node included.
    private var members: [NodeID: Gossip.Member] = [:]
    private var draining: Set<ServerInstance> = []
    private var regions: [NodeID: String] = [:]
    private var roster = ServerRoster()
    private var seesMajority = true
    private var hasJoined = false
    private let watch: ServerWatch
    /// The newest version of each room that was sent since the oracle last checked the rooms.
    private var shown: [UInt64: UInt64] = [:]
    /// Whether the server had an effect since the oracle last checked its rooms.
    private var needsCheck = false
    /// The room of each session's latest request.
    private var requestedRooms: [SessionID: RoomCode] = [:]
    private var checkedTakeovers = 0
    private var checkedRooms: [RoomStatus] = []

    init(
        instance: ServerInstance, wasSingleNode: Bool, hasWebhook: Bool, clients: SimulatedPlayers,
        seed: UInt64
    ) {
        self.clients = clients
        bugs = RoomBugs(clients.bug, instance: instance)
        watch = ServerWatch(in: clients.store)
        var settings = RoomSettings()
        settings.durability = clients.storage.durability
        settings.reportsResults = hasWebhook
        settings.capacity = clients.capacity
        settings.replicas = clients.replicas
        // A few rooms stand for thousands.
        settings.stepRoomsMin = 0
        settings.botStrength = .easy
        settings.botThinkTime = clients.botThinkTime
        var generator = SplitMix64(seed: seed)
        let secrets = RoomSecrets(seed: generator.next())
        server = RoomServer(
            settings: settings, tokens: SeatTokens(key: [UInt8](repeating: 1, count: 32)),
            instance: instance, wasSingleNode: wasSingleNode, using: &generator,
            newSecret: { secrets.next() })
    }

    var manager: RoomManager { server.manager }
    var load: NodeReport.Load { read { $0.load } }
    private var id: NodeID { server.instance.id }

    /// Reads the server in place. A plain call of a getter would copy it in every step.
    private func read<Value>(_ body: (inout RoomServer) -> Value) -> Value { body(&server) }

    func run(_ event: RoomServerEvent, now: Instant) {
        server.setWallClock(clients.wallClock)
        server.handle(event, now: now)
        mayHaveEffects = true
    }

    private var hasOtherServer: Bool {
        members.values.contains {
            $0.id != id && $0.metadata.modes.contains(.server) && $0.metadata.state != .draining
        }
    }

    var isDrained: Bool { manager.isDrained(hasOtherServer: hasOtherServer) || manager.isParked }
    /// Whether a stop stores the rooms before it closes the players' sockets.
    var parksAtOnce: Bool { !hasOtherServer && server.storageStatus.isStoring }
    var hasParked: Bool { server.hasParked }

    /// The change of the node's metadata for a `ready` effect.
    ///
    /// - Parameter hasRamp: false for a server without a limit of its CPU, whose usage says nothing.
    func announcement(hasRamp: Bool) -> [ActorEffect] {
        var metadata = Metadata()
        server.readiness.apply(to: &metadata)
        let state: ActorEffect =
            load.role == nil ? .ready : .announce(metadata.state, capacity: metadata.capacity)
        return hasRamp ? [.rampSteps(metadata.rampSteps), state] : [state]
    }

    // MARK: Events

    func wake(now: Instant) {
        if let nextDeadline, nextDeadline <= now { run(.tick, now: now) }
    }

    func update(_ member: Gossip.Member, now: Instant) {
        if member.id == id {
            run(
                .ownRecord(instance: member.incarnation.instance, state: member.metadata.state),
                now: now)
            bugs.instance = server.instance
            if member.metadata.state == .draining { bugs.isDraining = true }
        }
        members[member.id] = member.status.isPresent ? member : nil
        roster.update(
            member.id, member.status, member.metadata)
        regions[member.id] = member.metadata.region
        draining = Set(
            members.values.filter { $0.metadata.state == .draining }
                .map { ServerInstance(id: $0.id, instance: $0.incarnation.instance) })
        updateCluster(now: now)
    }

    func update(seesMajority: Bool, now: Instant) {
        self.seesMajority = seesMajority || clients.bug == .leaseIgnored
        updateCluster(now: now)
    }

    func joined(now: Instant) {
        hasJoined = true
        updateCluster(now: now)
    }

    func install(_ view: View, now: Instant) {
        guard !bugs.ignoresViews else { return }
        watch.installed(view, now: now)
        updateCluster(views: [clients.bug.passingToServer(view)], now: now)
        for peer in bugs.serversWithForgedOffers(in: view) {
            run(
                .peerFrames(FrameBatch(view: view.number, frames: [.offered]), from: peer), now: now
            )
        }
    }

    private func updateCluster(views: [View] = [], now: Instant) {
        var balancers: Set<NodeID>?
        if read({ $0.isJoining }), hasJoined, let view = views.last ?? manager.map.view,
            members[id]?.metadata.reportsServer(of: view) != true
        {
            let participants = members.values.filter { $0.metadata.lineage == view.lineage }
            balancers = BrokenPaths.awaitedBalancers(among: participants, in: view)
        }
        let change = ClusterChange(
            views: views, draining: draining, seesMajority: seesMajority, regions: regions,
            balancers: balancers, roster: roster)
        run(.cluster(change), now: now)
        // Otherwise several changes in a row would look like a deadline that never moves.
        if now.hasReached(read { $0.nextDeadline }) { run(.tick, now: now) }
    }

    func linkUp(_ link: ServerLink, now: Instant) {
        clients.reader?("\(id): link up: \(link)")
        for lost in bugs.linkUp(link) { run(.linkDown(lost), now: now) }
        run(.linkUp(link), now: now)
    }

    func linkDown(_ link: ServerLink, now: Instant) {
        clients.reader?("\(id): link down: \(link)")
        if link.purpose == .store { watch.linkDown(link.id, now: now) }
        if !bugs.hideLoss(of: link) { run(.linkDown(link), now: now) }
    }

    func receive(_ frames: [GatewayFrame], from gateway: GatewayID, now: Instant) {
        clients.reader?("\(id) receives \(frames) from its own gateway")
        recordRequests(in: frames)
        let received = bugs.receiving(frames, by: .local(gateway), clients: clients)
        run(.gatewayFrames(received, from: gateway), now: now)
    }

    func receive(_ message: ServerLinkMessage, on link: ServerLink, now: Instant) {
        var message = message
        switch message {
        case .sessions(var batch):
            clients.reader?("\(id) receives \(batch.frames) from gateway \(link.peer.id)")
            recordRequests(in: batch.frames)
            batch.frames = bugs.receiving(batch.frames, by: .link(link.id), clients: clients)
            message = .sessions(batch)
        case .peers(let batch):
            clients.reader?(
                """
                \(id) receives \(batch.frames.map(\.summary)) from \(link.peer.id), \
                view \(batch.view)
                """)
            message = .peers(bugs.receiving(batch, from: link.peer))
        case .store(let batch):
            clients.store.trace(batch, "the server \(id) receives from \(link.peer.id)")
            watch.received(batch, now: now)
            needsCheck = true
        default: break
        }
        run(.message(message, on: link.id, from: link.peer.id), now: now)
    }

    private func recordRequests(in frames: [GatewayFrame]) {
        for case .attach(let session, _, let room, _, _) in frames {
            requestedRooms[session] = room
        }
    }

    // MARK: Effects

    /// Removes and returns the next effect. After the last one, the oracle checks the rooms.
    func popEffect(now: Instant) -> RoomServerEffect? {
        if let forged = bugs.popForgedEffect() { return forged }
        guard let effect = server.popEffect() else {
            if needsCheck || takeovers > checkedTakeovers { checkRooms(now: now) }
            nextDeadline = read { $0.nextDeadline }
            mayHaveEffects = false
            return nil
        }
        switch effect {
        case .sendToGateway(var batch, let route):
            needsCheck = true
            batch.frames = bugs.sending(batch.frames, oracle: clients.oracle)
            for frame in batch.frames {
                clients.reader?("\(id) sends \(frame.summary) to gateway \(route)")
                // The gateway ignores a late answer of a room that the session has given up.
                if case .attached(let session, let answer, _) = frame,
                    requestedRooms[session] != answer.room
                {
                    continue
                }
                let place = clients.oracle.released(
                    frame, by: server.instance, takeovers: takeovers
                ) { code in
                    read { $0.manager.table(of: code) }
                }
                if let place { shown[place.room] = max(place.version, shown[place.room] ?? 0) }
            }
            return .sendToGateway(batch, route)
        case .sendToPeer(let batch, let peer, let link):
            needsCheck = true
            if let answers = bugs.forgedAnswers(to: batch, of: peer) {
                server.handle(.peerFrames(answers, from: peer), now: now)
            }
            return .sendToPeer(bugs.sending(batch), peer, on: link)
        case .sendToStore(let batch, let link):
            clients.store.trace(batch, "the server \(id) sends on link \(link.rawValue)")
            watch.sent(batch, on: link, now: now)
            needsCheck = true
            return effect
        case .committed, .installedView, .failedOver, .note:
            needsCheck = true
            return effect
        default: return effect
        }
    }

    private var takeovers: Int {
        read { $0.manager.counters[.roomsTakenOver] + $0.manager.counters[.roomsRestored] }
    }

    private func checkRooms(now: Instant) {
        needsCheck = false
        let rooms = read { $0.manager.roomStatuses }
        let hasTakenOver = takeovers > checkedTakeovers
        let restored = read {
            watch.update(rooms, shown: shown, of: $0.manager, now: now)
        }
        shown.removeAll(keepingCapacity: true)
        for room in rooms
        where restored.contains(room.instance) && clients.store.rooms.isExcused(room.instance) {
            clients.oracle.wentBack(room)
        }
        // A server that is cut off may take one room over while it still holds an outdated other
        // one, for which it can commit nothing.
        clients.oracle.check(rooms, at: server.instance) { room in
            hasTakenOver && !restored.contains(room.instance)
                && !checkedRooms.contains { $0.instance == room.instance && $0.epoch == room.epoch }
        }
        checkedRooms = rooms
        checkedTakeovers = takeovers
    }
}
