public import Core
public import Game
public import Gossip
public import Link
public import PlayerProtocol
public import RoomMessages

/// All player sessions of one event loop and their routes to the servers.
///
/// The type does no I/O, and the same seed and inputs give the same run. After each input the
/// caller carries out the effects in `queue`, clears them, and sends the frames that `takeOutgoing` returns.
public struct SessionTable {
    /// Messages reach an entry by its index: the subscript by key moves it out and back again.
    private struct Entry<Machine: TimedMachine> {
        var machine: Machine
        /// The latest time for which it has asked to be woken.
        var wakeAt = Instant.never

        /// Returns a new time to be woken, if the machine needs one.
        mutating func newWakeTime() -> Instant? {
            let deadline = machine.deadline
            guard deadline < wakeAt else { return nil }
            wakeAt = deadline
            return deadline
        }
    }

    private var tokens: SeatTokens
    private let hold: Duration
    private let authenticator: Authenticator
    private var lastID: UInt64
    private var sessions: [SessionID: Entry<SessionMachine>] = [:]
    private var echoes: [SessionID: Entry<EchoMachine>] = [:]
    public private(set) var router = Router()
    public private(set) var queue = EffectQueue()
    private var outgoing = OutgoingFrames<NodeID, GatewayFrame>()
    private var withdrawals = Withdrawals()

    /// - Parameters:
    ///   - firstID: a random number from the full range, so that two event loops of a cluster never
    ///     use the same session ID.
    ///   - hold: how long a player's socket is kept open while the room is unreachable.
    public init(
        firstID: UInt64, tokens: SeatTokens, hold: Duration, authenticator: Authenticator = .off
    ) {
        lastID = firstID
        self.authenticator = authenticator
        self.tokens = tokens
        self.hold = hold
    }

    /// Replaces the seat tokens, also for connected clients that have not sent theirs yet.
    public mutating func use(_ tokens: SeatTokens) {
        self.tokens = tokens
        for id in Array(sessions.keys) { sessions[id]?.machine.tokens = tokens }
    }

    /// Sets the region in which new rooms are placed.
    public mutating func setRegion(_ region: String) { router.region = region }

    /// Sets how busy the event loop is.
    mutating func setLoad(isOverloaded: Bool, hasHandshakeQueue: Bool) {
        router.gate.isOverloaded = isOverloaded
        router.gate.hasHandshakeQueue = hasHandshakeQueue
    }

    mutating func setStoodStill(_ hasStoodStill: Bool) { router.hasStoodStill = hasStoodStill }

    /// The number of player sessions and echo sessions.
    public var count: Int { sessions.count + echoes.count }

    public mutating func clearEffects() { queue.removeAll() }

    public var hasOutgoing: Bool { !outgoing.isEmpty }

    /// Removes and returns the frames for the servers, in order for each server.
    public mutating func takeOutgoing() -> ArraySlice<(receiver: NodeID, frames: [GatewayFrame])> {
        outgoing.take()
    }
}

private protocol TimedMachine {
    var deadline: Instant { get }
}

extension SessionMachine: TimedMachine {}
extension EchoMachine: TimedMachine {}

// MARK: - Players

extension SessionTable {
    public mutating func newID() -> SessionID {
        lastID &+= 1
        return SessionID(lastID)
    }

    public mutating func open(_ id: SessionID, mayOnlyReturn: Bool = false, now: Instant) {
        sessions[id] = Entry(
            machine: SessionMachine(
                id: id, tokens: tokens, hold: hold, mayOnlyReturn: mayOnlyReturn, now: now))
        finish(id)
    }

    public mutating func openEcho(_ id: SessionID, room: RoomCode, now: Instant) {
        var machine = EchoMachine(id: id, room: room, hold: hold, now: now)
        machine.rerouted(router, now: now, effects: &queue.all)
        echoes[id] = Entry(machine: machine)
        finish(id)
    }

    /// Handles a text frame from a player.
    package mutating func received(
        _ text: RawSpan, from id: SessionID, now: Instant, wallClock: Int64,
        using generator: inout some RandomNumberGenerator,
        screen: (PlayerMessage.Body, ClientProfile) -> ErrorCode? = { _, _ in nil },
        allowsBadToken: () -> Bool = { true }
    ) {
        guard let index = sessions.index(forKey: id) else { return }
        sessions.values[index].machine.received(
            text, now: now, wallClock: wallClock, router: &router, using: &generator,
            effects: &queue.all, authenticator: authenticator, screen: screen,
            allowsBadToken: allowsBadToken)
        finish(id)
    }

    public mutating func received(echo payload: RawSpan, isBinary: Bool, from id: SessionID) {
        guard let index = echoes.index(forKey: id) else { return }
        echoes.values[index].machine.received(payload, isBinary: isBinary, effects: &queue.all)
        finish(id)
    }

    /// Handles the time that a run's `wake` asked for.
    public mutating func tick(_ id: SessionID, now: Instant) {
        if let index = sessions.index(forKey: id) {
            sessions.values[index].wakeAt = .never
            sessions.values[index].machine.tick(now: now, router: router, effects: &queue.all)
        } else {
            echoes[id]?.wakeAt = .never
            echoes[id]?.machine.tick(now: now, effects: &queue.all)
        }
        finish(id)
    }

    /// Handles a Pong that follows a `ping` effect.
    public mutating func heard(_ id: SessionID, now: Instant) {
        sessions[id]?.machine.heard(now: now, effects: &queue.all)
        finish(id)
    }

    mutating func report(isSilent: Bool, of id: SessionID) {
        sessions[id]?.machine.report(isSilent: isSilent, effects: &queue.all)
        finish(id)
    }

    func hasLostRoom(_ id: SessionID) -> Bool {
        if case .rejoining? = sessions[id]?.machine.state { true } else { false }
    }

    public mutating func askToMove(_ id: SessionID, wallClock: Int64) {
        sessions[id]?.machine.askToMove(wallClock: wallClock, effects: &queue.all)
        finish(id)
    }

    /// Handles a socket that has closed or is closing.
    public mutating func closed(_ id: SessionID) {
        sessions[id]?.machine.ended(effects: &queue.all)
        sessions[id] = nil
        echoes[id] = nil
        finish(id)
    }

    /// Ends the effects of one session, and turns those for servers into frames.
    private mutating func finish(_ id: SessionID) {
        for place in queue.open {
            switch queue.all[place] {
            case .toServer(let node, let frame):
                if case .attach(_, _, let room, _, _) = frame { withdrawals.attaches(id, to: room) }
                outgoing.append(frame, for: node)
            case .withdraw(let room):
                if let (node, frame) = withdrawals.add(id, room, router) {
                    outgoing.append(frame, for: node)
                }
            default: break
            }
        }
        queue.endRun(of: id, wake: newWakeTime(of: id))
    }

    private mutating func newWakeTime(of id: SessionID) -> Instant? {
        if let index = sessions.index(forKey: id) { return sessions.values[index].newWakeTime() }
        guard let index = echoes.index(forKey: id) else { return nil }
        return echoes.values[index].newWakeTime()
    }

}

// MARK: - Servers

extension SessionTable {
    public mutating func receive(
        _ frames: [RoomFrame], from node: NodeID, now: Instant,
        using generator: inout some RandomNumberGenerator
    ) {
        for frame in frames {
            switch frame {
            case .output(let audience, let version, let message):
                // Most frames are events, which change no deadline and cause no frame.
                for id in audience {
                    guard let index = sessions.index(forKey: id) else { continue }
                    sessions.values[index].machine.show(
                        message, version: version, from: node, effects: &queue.all)
                    queue.endRun(of: id)
                }
            case .paused(let audience, _):
                for id in audience { receive(frame, of: id, from: node, now, &generator) }
            case .echoed(let id, let isBinary, let payload):
                guard let index = echoes.index(forKey: id) else { continue }
                echoes.values[index].machine.received(
                    payload, isBinary: isBinary, from: node, effects: &queue.all)
                finish(id)
            case .attached(let id, _, _), .refused(let id, _), .moved(let id), .lost(let id),
                .codeTaken(let id), .acknowledged(let id, _, _), .close(let id, _),
                .queued(let id, _, _), .matched(let id, _, _), .assigned(let id, _, _, _),
                .contested(let id), .drawn(let id), .entryUsed(let id, _, _), .missing(let id, _):
                receive(frame, of: id, from: node, now, &generator)
            }
        }
    }

    private mutating func receive(
        _ frame: RoomFrame, of id: SessionID, from node: NodeID, _ now: Instant,
        _ generator: inout some RandomNumberGenerator
    ) {
        guard let index = sessions.index(forKey: id) else { return }
        sessions.values[index].machine.received(
            frame, from: node, now: now, router: &router, using: &generator,
            effects: &queue.all)
        finish(id)
    }

    public mutating func linkUp(_ node: NodeID, capabilities: Capabilities = [], now: Instant) {
        // If a new link replaces one whose end was not reported, frames on the old link may be
        // lost.
        if router.isReachable(node) { linkDown(node, now: now) }
        router.linkUp(node, capabilities: capabilities)
        reroute(now: now)
    }

    public mutating func linkDown(_ node: NodeID, now: Instant) {
        outgoing.removeAll(for: node)
        withdrawals.lost(node)
        router.linkDown(node)
        reroute(now: now)
    }

    public mutating func install(_ view: View, now: Instant) {
        guard router.install(view) else { return }
        reroute(isNewView: true, now: now)
    }

    /// Follows `ClusterSnapshot.isCutOff`.
    public mutating func setCutOff(_ isCutOff: Bool, now: Instant) {
        guard exchange(&router.isCutOff, with: isCutOff) != isCutOff else { return }
        reroute(now: now)
    }

    mutating func pinNewRooms(to server: NodeID) { router.pinnedServers = [server] }

    public mutating func record(_ load: NodeReport.Load, of node: NodeID) {
        router.record(load, of: node)
    }

    /// Tells the sessions whose route may have changed, in the order of their IDs so that a run can be
    /// repeated.
    private mutating func reroute(isNewView: Bool = false, now: Instant) {
        // This comes first, because one of the sessions may ask for a seat in the same room again.
        withdrawals.expire(now: now)
        for (node, frame) in withdrawals.sendDue(router) { outgoing.append(frame, for: node) }
        var affected: [SessionID] = []
        var index = sessions.startIndex
        while index != sessions.endIndex {
            if !sessions.values[index].machine.isSettled(router, isNewView: isNewView) {
                affected.append(sessions.keys[index])
            }
            sessions.formIndex(after: &index)
        }
        for id in affected.sorted(by: { $0.rawValue < $1.rawValue }) {
            guard let index = sessions.index(forKey: id) else { continue }
            sessions.values[index].machine.rerouted(
                router, isNewView: isNewView, now: now, effects: &queue.all)
            finish(id)
        }
        for id in echoes.keys.sorted(by: { $0.rawValue < $1.rawValue }) {
            echoes[id]?.machine.rerouted(router, now: now, effects: &queue.all)
            finish(id)
        }
    }
}
