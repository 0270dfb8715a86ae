public import Core
public import Gossip
public import Keys
public import Logging
public import NIOCore
public import Sockets

/// The links between this node and others, on one event loop.
///
/// `LinkRegistry` decides which links there are, and the hub carries that out with sockets.
///
/// A node dials the links on which it sends, and the peer answers on the same link. Two nodes that
/// dial each other at the same time therefore need no rule for which connection to keep
/// (`docs/decisions/network.md#links`). All methods and callbacks run on the event loop.
public final class LinkHub {
    public let eventLoop: SocketLoop
    private let identity: LinkIdentity
    public let timing: LinkTiming
    let timeScale: TimeScale
    public let limits: LinkLimits
    /// The number of the newest view that this node knows. New links send it in their hello.
    public var view: UInt64 {
        get { registry.view }
        set { registry.view = newValue }
    }
    /// Called for each link event. The callback may call every method of the hub.
    public var onEvent: (LinkEvent) -> Void = { _ in }
    /// The same for each frame, with its payload, its link and its sender.
    public var onFrame: (FrameType, RawSpan, LinkID, NodeID) -> Void = { _, _, _, _ in }
    public internal(set) var counters = Counts()

    private var registry: LinkRegistry
    /// All links that have not ended, whether established or not.
    private var connections: [LinkID: LinkConnection] = [:]
    /// The servers whose links are quiet.
    private var quietPeers: Set<ServerInstance> = []
    private(set) var tls: LinkTLS
    private let sockets: LinkSockets
    /// Keeps its memory from one batch to the next.
    private var batchWriter = WireWriter()
    private var log: LinkLog
    private var generator: Randomness
    private var timer: Scheduled<Void>?
    private var timerAt = Instant.never
    private var delay: LocalDelay
    /// Whether the links keep their instance number when gossip's rises. Both processes of a handover
    /// need the same, or servers would close the links of one.
    package var keepsInstance = false
    package var instance: UInt64 { registry.instance }
    /// The service whose queries the links carry, and this hub's number there.
    private var queries: (service: QueryService, hub: Int)?

    public init(
        eventLoop: SocketLoop, identity: LinkIdentity, keyring: Keyring,
        timing: LinkTiming = LinkTiming(), timeScale: TimeScale = .real,
        limits: LinkLimits = LinkLimits(), generator: Randomness = .system(), logger: Logger
    ) throws(TLSError) {
        eventLoop.preconditionInEventLoop()
        self.eventLoop = eventLoop
        self.identity = identity
        self.timing = timing
        self.timeScale = timeScale
        self.limits = limits
        self.generator = generator
        registry = LinkRegistry(instance: identity.instance, timing: timing, limits: limits)
        sockets = LinkSockets(loop: eventLoop, logger: logger)
        log = LinkLog(logger: logger, throttle: identity.logThrottle)
        delay = LocalDelay(timing)
        tls = try LinkTLS(
            eventLoop: eventLoop, keyring: keyring,
            handshakeTimeMax: timeScale.duration(timing.handshakeMax),
            incomingHandshakesMax: limits.handshakesMax, logger: logger)
    }

    /// The established links.
    public var links: [Link] { connections.values.compactMap(\.link) }

    /// Lets the links carry the queries of admin ports. Must be called before the first link exists.
    package func carry(_ service: QueryService) {
        let bound = NIOLoopBound(self, eventLoop: eventLoop)
        let number = service.attach(on: eventLoop) { frame, link in
            let payload = frame.encode()
            bound.value.send(.query, payload.span.bytes, on: link)
        }
        queries = (service, number)
    }

    /// Replaces the keyring. New links use its active key, and links whose key was removed are
    /// ended.
    public func update(keyring: Keyring) throws(TLSError) {
        try tls.update(keyring: keyring)
        for connection in Array(connections.values) {
            guard let id = connection.keyID, !tls.keys.contains(id) else { continue }
            connection.end(.keyRemoved)
        }
    }

    /// Uses the cluster's new keys. If OpenSSL refuses them, the old ones stay in use.
    public func use(_ keyring: Keyring) {
        do throws(TLSError) {
            try update(keyring: keyring)
        } catch {
            log.logger.error("keys refused for links", metadata: ["reason": "\(error)"])
        }
    }
}

// MARK: - Opening and closing links

extension LinkHub {
    /// Accepts links on this address.
    ///
    /// - Returns: the address. If port 0 was requested, it contains the port that the kernel chose.
    public func listen(on address: Address) -> EventLoopFuture<Address> {
        eventLoop.preconditionInEventLoop()
        return eventLoop.makeCompletedFuture { try sockets.listen(on: address, accept: accept) }
    }

    /// Keeps a link to every present server, and to no other node.
    ///
    /// - Parameters:
    ///   - excluded: the server of this process, which is reached without a link.
    ///   - wanted: limits the links to these servers.
    public func keepLinks(
        to snapshot: ClusterSnapshot, except excluded: NodeID?, only wanted: Set<NodeID>? = nil
    ) {
        eventLoop.preconditionInEventLoop()
        if !keepsInstance { adoptNewerInstance(snapshot.own.instance) }
        log.names = snapshot.members.reduce(into: [:]) { $0[$1.id] = $1.name }
        for member in snapshot.members where member.id != excluded {
            let address = wanted?.contains(member.id) == false ? nil : member.linkAddress
            perform(
                registry.updateMember(
                    member.id, instance: member.instance, status: member.status,
                    modes: member.modes, address: address, now: now))
        }
        guard identity.purpose == .node else { return }
        let servers = snapshot.present.filter { $0.modes.contains(.server) }
        let distant = WatchRing.distant(from: snapshot.own.id, among: servers.map(\.id))
        let quiet = servers.filter { distant.contains($0.id) }
        setQuietPeers(Set(quiet.map { ServerInstance(id: $0.id, instance: $0.instance) }))
    }

    func setQuietPeers(_ servers: Set<ServerInstance>) {
        guard servers != quietPeers else { return }
        quietPeers = servers
        for link in links { updatePings(of: link) }
    }

    private func updatePings(of link: Link) {
        let peer = ServerInstance(id: link.node, instance: link.peer.instance)
        connections[link.id]?.setQuiet(link.peer.purpose == .node && quietPeers.contains(peer))
    }

    func adoptNewerInstance(_ instance: UInt64) { perform(registry.adoptNewerInstance(instance)) }

    /// Keeps a link to this node. A changed address is used from the next attempt on.
    public func setPeer(_ node: NodeID, _ address: Address) {
        eventLoop.preconditionInEventLoop()
        perform(registry.setPeer(node, address, now: now))
    }

    /// Stops dialling this node and closes the link to it. Links that the node dialled remain.
    public func removePeer(_ node: NodeID) {
        eventLoop.preconditionInEventLoop()
        perform(registry.removePeer(node))
    }

    /// Why there is no link to this node. `nil` if there is one or no attempt has ended yet.
    public func lastFailure(of node: NodeID) -> LinkEnding? { registry.lastFailure(of: node) }

    /// Ends a link whose peer sent invalid data, or more than can be stored. Both nodes notice the
    /// end and start again with a new link.
    public func closeMisbehavingLink(_ id: LinkID, _ reason: String) {
        connections[id]?.end(.malformed(reason))
    }

    /// Ends all links in an orderly way and stops accepting and dialling. Completes when all are
    /// closed.
    public func stop() -> EventLoopFuture<Void> {
        eventLoop.preconditionInEventLoop()
        if let queries { queries.service.detach(hub: queries.hub) }
        let closed = sockets.stop()
        perform(registry.stop())
        return closed
    }

    private func perform(_ effects: [LinkRegistry.Effect]) {
        for effect in effects {
            switch effect {
            case .dial(let id, let node, let address): dial(id, node, address)
            case .close(let id, let ending): connections[id]?.end(ending)
            case .report(let links): onEvent(.broken(links))
            }
        }
    }

    private func dial(_ id: LinkID, _ node: NodeID, _ address: Address) {
        let isPatient = registry.isPatient(with: id) || delay.slack > .zero
        let connection = LinkConnection(
            id: id, role: .dialled(node), isPatient: isPatient, hub: self)
        connections[id] = connection
        counters[.linksDialled] += 1
        sockets.connect(connection, to: address, timeout: timeScale.amount(timing.connectMax))
    }

    private func accept(_ channel: OpeningChannel) {
        guard let id = registry.accept() else {
            counters[.linksRefusedAtLimit] += 1
            return channel.close(mode: .all, promise: nil)
        }
        let connection = LinkConnection(id: id, role: .accepted, isPatient: true, hub: self)
        connections[id] = connection
        connection.open(channel)
    }
}

// MARK: - Events of connections

extension LinkHub {
    /// Checks a peer's hello, and closes the links that the new one replaces.
    ///
    /// - Returns: the reason to refuse the peer, or `nil`.
    func admit(_ peer: Hello, on id: LinkID) -> LinkEnding? {
        switch registry.admission(of: LinkEndpoint(peer), on: id) {
        case .refused(let ending): return ending
        case .admitted(let effects):
            perform(effects)
            return nil
        }
    }

    func linkEstablished(_ link: Link) {
        registry.established(link.id, with: LinkEndpoint(link.peer), now: now)
        counters[.linksUp] += 1
        log.up(link, now: now)
        updatePings(of: link)
        if let queries { queries.service.linkUp(link, hub: queries.hub) }
        onEvent(.up(link))
    }

    func received(_ type: FrameType, _ payload: RawSpan, on link: LinkID, from node: NodeID) {
        guard type == .query, let queries else { return onFrame(type, payload, link, node) }
        // A query that can't be decoded times out. Closing the link would pause games.
        guard let frame = try? QueryFrame(decoding: payload) else { return }
        queries.service.receive(frame, on: link, hub: queries.hub, own: NodeID(name: identity.name))
    }

    /// - Parameter link: `nil` if the connection ended before its link was established.
    func connectionEnded(_ connection: LinkConnection, _ link: Link?, _ ending: LinkEnding) {
        connections[connection.id] = nil
        registry.ended(connection.id, ending, now: now, using: &generator)
        if connection.role != .accepted { wake(at: registry.deadline) }
        if ending == .silent { counters[.linksSilent] += 1 }
        if ending == .overflow { counters[.linksOverflowed] += 1 }
        let attempt: Counter = connection.role == .accepted ? .linksRefused : .linksFailed
        counters[link == nil ? attempt : .linksDown] += 1
        if case .versions(let ours, let theirs, let peer) = ending {
            onEvent(.incompatible(peer: peer, ours: ours, theirs: theirs))
        }
        guard let link else { return log.failed(connection, ending, now: now) }
        log.down(link, ending, now: now)
        if ending == .silent, !connection.isQuiet {
            // This node may be the one that is cut off. It must not blame only its neighbours.
            for other in connections.values where other.isQuiet { other.probe() }
        }
        if let queries { queries.service.linkDown(link.id, hub: queries.hub) }
        onEvent(.down(link, ending))
    }
}

// MARK: - Hints for gossip

extension LinkHub {
    /// Informs gossip of a link that was established, refused or lost, and of broken paths.
    public func informGossip(_ event: LinkEvent, to gossip: GossipService) {
        switch event {
        case .up(let link):
            for hint in registry.hintsAfterLinkUp(to: link.node, view: link.peer.view) {
                pass(hint, to: gossip)
            }
        case .down(let link, let ending):
            pass(registry.probeAfterLinkLoss(to: link.node, ending), to: gossip)
        case .incompatible(let peer, let ours, let theirs):
            gossip.linkRefused(by: peer, ours: ours.versions, theirs: theirs.versions)
        case .broken(let links): gossip.report(links, of: ObjectIdentifier(self))
        }
    }

    private func pass(_ hint: GossipHint?, to gossip: GossipService) {
        switch hint {
        case .alive(let node): gossip.confirmAlive(node)
        case .probe(let node): gossip.hint(node)
        case .fetchView(let number, let node): gossip.newerView(number, at: node)
        case nil: break
        }
    }
}

// MARK: - Sending

extension LinkHub {
    /// Sends a frame to a node, at the end of the event loop's tick.
    ///
    /// - Returns: `false` if there is no link, or if its queue is full. In the second case the link
    ///   ends.
    @discardableResult
    public func send(_ type: FrameType, _ payload: ByteBuffer, to node: NodeID) -> Bool {
        send(type, payload.readableBytesSpan, on: connection(to: node))
    }

    @discardableResult
    public func send(_ type: FrameType, _ payload: RawSpan, to node: NodeID) -> Bool {
        send(type, payload, on: connection(to: node))
    }

    /// Sends a frame on a particular link. Used to answer a request on the link that it came on.
    @discardableResult
    public func send(_ type: FrameType, _ payload: RawSpan, on id: LinkID) -> Bool {
        send(type, payload, on: connections[id])
    }

    /// Sends frames in as few batches as possible.
    package func send<Frame>(_ type: FrameType, _ batch: FrameBatch<Frame>, on id: LinkID?) {
        let connection = id.flatMap { connections[$0] }
        batch.encode(using: &batchWriter) { _ = send(type, $0, on: connection) }
    }

    /// The link on which frames to this node are sent.
    package func link(to node: NodeID) -> LinkID? { registry.link(to: node) }

    /// Whether there is a link on which frames to this node can be sent.
    public func isUp(_ node: NodeID) -> Bool { registry.link(to: node) != nil }

    private func connection(to node: NodeID) -> LinkConnection? {
        registry.link(to: node).flatMap { connections[$0] }
    }

    private func send(
        _ type: FrameType, _ payload: RawSpan, on connection: LinkConnection?
    ) -> Bool {
        if connection?.send(type, payload) == true { return true }
        counters[.framesUnsent] += 1
        return false
    }
}

// MARK: - Time

extension LinkHub {
    /// The monotonic clock.
    var now: Instant { timeScale.instant(eventLoop.now) }

    var hello: Hello {
        Hello(
            protocols: identity.protocols, cluster: identity.cluster,
            name: identity.name, instance: registry.instance, view: view, purpose: identity.purpose,
            loop: identity.loop)
    }

    /// Schedules a check of the deadlines for this time, but not before the next timer tick.
    func wake(at deadline: Instant) {
        guard deadline < timerAt else { return }
        let time = max(deadline, now.advanced(by: timing.tick))
        guard time < timerAt else { return }
        timer?.cancel()
        timerAt = time
        timer = eventLoop.assumeIsolated().scheduleTask(deadline: timeScale.deadline(time)) {
            self.timerFired()
        }
    }

    private func timerFired() {
        timer = nil
        let now = now
        delay.record(lateness: now - timerAt, now: now)
        // Keeps the links from setting the timer one after another.
        timerAt = now
        var next = Instant.never
        for connection in connections.values {
            connection.tick(slack: delay.slack, now: now)
            connection.pingEarly(now: now)
            next = min(next, connection.deadline)
        }
        if registry.deadline <= now { perform(registry.tick(now: now)) }
        timerAt = .never
        wake(at: min(next, registry.deadline))
    }
}
