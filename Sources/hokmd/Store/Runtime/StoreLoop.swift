internal import Core
internal import Gossip
internal import Link
internal import Logging
internal import NIOCore
internal import Sockets
internal import StoreMessages
internal import StoreReplication

/// Runs a `StoreNode` on an event loop, with its links and its disk. Confined to that loop.
final class StoreLoop: LocalStore {
    /// Receives a command's reply, if it has one, and `StoreStatus.servingView` at that time.
    typealias Answer = (StoreReply?, _ servingView: UInt64?) -> Void

    private enum Phase {
        case new
        case running(ClusterSubscription)
        case closed
    }

    private let hub: LinkHub
    private let disk: StoreThread
    private let gossip: GossipService
    private let log: Logger
    private var node: StoreNode
    private var phase = Phase.new
    private var isFileOpen = false
    private var cluster: ClusterUpdate?
    /// The servers to which the store needs links.
    private var servers: Set<NodeID> = []
    /// The server of this process, and its instance while it is linked.
    private var local: (rooms: any LocalServer, linked: ServerInstance?)?
    private var timer: (task: Scheduled<Void>, deadline: Instant)?
    private var submitted: (last: UInt64, answers: [UInt64: Answer]) = (0, [:])
    private var drained: EventLoopPromise<Void>?

    init(hub: LinkHub, disk: StoreThread, gossip: GossipService, log: Logger) {
        self.hub = hub
        self.disk = disk
        self.gossip = gossip
        self.log = log
        let own = gossip.snapshot.own
        node = StoreNode(
            ServerInstance(id: own.id, instance: own.instance), stamp: .random(in: 1 ... .max))
        if disk.meter.database != nil { node.useDatabase(watermark: disk.formerWatermark) }
        // Gossip gets no hints: the other links of this node and of the server give enough.
        hub.onEvent = { [unowned self] in handle($0) }
        hub.onFrame = { [unowned self] type, payload, link, _ in receive(type, payload, on: link) }
    }

    private var loop: SocketLoop { hub.eventLoop }
    private var bound: NIOLoopBound<StoreLoop> { NIOLoopBound(self, eventLoop: loop) }

    // MARK: Start and stop

    /// The node takes part at once, so that a primary whose disk hangs can name another one.
    func open(hasFile: Bool, _ opened: EventLoopPromise<Void>) {
        guard case .new = phase else { return opened.succeed() }
        isFileOpen = hasFile || gossip.snapshot.view?.store != nil
        if isFileOpen { disk.open { opened.succeed() } } else { opened.succeed() }
        phase = .running(gossip.subscribe(on: loop) { [bound] in bound.value.handle($0) })
    }

    func drain(_ promise: EventLoopPromise<Void>) {
        guard case .running = phase else { return promise.succeed() }
        drained = promise
        promise.futureResult.assumeIsolated().whenComplete { _ in self.logDrain() }
        run { $0.beginStop(now: $1) }
    }

    /// The last replicas stay listed, and the store continues when they return.
    private func logDrain() {
        let snapshot = gossip.snapshot
        let hasSpare = snapshot.heirs.contains { !snapshot.replicas.contains($0.id) }
        guard snapshot.replicas.contains(snapshot.own.id), hasSpare else { return }
        log.error(
            "replica leaves without a successor",
            metadata: [
                "reason": "no other disk has caught up in time",
                "consequence": "the store may wait for this node; keep its state-dir",
            ])
    }

    func close(_ promise: EventLoopPromise<Void>) {
        switch exchange(&phase, with: .closed) {
        case .closed: return promise.succeed()
        case .running(let subscription): subscription.cancel()
        case .new: break
        }
        timer?.task.cancel()
        disk.meter.record(StoreStatus())
        let unlinked = hub.stop()
        guard isFileOpen else { return unlinked.cascade(to: promise) }
        disk.close { unlinked.cascade(to: promise) }
    }

    // MARK: This process

    func submit(_ commands: [StoreCommand], _ answer: @escaping Answer) {
        guard case .running = phase else { return answer(nil, nil) }
        let numbered = commands.map { command in
            submitted.last += 1
            let number = submitted.last
            submitted.answers[number] = answer
            return (number: number, command: command)
        }
        run { $0.submit(numbered, now: $1) }
    }

    func endImport(in view: UInt64) { run { $0.endImport(in: view, now: $1) } }

    func attach(_ rooms: any LocalServer) {
        local = (rooms, nil)
        rooms.attach(self)
        updateLocalLink()
    }

    func updateLocalLink() {
        guard case .running = phase, let (rooms, linked) = local else { return }
        let wanted = servers.contains(rooms.presentInstance.id) ? rooms.presentInstance : nil
        guard wanted != linked else { return }
        if linked != nil {
            local?.linked = nil
            rooms.storeLink(isUp: false)
            run { $0.linkDown(.local, now: $1) }
        }
        guard let wanted else { return }
        local?.linked = wanted
        // Both sides have the link before the effects of either are carried out.
        node.linkUp(.local, to: wanted, now: disk.now)
        rooms.storeLink(isUp: true)
        run { _, _ in }
    }

    // MARK: Events

    func receive(_ batch: FrameBatch<StoreFrame>, on link: LinkID) {
        run { $0.receive(batch, on: link, now: $1) }
    }

    private func receive(_ type: FrameType, _ payload: RawSpan, on link: LinkID) {
        guard type == .store else { return }
        do throws(WireError) {
            receive(try FrameBatch<StoreFrame>(decoding: payload), on: link)
        } catch { hub.closeMisbehavingLink(link, "\(error)") }
    }

    private func handle(_ event: LinkEvent) {
        switch event {
        case .up(let link):
            run {
                $0.linkUp(
                    link.id, to: ServerInstance(id: link.node, instance: link.peer.instance),
                    now: $1)
            }
        case .down(let link, _): run { $0.linkDown(link.id, now: $1) }
        case .incompatible, .broken: break
        }
    }

    private func handle(_ update: ClusterUpdate) {
        guard case .running = phase else { return }
        let before = exchange(&cluster, with: update)
        let snapshot = update.snapshot
        if update.keyring != before?.keyring {
            hub.use(update.keyring)
            disk.use(update.keyring)
        }
        if !isFileOpen, snapshot.view?.store != nil {
            isFileOpen = true
            disk.open {}
            disk.use(update.keyring)
        }
        if snapshot.replicaNames != (before?.snapshot.replicaNames ?? []) {
            let names = snapshot.replicaNames.joined(separator: ",")
            log.info("store replicas", metadata: ["nodes": "\(names)"])
        }
        hub.view = snapshot.view?.number ?? 0
        let roster = StoreRoster(snapshot.members)
        run {
            $0.update(
                view: snapshot.view, roster: roster, seesMajority: snapshot.seesMajority, now: $1)
        }
        for case .dismissed(let id) in update.events { run { $0.dismiss(id, now: $1) } }
        hub.keepLinks(to: snapshot, except: snapshot.own.id, only: servers)
        updateLocalLink()
    }

    // MARK: Effects

    /// Passes an event to the store and carries out the effects. Calls may nest.
    private func run(_ event: (inout StoreNode, _ now: Instant) -> Void) {
        guard case .running = phase else { return }
        event(&node, disk.now)
        disk.meter.record(node.status)
        while let effect = node.popEffect() { perform(effect) }
        scheduleTimer()
        if node.hasStopped { drained.take()?.succeed() }
    }

    private func perform(_ effect: StoreEffect) {
        switch effect {
        case .send(let batch, .local):
            if let (rooms, linked) = local, linked != nil { rooms.receive(fromStore: batch) }
        case .send(let batch, let link): hub.send(.store, batch, on: link)
        case .run(let job):
            disk.run(job) { [bound] result in
                bound.eventLoop.execute { bound.value.run { $0.finished(result, now: $1) } }
            }
        case .deliver(let entry): deliver(entry)
        case .request(let request): gossip.request(request)
        // Only a change of the cluster has this effect, and its handler updates the links.
        case .link(let servers): self.servers = servers
        case .fetchView(let number, let node): gossip.newerView(number, at: node)
        case .answered(let number, let reply):
            submitted.answers.removeValue(forKey: number)?(reply, node.status.servingView)
        }
    }

    private func deliver(_ entry: SiteEntry) {
        let bound = bound
        let meter = disk.meter
        let key = entry.key
        disk.site?.sender.send(id: entry.webhookID, body: entry.body) { outcome in
            meter.record(outcome)
            bound.eventLoop.execute { bound.value.run { $0.delivered(key, outcome, now: $1) } }
        }
    }

    private func scheduleTimer() {
        guard let next = node.nextDeadline, next < (timer?.deadline ?? .never) else { return }
        timer?.task.cancel()
        let delay = gossip.timeScale.amount(max(.zero, next - disk.now))
        let task = loop.assumeIsolated().scheduleTask(in: delay) {
            self.timer = nil
            self.run { $0.advance(to: $1) }
        }
        timer = (task, next)
    }
}
