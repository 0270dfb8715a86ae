public import Core
public import Gossip
public import Logging
public import NIOCore

/// The links between this node and others, on one event loop.
///
/// A node dials the links on which it sends, and the peer answers on the same link. Two nodes that
/// dial each other at the same time therefore need no rule for which connection to keep
/// (`docs/decisions/links.md`). All methods and callbacks run on the event loop.
public final class LinkHub {
    public let eventLoop: any EventLoop
    public internal(set) var identity: LinkIdentity
    public let timing: LinkTiming
    let timeScale: TimeScale
    public let limits: LinkLimits
    /// The number of the newest view that this node knows. New links send it in their hello.
    public var view: UInt64 = 0
    /// Called for each link event and frame. The callback may call every method of the hub.
    public var onEvent: (LinkEvent) -> Void = { _ in }
    public internal(set) var counters = LinkCounters()

    /// Incoming and outgoing handshakes are limited separately, so that a flood of incoming ones
    /// does not delay the outgoing ones.
    let accepting: TLSLoop
    let dialling: TLSLoop
    /// The link keys of the current keyring. A handshake may have started with an earlier one.
    private(set) var keys: LinkKeys
    var acceptingContext: TLSContext
    var diallingContext: TLSContext
    /// Of the links that this hub opens.
    let meter = TrafficMeter()
    let logger: Logger
    var throttle = LogThrottle()
    var generator: Randomness

    var peers: [NodeID: LinkPeer] = [:]
    /// All links that have not ended, whether established or not.
    var connections: [LinkID: LinkConnection] = [:]
    /// The established links that this node dialled.
    var ways: [NodeID: LinkConnection] = [:]
    var acceptedCount = 0
    var listener: (any Channel)?
    var openChannels = 0
    var stopped: EventLoopPromise<Void>?

    private var lastID: UInt64 = 0
    private var waitingForFlush: [LinkConnection] = []
    private var flushing: [LinkConnection] = []
    private var waitingForEnd: [(LinkConnection, LinkEnding)] = []
    private var willFlush = false
    private var timer: Scheduled<Void>?
    private var timerAt = Instant.never

    public init(
        eventLoop: any EventLoop, identity: LinkIdentity, keyring: Keyring,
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
        self.logger = logger
        keys = LinkKeys(keyring: keyring)
        acceptingContext = try TLSContext.accepting(keys)
        diallingContext = try TLSContext.dialling(keys)
        var handshakes = TLSLimits()
        handshakes.handshakeTimeMax = timeScale.duration(timing.handshakeMax)
        handshakes.handshakeBytesMax = 8 << 10
        dialling = TLSLoop(eventLoop: eventLoop, limits: handshakes, logger: logger)
        handshakes.handshakesMax = limits.handshakesMax
        accepting = TLSLoop(eventLoop: eventLoop, limits: handshakes, logger: logger)
    }

    /// Counters of the incoming and the outgoing TLS handshakes.
    public var handshakeCounters: (accepted: TLSCounters, dialled: TLSCounters) {
        (accepting.counters, dialling.counters)
    }

    /// The established links.
    public var links: [Link] { connections.values.compactMap(\.link) }

    /// Replaces the keyring. New links use its primary key, and links whose key was removed are
    /// ended.
    public func update(keyring: Keyring) throws(TLSError) {
        let keys = LinkKeys(keyring: keyring)
        let contexts = (try TLSContext.accepting(keys), try TLSContext.dialling(keys))
        (acceptingContext, diallingContext) = contexts
        self.keys = keys
        for connection in Array(connections.values) {
            guard let id = connection.keyID, !keys.contains(id) else { continue }
            connection.end(.keyRemoved)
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
        send(type, payload, on: ways[node])
    }

    @discardableResult
    public func send(_ type: FrameType, _ payload: RawSpan, to node: NodeID) -> Bool {
        send(type, payload, on: ways[node])
    }

    /// Sends a frame on a particular link. Used to answer a request on the link that it came on.
    @discardableResult
    public func send(_ type: FrameType, _ payload: ByteBuffer, on id: LinkID) -> Bool {
        send(type, payload, on: connections[id])
    }

    @discardableResult
    public func send(_ type: FrameType, _ payload: RawSpan, on id: LinkID) -> Bool {
        send(type, payload, on: connections[id])
    }

    /// Whether there is a link on which frames to this node can be sent.
    public func isUp(_ node: NodeID) -> Bool { ways[node] != nil }

    private func send(
        _ type: FrameType, _ payload: ByteBuffer, on connection: LinkConnection?
    ) -> Bool {
        guard let connection, connection.admit(type, payloadBytes: payload.readableBytes) else {
            counters.framesUnsent += 1
            return false
        }
        connection.append(type, payload)
        return true
    }

    private func send(
        _ type: FrameType, _ payload: RawSpan, on connection: LinkConnection?
    ) -> Bool {
        guard let connection, connection.admit(type, payloadBytes: payload.byteCount) else {
            counters.framesUnsent += 1
            return false
        }
        connection.append(type, payload)
        return true
    }

    func flushLater(_ connection: LinkConnection) {
        waitingForFlush.append(connection)
        finishTickLater()
    }

    func finishLater(_ connection: LinkConnection, _ ending: LinkEnding) {
        waitingForEnd.append((connection, ending))
        finishTickLater()
    }

    private func finishTickLater() {
        guard !willFlush else { return }
        willFlush = true
        eventLoop.assumeIsolated().execute { self.finishTick() }
    }

    private func finishTick() {
        willFlush = false
        // The two lists are swapped, so that both keep their memory and a link that is added during
        // a flush waits for the next tick.
        swap(&waitingForFlush, &flushing)
        for connection in flushing { connection.flush() }
        flushing.removeAll(keepingCapacity: true)
        let ends = waitingForEnd
        waitingForEnd.removeAll()
        for (connection, ending) in ends { connection.finish(ending) }
    }
}

// MARK: - Time

extension LinkHub {
    /// The monotonic clock.
    var now: Instant { timeScale.instant(eventLoop.now) }

    func nextID() -> LinkID {
        lastID += 1
        return LinkID(lastID)
    }

    var hello: Hello {
        Hello(
            protocols: identity.protocols, cluster: identity.cluster, name: identity.name,
            instance: identity.instance, view: view, purpose: identity.purpose,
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
        timerAt = .never
        let now = now
        for connection in Array(connections.values) { connection.tick(now: now) }
        for connection in connections.values { connection.pingAlong(now: now) }
        redial(now: now)
        var next = Instant.never
        for connection in connections.values { next = min(next, connection.deadline) }
        for peer in peers.values { next = min(next, peer.redial.deadline) }
        wake(at: next)
    }
}
