internal import Core
internal import Delivery
internal import Game
internal import Gossip
internal import Link
internal import Logging
internal import NIOCore
internal import Sockets
internal import Store

/// Runs a `Keeper` on an event loop, with its links and its store, and connects the node's ledger
/// to these links. Confined to that loop.
final class KeeperLoop {
    private let hub: LinkHub
    /// Gets no event before the store is loaded.
    private var keeper: Keeper
    private let store: KeeperStore
    private let ledger: LedgerService?
    private let gossip: GossipService
    private let clock: Clock
    private var keyring: Keyring?
    private var firstView: ClusterSubscription?
    private var subscription: ClusterSubscription?
    private var snapshot: ClusterSnapshot?
    /// The servers to which the keeper wants links.
    private var servers: Set<NodeID> = []
    /// The server of this process, and its instance while it is linked.
    private var local: (rooms: RoomsLoop, linked: ServerInstance?)?
    private var timer: (task: Scheduled<Void>, deadline: Milliseconds)?
    private var stopped: EventLoopPromise<Void>?

    init(hub: LinkHub, store: KeeperStore, ledger: LedgerService?, gossip: GossipService) {
        (self.hub, self.store, self.ledger, self.gossip) = (hub, store, ledger, gossip)
        clock = Clock(timeScale: gossip.timeScale)
        keeper = Keeper(node: gossip.snapshot.own.id, hasDisk: false)
        // Gossip gets no hints: the other links of this node and of the server give enough.
        hub.onEvent = { [unowned self] in handle($0) }
        hub.onFrame = { [unowned self] type, payload, link, _ in receive(type, payload, on: link) }
    }

    private var loop: SocketLoop { hub.eventLoop }

    var totals: KeeperTotals {
        var totals = store.totals
        (totals.rooms, totals.orphans) = (keeper.roomCount, keeper.orphanCount)
        totals.isInUse = totals.folder != nil && (!servers.isEmpty || totals.rooms > 0)
        return totals
    }

    // MARK: Start and stop

    /// Starts the keeper at the first view, which shows whether its file is needed. Completes the
    /// promise when the keeper has the state of the cluster, or at once without a view.
    func open(_ opened: EventLoopPromise<Void>) {
        let bound = NIOLoopBound(self, eventLoop: loop)
        firstView = gossip.subscribe(on: loop) { update in
            guard let view = update.snapshot.view else { return opened.succeed() }
            guard let subscription = bound.value.firstView.take() else { return }
            subscription.cancel()
            bound.value.start(in: view, opened)
        }
    }

    private func start(in view: View, _ opened: EventLoopPromise<Void>) {
        guard stopped == nil else { return opened.succeed() }
        store.open(as: gossip.snapshot.own.id, loads: view.hasKeepers) { [self] loaded in
            guard stopped == nil else { return opened.succeed() }
            keeper = loaded
            let bound = NIOLoopBound(self, eventLoop: loop)
            ledger?.start { effects in
                bound.eventLoop.execute { effects.forEach(bound.value.perform) }
            }
            subscription = gossip.subscribe(on: loop) {
                bound.value.handle($0)
                opened.succeed()
            }
        }
    }

    /// - Parameters:
    ///   - time: how long the servers and the disk may take.
    ///   - flushes: whether the servers are asked for their last records.
    func stop(within time: TimeAmount, flushes: Bool) -> EventLoopFuture<Void> {
        let (stopped, closed) = (loop.makePromise(of: Void.self), loop.makePromise(of: Void.self))
        self.stopped = stopped
        loop.scheduleTask(in: time) {
            stopped.succeed()
            closed.succeed()
        }
        if flushes { run { $0.beginStop(now: $1) } } else { stopped.succeed() }
        stopped.futureResult.assumeIsolated().whenComplete { [self] _ in
            subscription?.cancel()
            timer?.task.cancel()
            let rooms = keeper.roomCount
            keeper = Keeper(node: gossip.snapshot.own.id, hasDisk: false)
            let ledgerClosed = loop.makePromise(of: Void.self)
            ledger?.close { ledgerClosed.succeed() } ?? ledgerClosed.succeed()
            hub.stop().and(store.close(rooms: rooms)).and(ledgerClosed.futureResult)
                .whenComplete { _ in closed.succeed() }
        }
        return closed.futureResult
    }

    // MARK: The server of this process

    func attach(_ rooms: RoomsLoop) {
        local = (rooms, nil)
        rooms.keeper = self
        updateLocalLink()
    }

    /// Links the keeper to the present instance of the local server, if it wants that link.
    func updateLocalLink() {
        guard let (rooms, linked) = local else { return }
        let wanted = servers.contains(rooms.instance.id) ? rooms.instance : nil
        guard wanted != linked else { return }
        local?.linked = wanted
        if linked != nil {
            keeper.linkDown(.local)
            ledger?.submit(.linkDown(.local))
            rooms.localLink(.keeper, isUp: false)
        }
        guard let wanted else { return }
        // Both sides have the link before the effects of either are carried out.
        keeper.linkUp(.local, to: wanted, now: clock.now)
        ledger?.submit(.linkUp(.local, server: wanted.id))
        rooms.localLink(.keeper, isUp: true)
        run { _, _ in }
    }

    func receive(_ batch: FrameBatch<FeedFrame>, on link: LinkID) {
        run { $0.receive(batch, on: link, now: $1) }
    }

    func receive(_ batch: FrameBatch<LedgerFrame>, on link: LinkID) {
        ledger?.submit(.received(batch, on: link))
    }

    // MARK: Events

    private func handle(_ update: ClusterUpdate) {
        if update.keyring != keyring {
            keyring = update.keyring
            hub.use(update.keyring)
            store.use(update.keyring)
        }
        let snapshot = update.snapshot
        self.snapshot = snapshot
        hub.view = snapshot.view?.number ?? 0
        let roster = KeeperRoster(snapshot.members)
        if let view = snapshot.view {
            ledger?.submit(
                .cluster(view, isKeeper: roster.keepers(in: view).contains(snapshot.own.id)))
        }
        run { $0.update(view: snapshot.view, roster: roster, now: $1) }
        for case .dismissed(let node) in update.events
        where snapshot[node]?.status.isPresent != true {
            run { $0.recordEnd(of: [node], now: $1) }
        }
        keepLinks()
    }

    private func handle(_ event: LinkEvent) {
        switch event {
        case .up(let link):
            ledger?.submit(.linkUp(link.id, server: link.node))
            run { $0.linkUp(link.id, to: ServerLink(link).peer, now: $1) }
        case .down(let link, _):
            ledger?.submit(.linkDown(link.id))
            run { keeper, _ in keeper.linkDown(link.id) }
        case .incompatible, .broken: break
        }
    }

    private func receive(_ type: FrameType, _ payload: RawSpan, on link: LinkID) {
        do throws(WireError) {
            if type == .feed { receive(try FrameBatch<FeedFrame>(decoding: payload), on: link) }
            if type == .ledger { receive(try FrameBatch<LedgerFrame>(decoding: payload), on: link) }
        } catch {
            hub.closeMisbehavingLink(link, "\(error)")
        }
    }

    // MARK: Effects

    /// Passes an event to the keeper and carries out the effects. Calls may nest.
    private func run(_ event: (inout Keeper, _ now: Milliseconds) -> Void) {
        let now = clock.now
        event(&keeper, now)
        while let effect = keeper.popEffect() { perform(effect) }
        scheduleTimer(now: now)
        if keeper.hasStopped { stopped?.succeed() }
    }

    private func perform(_ effect: KeeperEffect) {
        switch effect {
        case .send(let batch, .local): local?.rooms.receiveLocally(.keeper(batch))
        case .send(let batch, let link): hub.send(.keeper, batch, on: link)
        case .write(let write):
            store.write(write) { [self] hasSucceeded in
                // `stop` may have replaced the keeper that asked for this write.
                guard keeper.disk != .absent else { return }
                run { $0.written(hasSucceeded: hasSucceeded, now: $1) }
            }
        case .link(let servers):
            self.servers = servers
            keepLinks()
        case .fetchView(let number, let node): gossip.newerView(number, at: node)
        case .putFileAside: store.putAside()
        case .discardedForeignRooms: store.discarded("rooms.db belongs to another cluster")
        }
    }

    private func perform(_ effect: LedgerEffect) {
        switch effect {
        case .send(let batch, .local):
            if let (rooms, linked) = local, linked != nil { rooms.receiveLocally(.ledger(batch)) }
        case .send(let batch, let link): hub.send(.ledger, batch, on: link)
        case .needsLinks(let isNeeded): run { $0.holdLinks(isNeeded, now: $1) }
        case .deliver: break
        }
    }

    private func keepLinks() {
        if let snapshot { hub.keepLinks(to: snapshot, except: snapshot.own.id, only: servers) }
        updateLocalLink()
    }

    private func scheduleTimer(now: Milliseconds) {
        guard let next = keeper.nextDeadline, next < timer?.deadline ?? .max else { return }
        timer?.task.cancel()
        let task = loop.assumeIsolated().scheduleTask(in: clock.amount(max(0, next - now))) {
            self.timer = nil
            self.run { $0.advance(to: $1) }
        }
        timer = (task, next)
    }
}
