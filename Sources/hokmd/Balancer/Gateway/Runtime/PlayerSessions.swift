public import Core
public import Game
public import Gossip
public import Keys
public import Link
public import NIOCore
internal import Platform
public import PlayerProtocol
public import RoomMessages
public import Sockets

/// The players' sessions of one event loop. It drives a `GatewayServer` and sends the resulting
/// frames to the servers, once per event-loop tick. Used on that loop only.
public final class PlayerSessions: SessionSource, Flushable {
    private let loop: ConnectionLoop
    private let servers: any ServerPort
    private let moderation: Moderation
    let note: @Sendable (RoomNote) -> Void
    private var gateway: GatewayServer
    private var sockets: [SessionID: any SessionSocket] = [:]
    private var generator = SystemRandomNumberGenerator()
    private var overload = OverloadGate()
    private var isFlushScheduled = false

    /// The other loops keep about as many as the fewest, and wake for each of their messages. The most take half
    /// of a core if each table moves once a second.
    private static let attractingPlayers = 10..<10_000
    /// So many wait for about 50 ms. Shorter queues come and go while a loop keeps up with the arrivals.
    private static let attractingHandshakesMax = 32

    /// - Parameters:
    ///   - servers: sends frames to all servers; used by this loop only.
    ///   - hold: how long a player's socket is kept open while the room is unreachable.
    ///   - moderation: shared by all loops; `nil` gives this loop its own.
    ///   - note: receives what happens to sessions in rooms.
    public init(
        loop: ConnectionLoop, servers: any ServerPort, tokens: SeatTokens, hold: Duration,
        moderation: Moderation? = nil, authenticator: Authenticator = .off,
        note: @escaping @Sendable (RoomNote) -> Void = { _ in }
    ) {
        self.note = note
        self.moderation = moderation ?? Moderation(limits: loop.limits)
        self.loop = loop
        self.servers = servers
        loop.eventLoop.pacer.interval = TurnPacer.entranceInterval
        gateway = GatewayServer(
            sessions: SessionTable(
                firstID: generator.next(), tokens: tokens, hold: hold, authenticator: authenticator)
        )
    }

    /// Whether this loop should serve the new connections of the other loops too. That ends before it would refuse
    /// a table, and in a rush all loops make handshakes.
    var attractsPlayers: Bool {
        Self.attractingPlayers.contains(loop.eventLoop.pacer.players)
            && loop.eventLoop.waitingHandshakes <= Self.attractingHandshakesMax
            && loop.limits.overload.hasHeadroom(at: loop.eventLoop.delay) && !overload.isRecovering
    }

    public func session(for address: SocketAddress?, now: Instant) -> PlayerSession {
        let monitor = SessionMonitor(
            address: address.flatMap { Address($0) }, moderation: moderation,
            counters: loop.counters,
            refusals: loop.refusals)
        return PlayerSession(id: gateway.sessions.newID(), sessions: self, monitor: monitor)
    }

    public func echo(_ room: RoomCode, now: Instant) -> RoomEchoSession {
        RoomEchoSession(id: gateway.sessions.newID(), room: room, sessions: self)
    }

    fileprivate func performEffects() {
        perform(gateway.sessions.queue)
        gateway.sessions.clearEffects()
        guard gateway.sessions.hasOutgoing, !isFlushScheduled else { return }
        isFlushScheduled = true
        loop.eventLoop.flushLater(self)
    }

    private func perform(_ queue: EffectQueue) {
        for run in queue.runs {
            guard let socket = sockets[run.session] else { continue }
            for place in run.places { socket.perform(queue.all[place]) }
            if let time = run.wake { socket.wake(at: time) }
        }
    }

    package func flush() {
        isFlushScheduled = false
        for (node, frames) in gateway.sessions.takeOutgoing() { servers.send(frames, to: node) }
    }
}

// MARK: - From players

extension PlayerSessions {
    func open(_ session: PlayerSession, mayOnlyReturn: Bool, now: Instant) {
        sockets[session.id] = session
        loop.eventLoop.pacer.players += 1
        gateway.sessions.open(session.id, mayOnlyReturn: mayOnlyReturn, now: now)
        performEffects()
    }

    func openEcho(_ session: RoomEchoSession, room: RoomCode, now: Instant) {
        sockets[session.id] = session
        gateway.sessions.openEcho(session.id, room: room, now: now)
        performEffects()
    }

    func received(_ text: RawSpan, from session: PlayerSession, now: Instant) {
        overload.update(
            delay: loop.eventLoop.delay, players: sockets.count, limit: loop.limits.overload,
            now: now)
        gateway.sessions.setLoad(
            isOverloaded: overload.isClosed,
            hasHandshakeQueue: loop.eventLoop.waitingHandshakes > 0)
        gateway.sessions.setStoodStill(loop.hasJustThawed(now: now))
        gateway.sessions.received(
            text, from: session.id, now: now, wallClock: SystemClock.milliseconds,
            using: &generator, screen: { session.screen($0, of: $1, now: now) },
            allowsBadToken: { session.monitor.allowsBadToken(now: now) })
        performEffects()
    }

    func received(echo payload: RawSpan, isBinary: Bool, from id: SessionID) {
        gateway.sessions.received(echo: payload, isBinary: isBinary, from: id)
        performEffects()
    }

    func tick(_ id: SessionID, now: Instant) {
        gateway.sessions.tick(id, now: now)
        performEffects()
    }

    func heard(_ id: SessionID, now: Instant) {
        gateway.sessions.heard(id, now: now)
        performEffects()
    }

    func report(isSilent: Bool, of id: SessionID) {
        gateway.sessions.report(isSilent: isSilent, of: id)
        performEffects()
    }

    func hasLostRoom(_ id: SessionID) -> Bool { gateway.sessions.hasLostRoom(id) }

    func askToMove(_ id: SessionID) {
        gateway.sessions.askToMove(id, wallClock: SystemClock.milliseconds)
        performEffects()
    }

    func closed(_ id: SessionID) {
        gateway.sessions.closed(id)
        if sockets.removeValue(forKey: id) is PlayerSession { loop.eventLoop.pacer.players -= 1 }
        performEffects()
    }
}

// MARK: - From servers

extension PlayerSessions {
    var reachableServers: Set<NodeID> { gateway.sessions.router.reachable }
    var viewNumber: UInt64 { gateway.viewNumber }
    var reportReceiver: NodeID? { gateway.reportReceiver }

    /// Handles a frame from the link to a server.
    func receive(_ type: FrameType, _ payload: RawSpan, from node: NodeID) -> GatewayServer
        .LinkEffect?
    {
        defer { performEffects() }
        return gateway.receive(type, payload, from: node, now: loop.now, using: &generator)
    }

    /// Handles frames from the server in this process.
    public func receive(_ frames: [RoomFrame], from node: NodeID) {
        gateway.sessions.receive(frames, from: node, now: loop.now, using: &generator)
        performEffects()
    }

    public func linkUp(_ node: NodeID, capabilities: Capabilities = []) {
        gateway.linkUp(node, capabilities: capabilities, now: loop.now)
        performEffects()
    }

    public func linkDown(_ node: NodeID) {
        gateway.linkDown(node, now: loop.now)
        performEffects()
    }

    public func install(_ view: View, region: String = "") {
        gateway.sessions.setRegion(region)
        gateway.install(view, now: loop.now)
        performEffects()
    }

    func setCutOff(_ isCutOff: Bool) {
        gateway.sessions.setCutOff(isCutOff, now: loop.now)
        performEffects()
    }

    /// Uses the seat tokens of the cluster's new keys.
    public func use(_ keyring: Keyring) {
        gateway.use(keyring)
    }

    /// Opens all new rooms on this server, whatever its share is.
    public func pinNewRooms(to server: NodeID) { gateway.sessions.pinNewRooms(to: server) }

    /// Stores the latest load report of a server.
    public func record(_ load: NodeReport.Load, of node: NodeID) {
        gateway.sessions.record(load, of: node)
    }

    /// Returns the port through which a server in this process sends frames to these sessions.
    public func port(of node: NodeID) -> any GatewayPort {
        SessionsPort(
            sessions: NIOLoopBound(self, eventLoop: loop.eventLoop), node: node,
            eventLoop: loop.eventLoop)
    }
}

/// Passes frames from the rooms of this process to the sessions' event loop.
private struct SessionsPort: GatewayPort {
    let sessions: NIOLoopBound<PlayerSessions>
    let node: NodeID
    let eventLoop: any EventLoop

    func deliver(_ frames: [RoomFrame]) {
        eventLoop.execute { sessions.value.receive(frames, from: node) }
    }

    func record(_ load: NodeReport.Load) {
        eventLoop.execute { sessions.value.record(load, of: node) }
    }
}

/// Sends the frames of a gateway's event loop to the servers, once per tick.
///
/// Called on that loop. An implementation MUST keep the order of the frames to one server, or
/// report the link as down.
public protocol ServerPort {
    func send(_ frames: [GatewayFrame], to node: NodeID)
}

/// The socket of a session, as `PlayerSessions` uses it.
protocol SessionSocket: AnyObject {
    func perform(_ effect: SessionEffect)
    func wake(at time: Instant)
}
