internal import Core
internal import Game
internal import Gateway
internal import Gossip
internal import Keys
internal import Link
internal import PlayerProtocol
internal import RoomMessages
internal import Simulation

/// Drives the product's `GatewayServer` on a simulated node. It stands in for the players' WebSockets
/// and their timers, and passes the gateway's output through `GatewayBugs`.
final class GatewayActor {
    private var gateway: GatewayServer
    private var generator: SplitMix64
    private var wakes: [SessionID: Instant] = [:]
    private var sessionOf: [SocketID: SessionID] = [:]
    private var socketOf: [SessionID: SocketID] = [:]
    private(set) var effects: [ActorEffect] = []
    /// When to close each socket while the node drains, so that its player connects to another
    /// gateway.
    private var departures: [(at: Instant, socket: SocketID)] = []
    private(set) var isDraining = false
    /// Sessions whose sockets this gateway closed. The session table is informed at the end of the
    /// turn.
    private var closing: [SessionID] = []
    private let bugs: GatewayBugs

    /// The shortest time for a timer.
    private static let tick = Duration.milliseconds(10)

    init(clients: SimulatedPlayers, seed: UInt64) {
        generator = SplitMix64(seed: seed)
        bugs = GatewayBugs(clients.bug)
        let tokens = SeatTokens(key: [UInt8](repeating: 1, count: 32))
        gateway = GatewayServer(
            sessions: SessionTable(
                firstID: generator.next(), tokens: tokens, hold: .seconds(30),
                authenticator: clients.site == nil ? .off : SiteKey.authenticator))
    }

    var nextDeadline: Instant {
        var next = departures.first?.at ?? .never
        for wake in wakes.values { next = min(next, wake) }
        return next
    }

    var viewNumber: UInt64 { gateway.viewNumber }
    var isEmpty: Bool { sessionOf.isEmpty }

    func takeEffects() -> [ActorEffect] {
        defer { effects = [] }
        return effects
    }

    func use(_ keyring: Keyring) { gateway.use(keyring) }
    func setRegion(_ region: String) { gateway.sessions.setRegion(region) }

    // MARK: Players

    func handle(_ input: SocketInput, on socket: SocketID, now: Instant, wallClock: Int64) {
        switch input {
        case .opened:
            guard !isDraining else {
                effects.append(.closeOutside(socket, code: CloseCode.restart.rawValue))
                return
            }
            let id = gateway.sessions.newID()
            sessionOf[socket] = id
            socketOf[id] = socket
            gateway.sessions.open(id, now: now)
        case .bytes(ControlFrame.ping):
            guard let id = sessionOf[socket] else { return }
            gateway.sessions.heard(id, now: now)
        case .bytes(ControlFrame.sendAway):
            guard let id = sessionOf[socket] else { return }
            gateway.sessions.askToMove(id, wallClock: wallClock)
        case .bytes(let sent):
            guard let id = sessionOf[socket] else { return }
            let bytes = bugs.receiving(sent)
            gateway.sessions.received(
                bytes.span.bytes, from: id, now: now, wallClock: wallClock, using: &generator)
        case .closed: forget(socket)
        }
        performEffects(now)
    }

    private func forget(_ socket: SocketID) {
        guard let id = sessionOf.removeValue(forKey: socket) else { return }
        socketOf[id] = nil
        wakes[id] = nil
        departures.removeAll { $0.socket == socket }
        gateway.sessions.closed(id)
    }

    /// Closes all sockets, spread over some time.
    func drain(over spread: Duration, now: Instant) {
        isDraining = true
        let sockets = sessionOf.keys.sorted { $0.number < $1.number }
        departures = sockets.enumerated().map { index, socket in
            (now.advanced(by: spread * index / sockets.count), socket)
        }
    }

    func wake(now: Instant) {
        while let first = departures.first, first.at <= now {
            departures.removeFirst()
            effects.append(.closeOutside(first.socket, code: CloseCode.restart.rawValue))
            forget(first.socket)
        }
        let due = wakes.filter { $0.value <= now }.keys
        for id in due.sorted(by: { $0.rawValue < $1.rawValue }) {
            wakes[id] = nil
            gateway.sessions.tick(id, now: now)
        }
        performEffects(now)
    }

    // MARK: Servers

    func receive(_ type: FrameType, _ payload: RawSpan, from node: NodeID, now: Instant)
        -> GatewayServer.LinkEffect?
    {
        defer { performEffects(now) }
        return gateway.receive(type, payload, from: node, now: now, using: &generator)
    }

    func receive(_ frames: [RoomFrame], from node: NodeID, now: Instant) {
        gateway.sessions.receive(frames, from: node, now: now, using: &generator)
        performEffects(now)
    }

    func linkUp(_ node: NodeID, now: Instant) {
        gateway.linkUp(node, capabilities: .ours, now: now)
        performEffects(now)
    }

    func linkDown(_ node: NodeID, now: Instant) {
        gateway.linkDown(node, now: now)
        performEffects(now)
    }

    func install(_ view: View, now: Instant) {
        gateway.install(view, now: now)
        performEffects(now)
    }

    func setCutOff(_ isCutOff: Bool, now: Instant) {
        gateway.sessions.setCutOff(isCutOff && !bugs.ignoresCutOff, now: now)
        performEffects(now)
    }

    func record(_ load: NodeReport.Load, of node: NodeID) {
        gateway.sessions.record(load, of: node)
    }

    func takeOutgoing() -> [(node: NodeID, frames: [GatewayFrame])] {
        gateway.sessions.takeOutgoing().map { ($0.receiver, bugs.sending($0.frames)) }
    }

    private func performEffects(_ now: Instant) {
        for run in gateway.sessions.queue.runs {
            for place in run.places { perform(gateway.sessions.queue.all[place], of: run.session) }
            guard let time = run.wake.map({ max($0, now.advanced(by: Self.tick)) }) else {
                continue
            }
            wakes[run.session] = min(time, wakes[run.session] ?? .never)
        }
        gateway.sessions.clearEffects()
    }

    private func perform(_ effect: SessionEffect, of id: SessionID) {
        guard let socket = socketOf[id] else { return }
        switch effect {
        case .send(let message):
            for bytes in bugs.sending(message, to: id) {
                effects.append(.sendOutside(socket, bytes))
            }
        case .ping: effects.append(.sendOutside(socket, ControlFrame.ping))
        case .close(let code):
            effects.append(.closeOutside(socket, code: code.rawValue))
            sessionOf[socket] = nil
            socketOf[id] = nil
            wakes[id] = nil
            departures.removeAll { $0.socket == socket }
            closing.append(id)
        default: break
        }
    }

    func finishTurn(now: Instant) {
        while let id = closing.popLast() {
            gateway.sessions.closed(id)
            performEffects(now)
        }
    }
}
