import Core
import Game
import Gossip
import Link
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

/// Several servers and one gateway without sockets. Frames wait in queues. A test or a random
/// generator decides which frame is delivered next, which connection breaks, which server pauses or
/// dies, and when each server installs a view.
final class ClusterStage {
    final class Server {
        let instance: ServerInstance
        var manager: RoomManager
        var isPaused = false

        init(instance: ServerInstance, manager: RoomManager) {
            self.instance = instance
            self.manager = manager
        }
    }

    /// One direction of a connection. The gateway is nil.
    struct Connection: Hashable, Comparable {
        let source: ServerInstance?
        let target: ServerInstance?

        static func < (one: Connection, other: Connection) -> Bool { one.order < other.order }
        private var order: (UInt64, UInt64) {
            (source?.id.rawValue ?? 0, target?.id.rawValue ?? 0)
        }
    }

    enum Envelope {
        case peer(PeerFrame, view: UInt64)
        case toRoom(GatewayFrame)
        case toGateway(RoomFrame)
    }

    var now: Instant = 10_000
    private(set) var servers: [ServerInstance: Server] = [:]
    private(set) var view: View
    var queues = ConnectionQueues()
    /// Connections that are up, with the lesser end first.
    private(set) var up: Set<Connection> = []
    let gateway = GatewayID(1)
    var sessions: [SessionID: FakeSession] = [:]
    /// The gateway's view.
    var gatewayMap: ServerMap
    let oracle = RoomOracle()
    /// The injected bug.
    let bug: InjectedBug?
    let tokens = SeatTokens(key: [UInt8](repeating: 7, count: 32))
    private var secrets: SplitMix64
    private let settings: RoomSettings
    private var isCarryingOut = false
    var framesOfCopies: [PeerFrame] = []
    var vacancies: [(room: RoomCode, freeSeats: Int)] = []
    /// How long each failover took, from the loss of the owner to the first commit.
    private(set) var failovers: [Duration] = []

    init(
        servers count: Int, seed: UInt64 = 1,
        thinking: ClosedRange<Duration> = Duration.milliseconds(100)...Duration.milliseconds(300),
        bug: InjectedBug? = nil, replicas: Int = 2
    ) {
        gatewayMap = ServerMap(replicas: replicas)
        self.bug = bug
        var settings = RoomSettings()
        settings.botThinkTime = thinking
        settings.botStrength = .easy
        settings.replicas = replicas
        self.settings = settings
        secrets = SplitMix64(seed: seed)
        view = View(number: 0, lineage: GossipLimits.lineageMin, servers: [], voters: Voters([]))
        for number in 1...count { add(UInt64(number)) }
        agree(on: servers.keys.map { View.Server(id: $0.id, instance: $0.instance) })
        for instance in instances { install(at: instance) }
        installAtGateway()
    }

    /// The running servers, in order.
    var instances: [ServerInstance] { servers.keys.sorted() }

    // MARK: What happens to servers

    @discardableResult
    func add(_ id: UInt64, instance number: UInt64 = 1) -> ServerInstance {
        let instance = ServerInstance(id: NodeID(rawValue: id), instance: number)
        let manager = RoomManager(
            settings, tokens, at: instance, secrets: secrets.next(), seed: secrets.next())
        servers[instance] = Server(instance: instance, manager: manager)
        connect(nil, instance)
        for other in instances where other != instance { connect(other, instance) }
        return instance
    }

    func kill(_ instance: ServerInstance) {
        for other in [nil] + instances.map(Optional.some) where other != instance {
            disconnect(other, instance)
        }
        servers[instance] = nil
        oracle.died(instance)
    }

    /// Has a server continue as a newer instance.
    func adoptNewerInstance(_ instance: ServerInstance) -> ServerInstance {
        let next = ServerInstance(id: instance.id, instance: instance.instance + 10)
        let others = [nil] + instances.filter { $0 != instance }.map(Optional.some)
        act(instance) { $0.adoptNewerInstance(next, now: now) }
        for other in others { disconnect(other, instance) }
        guard let server = servers.removeValue(forKey: instance) else { return next }
        servers[next] = Server(instance: next, manager: server.manager)
        for other in others { connect(other, next) }
        return next
    }

    func connect(_ one: ServerInstance?, _ other: ServerInstance?) {
        guard up.insert(key(one, other)).inserted else { return }
        for (end, far) in [(one, other), (other, one)] {
            if let end, let far {
                act(end) { $0.reached(far, now: now) }
            } else if end == nil, let far {
                resumeSessions(at: far)
            }
        }
    }

    func disconnect(_ one: ServerInstance?, _ other: ServerInstance?) {
        guard up.remove(key(one, other)) != nil else { return }
        queues.removeAll(on: Connection(source: one, target: other))
        queues.removeAll(on: Connection(source: other, target: one))
        for (end, far) in [(one, other), (other, one)] {
            if let end, let far {
                act(end) { $0.lost(far, now: now) }
            } else if let end {
                act(end) { $0.lost(gateway, now: now) }
            } else if let far {
                for id in sortedSessions where sessions[id]?.route == far {
                    sessions[id]?.loseRoute()
                }
            }
        }
    }

    func isUp(_ one: ServerInstance?, _ other: ServerInstance?) -> Bool {
        up.contains(key(one, other))
    }

    private func key(_ one: ServerInstance?, _ other: ServerInstance?) -> Connection {
        let connection = Connection(source: one, target: other)
        let back = Connection(source: other, target: one)
        return connection < back ? connection : back
    }

    // MARK: Views

    func agree(on servers: [View.Server], lineage: UInt64? = nil) {
        view = View(
            number: view.number + 1, lineage: lineage ?? view.lineage, servers: servers,
            voters: Voters([]))
        oracle.agreed(view)
    }

    func install(at instance: ServerInstance) {
        let view = view
        act(instance) { $0.install(view, now: now) }
        bug?.afterInstall(at: instance, in: self)
    }

    func installAtGateway() {
        gatewayMap.learn(view)
        for id in sortedSessions {
            guard let session = sessions[id], session.route != owner(of: session.room) else {
                continue
            }
            sessions[id]?.loseRoute()
        }
        for instance in instances { resumeSessions(at: instance) }
    }

    // MARK: Time and delivery

    func act(_ instance: ServerInstance, _ body: (inout RoomManager) -> Void) {
        guard let server = servers[instance] else { return }
        let takenOver = server.manager.counters[.roomsTakenOver]
        body(&server.manager)
        if server.manager.counters[.roomsTakenOver] > takenOver {
            bug?.afterTakeover(at: server.manager)
        }
        carryOut(server)
    }

    func tick(_ milliseconds: Duration) {
        now += milliseconds
        for instance in instances where servers[instance]?.isPaused == false {
            act(instance) { $0.advance(to: now) }
        }
        for id in sortedSessions where sessions[id]!.needsRoute { send(id) }
    }

    /// Connections on which a frame can be delivered, in order.
    var open: [Connection] { queues.busy.filter(isAwake) }

    private func isAwake(at connection: Connection) -> Bool {
        guard let target = connection.target else { return true }
        return servers[target]?.isPaused == false
    }

    func deliver(on connection: Connection) {
        guard let envelope = queues.removeFirst(on: connection) else { return }
        switch envelope {
        case .peer(let frame, let number):
            guard let source = connection.source, let target = connection.target else { return }
            deliver(frame, from: source, to: target, view: number)
        case .toRoom(let frame):
            guard let target = connection.target else { return }
            bug?.beforeInput(frame, at: servers[target]!.manager)
            act(target) { $0.receive(frame, from: gateway, now: now) }
        case .toGateway(let frame):
            if let source = connection.source { receive(frame, from: source) }
        }
    }

    /// Delivers all frames, again and again, while time passes.
    func runUntilIdle(_ milliseconds: Duration, step: Duration = .milliseconds(50)) {
        let end = now + milliseconds
        repeat {
            var budget = 200_000
            while let connection = queues.busy.first(where: isAwake), budget > 0 {
                deliver(on: connection)
                budget -= 1
            }
            oracle.expect(budget > 0, "frames beget frames without end")
            tick(step)
        } while now < end
    }

    private func deliver(
        _ frame: PeerFrame, from source: ServerInstance, to target: ServerInstance,
        view number: UInt64
    ) {
        guard let server = servers[target] else { return }
        if let bug,
            bug.deliver(frame, from: source, to: server, view: number, in: self)
        {
            return
        }
        act(target) { $0.receive(frame, from: source, view: number, now: now) }
    }

    /// Carries out the effects of an injected bug once, without injecting it again.
    func carryOutOnce(_ server: Server) {
        guard !isCarryingOut else { return }
        isCarryingOut = true
        carryOut(server)
        isCarryingOut = false
    }

    private func carryOut(_ server: Server) {
        server.manager.endTurn()
        for effect in server.manager.takeEffects() {
            switch effect {
            case .send(_, let frame):
                oracle.released(frame, by: server.instance)
                post(.toGateway(frame), from: server.instance, to: nil)
            case .peer(let target, let frame):
                if case .copy = frame { framesOfCopies.append(frame) }
                bug?.sent(frame, by: server, to: target, in: self)
                post(
                    .peer(frame, view: server.manager.map.number), from: server.instance, to: target
                )
            case .closeMisbehavingLink(let target):
                disconnect(server.instance, target)
                connect(server.instance, target)
            case .vacancy(let room, let freeSeats, _): vacancies.append((room, freeSeats))
            case .failedOver(let time): failovers.append(time)
            case .findBotMove, .cancelBotMove, .committed, .arrived, .poolMatch, .reported,
                .brokeInvariant, .unreadable, .note:
                break
            }
        }
        oracle.note(server.manager)
        bug?.afterTurn(of: server, in: self)
    }

    func post(_ envelope: Envelope, from source: ServerInstance?, to target: ServerInstance?) {
        guard isUp(source, target) else { return }
        queues.append(envelope, on: Connection(source: source, target: target))
    }
}
