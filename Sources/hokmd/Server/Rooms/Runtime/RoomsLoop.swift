internal import Core
internal import Game
internal import Gossip
internal import Keys
internal import Link
internal import Logging
internal import NIOCore
internal import PlayerProtocol
internal import RoomMessages
internal import Sockets
internal import StoreMessages

/// Runs a `RoomServer` on an event loop: passes it events and the time, and carries out its
/// effects. Confined to that loop.
final class RoomsLoop {
    let hub: LinkHub
    weak var store: (any LocalStore)?
    private var server: RoomServer
    private let gossip: GossipService
    private let reports: ReportStore
    private let observer: RoomsService.Observer
    private let botWorkers: BotWorkers
    private let logger: Logger
    private let clock: Clock
    private var keyring: Keyring?
    private var localGateways: [GatewayID: any GatewayPort] = [:]
    private var timer: (task: Scheduled<Void>, deadline: Instant)?
    private var reporting: RepeatedTask?
    private var drainWaiters: [EventLoopPromise<Bool>] = []
    /// The callers that wait for answers about matches, by ticket; nil after `stop`.
    private var matchWaiters: [UInt64: CheckedContinuation<MatchAnswer, Never>]? = [:]
    private var openMatches = RunningMatches.Index()
    private var lastTicket: UInt64 = 0
    private var parked: EventLoopPromise<Void>?
    /// The counters when restored rooms were last logged.
    private var logged = Counts()
    private var brokenRule: String?
    private var decoder = ServerLinkDecoder()
    private var overloads = LogThrottle<String>(interval: .seconds(60))
    private var reportedNames = LogThrottle<String>(interval: .seconds(60))

    /// After a failure thousands of players may return at once, and each needs the missed events.
    /// A turn that handled all of them would leave the links silent until they time out.
    private static let turnMax = TimeAmount.milliseconds(10)
    /// Deadlines are rounded up to this, so that the timers of many rooms share one wake-up.
    private static let timerStep = Duration.milliseconds(10)
    private static let stopping = MatchAnswer.unavailable("the server is stopping")

    init(
        settings: RoomSettings, tokens: SeatTokens, instance: ServerInstance, hub: LinkHub,
        gossip: GossipService, reports: ReportStore, observer: RoomsService.Observer,
        botWorkers: BotWorkers, logger: Logger
    ) {
        self.reports = reports
        self.observer = observer
        self.hub = hub
        self.gossip = gossip
        self.botWorkers = botWorkers
        self.logger = logger
        clock = Clock(timeScale: gossip.timeScale)
        var system = SystemRandomNumberGenerator()
        server = RoomServer(
            settings: settings, tokens: tokens, instance: instance,
            wasSingleNode: gossip.wasSingleNode,
            using: &system, newSecret: Seed.random)
        clock.setTimeOfDay(in: &server)
        hub.carry(reports.queries)
        hub.onEvent = { [unowned self] in handle($0) }
        hub.onFrame = { [unowned self] in receive($0, $1, on: $2, from: $3) }
        reporting = loop.scheduleRepeatedTask(
            initialDelay: .zero, delay: gossip.timeScale.amount(RoomServer.reportInterval)
        ) { [bound = NIOLoopBound(self, eventLoop: loop)] _ in bound.value.reportLoad() }
    }

    private var loop: SocketLoop { hub.eventLoop }

    func stop() -> EventLoopFuture<Void> {
        timer?.task.cancel()
        reporting?.cancel()
        completeDrain()
        for (_, waiter) in matchWaiters.take() ?? [:] { waiter.resume(returning: Self.stopping) }
        return hub.stop()
    }

    func park(within time: TimeAmount) -> EventLoopFuture<Void> {
        let promise = loop.makePromise(of: Void.self)
        parked = promise
        loop.scheduleTask(in: time) { promise.succeed() }
        run(.park)
        return promise.futureResult.assumeIsolated().map { self.logParking() }.nonisolated()
    }

    private func logParking() {
        let rooms = server.manager.copyCount
        let storage = server.storageStatus
        let names = storage.replicas.map(gossip.snapshot.name(of:)).joined(separator: ",")
        guard rooms > 0, server.manager.isParked, !names.isEmpty else { return }
        if storage.hasFlushed || !storage.isStalled && server.hasParked {
            logger.info("rooms saved", metadata: ["rooms": "\(rooms)", "keepers": "\(names)"])
        } else {
            logger.warning("rooms not saved", metadata: ["rooms": "\(rooms)"])
        }
    }

    // MARK: Queries

    var totals: RoomsTotals {
        let awaited = server.awaited ?? AwaitedLinks()
        let missingLinks =
            awaited.servers.map { node in
                MissingLink(
                    server: node, isDialled: hub.isUp(node),
                    reason: hub.lastFailure(of: node).map { "\($0)" })
            }
            + awaited.balancers.map { MissingLink(server: $0, isDialled: true, reason: nil) }
        let manager = server.manager
        let gauges = server.manager.rooms.gauges
        return RoomsTotals(
            counters: manager.counters + hub.counters, players: manager.players,
            rooms: manager.roomCount,
            unreplicatedRooms: gauges.unreplicated, pausedRooms: gauges.paused,
            copies: manager.copyCount, capacity: server.reporter.capacity,
            queueLength: server.queueLength, missingLinks: missingLinks,
            spectators: gauges.spectators, pausedPlayers: gauges.pausedPlayers,
            storage: server.storageStatus, brokenRule: brokenRule)
    }

    var instance: ServerInstance { server.instance }

    var listing: [RoomListing] { server.manager.listing }
    func listing(of room: RoomCode) -> RoomListing? { server.manager.listing(of: room) }

    // MARK: Events

    func register(_ gateway: GatewayID, _ port: any GatewayPort) {
        localGateways[gateway] = port
        refreshOwnReport()
        run(.gatewayUp(gateway))
    }

    func unregister(_ gateway: GatewayID) {
        localGateways[gateway] = nil
        run(.gatewayDown(gateway))
    }

    func receive(_ frames: [GatewayFrame], from gateway: GatewayID) {
        run(.gatewayFrames(frames, from: gateway))
    }

    func localStoreLink(isUp: Bool) {
        let link = ServerLink(id: .local, peer: instance, purpose: .store, direction: .accepted)
        run(isUp ? .linkUp(link) : .linkDown(link))
    }

    func receiveLocally(_ message: ServerLinkMessage) {
        run(.message(message, on: .local, from: instance.id))
    }

    func handle(_ request: MatchRequest, _ waiter: CheckedContinuation<MatchAnswer, Never>) {
        guard matchWaiters != nil else { return waiter.resume(returning: Self.stopping) }
        lastTicket += 1
        matchWaiters?[lastTicket] = waiter
        clock.setTimeOfDay(in: &server)
        run(.request(request, ticket: lastTicket))
    }

    func announce(_ text: String) {
        run(.change { $0.announce(text, now: $0.turn.now) })
    }

    func use(_ revocations: Revocations?) { run(.revocations(revocations)) }

    func matches(_ filter: RunningMatches.Filter) -> RunningMatches? {
        var isErased = true
        if filter.erasesUser, let user = filter.user {
            run(.change { isErased = $0.erase(user) })
        }
        return isErased ? RunningMatches(filter, in: server.manager, &openMatches) : nil
    }

    func setWeightFactor(_ factor: UInt32) { server.reporter.weightFactor = factor }

    func hurry() { run(.hurry) }

    /// Completes the promise at the end of the drain, with whether all rooms have left.
    func whenDrained(_ promise: EventLoopPromise<Bool>) {
        drainWaiters.append(promise)
        run(.tick)
    }

    /// Handles a change of the cluster: views, members or keys.
    func handle(_ update: ClusterUpdate) {
        for case .announcement(let bytes, _) in update.events {
            if let text = String(validating: bytes, as: UTF8.self) { announce(text) }
        }
        let snapshot = update.snapshot
        let own = update.snapshot.own
        run(.ownRecord(instance: own.instance, state: own.state))
        if update.keyring != keyring {
            keyring = update.keyring
            hub.use(update.keyring)
            if let tokens = update.keyring.seatTokens { run(.tokens(tokens)) }
        }
        hub.keepLinks(to: snapshot, except: own.id)
        var views: [View] = []
        for case .installed(let view) in update.events { views.append(view) }
        if let view = snapshot.view { views.append(view) }
        // In a view without a store, the server would deny the rooms that are still to be imported.
        views.removeAll { $0.store == nil }
        let draining = snapshot.present.filter { $0.state == .draining }
            .map { ServerInstance(id: $0.id, instance: $0.instance) }
        let regions = snapshot.members.reduce(into: [:]) { $0[$1.id] = $1.region }
        var balancers: Set<NodeID>?
        if server.isJoining, snapshot.hasJoined, let view = snapshot.view,
            !snapshot.own.metadata.reportsServer(of: view)
        {
            balancers = BrokenPaths.awaitedBalancers(among: snapshot.participants, in: view)
        }
        let change = ClusterChange(
            views: views, draining: Set(draining), seesMajority: snapshot.seesMajority,
            regions: regions, balancers: balancers, roster: ServerRoster(snapshot.members))
        run(.cluster(change))
        store?.updateLocalLink()
    }

    private func handle(_ event: LinkEvent) {
        hub.informGossip(event, to: gossip)
        switch event {
        case .up(let link):
            refreshOwnReport()
            run(.linkUp(ServerLink(link)))
        case .incompatible, .broken: break
        case .down(let link, _): run(.linkDown(ServerLink(link)))
        }
    }

    private func receive(_ type: FrameType, _ payload: RawSpan, on link: LinkID, from node: NodeID)
    {
        do throws(WireError) {
            let message = try decoder.decode(type, payload)
            run(.message(message, on: link, from: node))
        } catch {
            hub.closeMisbehavingLink(link, "\(error)")
        }
    }

    private func reportLoad() {
        refreshOwnReport()
        clock.setTimeOfDay(in: &server)
        server.setDelay(loop.delay, now: clock.now)
        loop.pacer.players = server.manager.players
        let usage = server.reporter.ownReport?.status.cpuPermille ?? 0
        loop.pacer.cpuPermille = usage
        run(.report(cpuPermille: usage))
        logRestoredRooms()
        if server.manager.isOverloaded,
            overloads.admit("", now: clock.now) != nil
        {
            logger.warning(
                "new rooms refused: this node is overloaded; add a server, or give it more CPU")
        }
    }

    private func logRestoredRooms() {
        let counters = server.manager.counters
        defer { logged = counters }
        let deleted = counters[.roomsStoredTooLong] - logged[.roomsStoredTooLong]
        let kept = counters[.roomsKeptPastExpiry] - logged[.roomsKeptPastExpiry]
        if deleted + kept > 0 {
            logger.warning(
                "stored rooms expired",
                metadata: [
                    "deleted": "\(deleted)", "kept": "\(kept)",
                    "reason":
                        "they were stored more than a day ago; rooms are kept if a clock may be wrong",
                ])
        }
        guard counters[.roomsRestored] > logged[.roomsRestored] else { return }
        logger.notice(
            "rooms restored",
            metadata: [
                "rooms": "\(counters[.roomsRestored] - logged[.roomsRestored])",
                "dealt-anew": "\(counters[.roomsDealtAnew] - logged[.roomsDealtAnew])",
            ])
    }

    private func refreshOwnReport() { server.reporter.ownReport = reports.own }

    // MARK: Effects

    /// Passes an event to the server and carries out the effects. Calls may nest, because the hub
    /// reports at once the end of a link that an effect closed.
    private func run(_ event: consuming RoomServerEvent) {
        let now = clock.now
        server.handle(event, now: now)
        finish(now: now)
    }

    private func finish(now: Instant) {
        while let effect = server.popEffect() { perform(effect, now: now) }
        if !drainWaiters.isEmpty,
            server.manager.isDrained(hasOtherServer: gossip.snapshot.hasOtherServer)
        {
            completeDrain()
        }
        scheduleTimer(now: now)
        if let parked, server.hasParked { parked.succeed() }
    }

    private func perform(_ effect: RoomServerEffect, now: Instant) {
        switch effect {
        case .sendToGateway(let batch, .local(let gateway)):
            localGateways[gateway]?.deliver(batch.frames)
        case .sendToGateway(let batch, .link(let link)): hub.send(.rooms, batch, on: link)
        case .sendToGateway(_, .disconnected): break
        case .sendToPeer(let batch, _, let link): hub.send(.peers, batch, on: link)
        case .sendToStore(let batch, .local): store?.receive(batch, on: .local)
        case .sendToStore(let batch, let link): hub.send(.store, batch, on: link)
        case .answer(let ticket, let answer):
            matchWaiters?.removeValue(forKey: ticket)?.resume(returning: answer)
        case .send(let type, let payload, let link): hub.send(type, payload.span.bytes, on: link)
        case .closeLink(let link, let reason): hub.closeMisbehavingLink(link, reason)
        case .processBacklog(afterPause: false): processBacklog(now: now)
        case .processBacklog(afterPause: true): processBacklogAfterPause()
        case .findBotMove(let request):
            botWorkers.findMove(request, for: loop) { action in
                self.run(
                    .change { $0.change(request.room) { $0.botMoved(action, at: request.mark) } })
            }
        case .cancelBotMove(let room): botWorkers.cancel(room)
        case .ready: gossip.update { [readiness = server.readiness] in readiness.apply(to: &$0) }
        case .fetchView(let number, let node): gossip.newerView(number, at: node)
        case .confirmAlive(let node): gossip.confirmAlive(node)
        case .sendLoadToLocalGateway(let load, let gateway): localGateways[gateway]?.record(load)
        case .sendToLocalScaler(let message): reports.sendToScaler(.scaler(message))
        case .storeLoad(let load, let node): reports.store(load, of: node)
        case .storeNodeReport(let report): reports.sendToScaler(.report(report))
        case .installedView(let number, let rooms):
            hub.view = number
            logger.debug("view installed", metadata: ["number": "\(number)", "rooms": "\(rooms)"])
        case .adoptedInstance(let number, let rooms):
            logger.warning(
                "continuing as a newer instance",
                metadata: [
                    "instance": "\(number)", "rooms": "\(rooms)",
                    "reason": "other nodes know a newer instance of this node",
                ])
        case .peerOverflowed(let node):
            logger.error(
                "peer sent too many frames at once",
                metadata: ["peer": "\(gossip.snapshot.name(of: node))"])
        case .nameReported(let name, let room): logReport(of: name, in: room, now: now)
        case .brokeInvariant(let room, let rule):
            brokenRule = rule
            logger.error(
                "room broke an invariant", metadata: ["room": "\(room)", "rule": "\(rule)"])
        case .unreadable(let room, let isStored):
            let outcome = isStored ? "the room ends" : "the room continues if it is stored"
            logger.error(
                "room unreadable",
                metadata: [
                    "room": "\(room)", "record": isStored ? "stored" : "copy",
                    "consequence": "\(outcome)",
                ])
        case .committed(let time, let endsPause):
            observer.commit(time)
            if endsPause { observer.pause(time) }
        case .failedOver(let time): observer.failover(time)
        case .note(let note): observer.note(note)
        }
    }

    private func logReport(of name: String, in room: RoomCode, now: Instant) {
        let time = now
        guard let suppressed = reportedNames.admit(name, now: time) else { return }
        logger.warning(
            "name reported",
            metadata: ["name": "\(name)", "room": "\(room)", "suppressed": "\(suppressed)"])
    }

    private func processBacklog(now: Instant) {
        server.setDelay(loop.delay, now: now)
        let end = NIODeadline.now() + Self.turnMax
        clock.setTimeOfDay(in: &server)
        server.handle(.backlog, now: now) { NIODeadline.now() < end }
    }

    private func processBacklogAfterPause() {
        loop.recordBacklog()
        // The loop writes and reads its sockets before it runs a new timer.
        loop.assumeIsolated().scheduleTask(in: .zero) { [self] in
            let now = clock.now
            processBacklog(now: now)
            finish(now: now)
        }
    }

    private func completeDrain() {
        for promise in drainWaiters { promise.succeed(server.manager.holdsNothing) }
        drainWaiters = []
    }

    /// Runs one timer at a time, for the earliest deadline.
    private func scheduleTimer(now: Instant) {
        guard let next = server.nextDeadline, next < (timer?.deadline ?? .never) else { return }
        let deadline =
            next <= now
            ? next
            : next + Self.timerStep - .nanoseconds(next.nanoseconds % Self.timerStep.nanoseconds)
        guard deadline < (timer?.deadline ?? .never) else { return }
        timer?.task.cancel()
        let delay = clock.timeScale.amount(max(.zero, deadline - now))
        let task = loop.assumeIsolated().scheduleTask(in: delay) { [self] in
            timer = nil
            run(.tick)
        }
        timer = (task, deadline)
    }
}
