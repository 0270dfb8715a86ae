public import Core
public import Game
internal import Glibc
public import Gossip
public import Link
public import NIOCore
public import PlayerProtocol

/// The players' sessions of one event loop. It drives their `SessionTable` and sends the resulting
/// frames to the servers, once per event-loop tick. Used on that loop only.
public final class PlayerSessions: SessionSource {
    private let loop: ConnectionLoop
    private let servers: any ServerPort
    private var table: SessionTable
    private var sockets: [SessionID: any SessionSocket] = [:]
    private var generator = SystemRandomNumberGenerator()
    private var willHandOver = false

    /// - Parameters:
    ///   - servers: sends frames to all servers; used by this loop only.
    ///   - hold: how long a player's socket is kept open while the room is unreachable.
    public init(
        loop: ConnectionLoop, servers: any ServerPort, tokens: SeatTokens, hold: Duration
    ) {
        self.loop = loop
        self.servers = servers
        table = SessionTable(firstID: generator.next(), tokens: tokens, hold: hold)
    }

    public func session(for address: SocketAddress?, now: Instant) -> PlayerSession {
        PlayerSession(id: table.newID(), sessions: self)
    }

    public func echo(_ room: RoomCode, now: Instant) -> RoomEchoSession {
        RoomEchoSession(id: table.newID(), room: room, sessions: self)
    }

    fileprivate func carryOut() {
        for effect in table.effects {
            switch effect {
            case .session(let id, let effect): sockets[id]?.perform(effect)
            case .wake(let id, let time): sockets[id]?.wake(at: time)
            }
        }
        table.clearEffects()
        guard table.hasOutgoing, !willHandOver else { return }
        willHandOver = true
        loop.eventLoop.assumeIsolated().execute { self.handOver() }
    }

    private func handOver() {
        willHandOver = false
        for (node, frames) in table.takeOutgoing() { servers.send(frames, to: node) }
    }
}

/// The socket of a session, as `PlayerSessions` uses it.
protocol SessionSocket: AnyObject {
    func perform(_ effect: SessionEffect)
    func wake(at time: Instant)
}

// MARK: - From players

extension PlayerSessions {
    func open(_ session: PlayerSession, now: Instant) {
        sockets[session.id] = session
        table.open(session.id, now: now)
        carryOut()
    }

    func openEcho(_ session: RoomEchoSession, room: RoomCode, now: Instant) {
        sockets[session.id] = session
        table.openEcho(session.id, room: room, now: now)
        carryOut()
    }

    func received(_ text: RawSpan, from session: PlayerSession, now: Instant) {
        table.received(
            text, from: session.id, now: now, wallClock: WallClock.milliseconds,
            using: &generator)
        carryOut()
    }

    func received(echo payload: RawSpan, isBinary: Bool, from id: SessionID) {
        table.received(echo: payload, isBinary: isBinary, from: id)
        carryOut()
    }

    func tick(_ id: SessionID, now: Instant) {
        table.tick(id, now: now)
        carryOut()
    }

    func closed(_ id: SessionID) {
        table.closed(id)
        sockets[id] = nil
        carryOut()
    }
}

// MARK: - From servers

extension PlayerSessions {
    /// Handles frames from a server.
    public func receive(_ frames: [RoomFrame], from node: NodeID) {
        table.receive(frames, from: node, now: loop.now, using: &generator)
        carryOut()
    }

    /// Handles a new link: frames to this server arrive from now on.
    public func linkUp(_ node: NodeID) {
        table.linkUp(node, now: loop.now)
        carryOut()
    }

    /// Handles the loss of a link. Frames that this server did not answer may be lost, and no more
    /// frames come from it before the next `linkUp`.
    public func linkDown(_ node: NodeID) {
        table.linkDown(node, now: loop.now)
        carryOut()
    }

    /// - Parameter view: the latest view. A view that is not newer than the installed one is
    ///   ignored.
    public func install(_ view: View) {
        table.install(view, now: loop.now)
        carryOut()
    }

    /// Uses the seat tokens of the cluster's new keys.
    public func use(_ tokens: SeatTokens) {
        table.use(tokens)
    }

    /// Stores the latest load report of a server.
    public func load(_ node: NodeID, _ load: ServerLoad) {
        table.note(load, of: node)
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

    func note(_ load: ServerLoad) {
        eventLoop.execute { sessions.value.load(node, load) }
    }
}

/// The time of day, for values that clients or other programs compare with their own clocks.
enum WallClock {
    /// Milliseconds since 1970.
    static var milliseconds: Int64 {
        var time = timespec()
        clock_gettime(CLOCK_REALTIME, &time)
        return Int64(time.tv_sec) * 1_000 + Int64(time.tv_nsec) / 1_000_000
    }
}
