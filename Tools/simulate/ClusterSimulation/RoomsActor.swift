internal import Core
internal import Game
internal import Gossip
internal import Link
internal import PlayerProtocol
internal import Rooms

/// Runs the rooms and the lobby of a simulated server. It uses the product's `RoomHost` and
/// `Lobby`, and replaces `RoomsLoop`, which runs them in the product. Outgoing frames wait in
/// `toGateways` and `toPeers` until the end of the turn.
final class RoomsActor {
    private(set) var instance: ServerInstance
    private(set) var host: RoomHost
    private var lobby = Lobby()
    private var generator: SplitMix64
    private var gateways: Set<GatewayID> = []
    private var peers: [NodeID: PeerLinks] = [:]
    private var draining: Set<ServerInstance> = []
    private(set) var toGateways: [(gateway: GatewayID, frames: [RoomFrame])] = []
    private(set) var toPeers: [(peer: ServerInstance, frames: [PeerFrame])] = []
    /// Peers whose connections have to be closed after an error.
    private(set) var breaks: [ServerInstance] = []
    /// Whether the server is not ready for rooms yet.
    private var isJoining = true
    private let capacity: Int
    /// Whether a room changed since the oracle last checked the rooms.
    private var hasActed = false
    let clients: SimulatedPlayers
    /// Injects bugs into this server, to test that the simulator finds them.
    private(set) var bugs: RoomBugs

    private static let lobbyKey = PlacementKey(name: "lobby")

    init(instance: ServerInstance, clients: SimulatedPlayers, seed: UInt64) {
        self.instance = instance
        self.clients = clients
        bugs = RoomBugs(clients.bug, instance: instance)
        var settings = RoomSettings()
        settings.capacity = clients.capacity
        settings.botStrength = .easy
        settings.botThinkMilliseconds = clients.botThinkMilliseconds
        capacity = clients.capacity
        generator = SplitMix64(seed: seed)
        let secrets = Secrets(seed: generator.next())
        host = RoomHost(
            settings: settings, tokens: SeatTokens(key: [UInt8](repeating: 1, count: 32)),
            instance: instance, replicas: clients.replicas, seed: generator.next(),
            newSecret: { secrets.next() })
    }

    var nextDeadline: Milliseconds? { host.whenNext() }

    /// Whether the server can stop without losing a room, or has no other server to give its rooms
    /// to.
    var isEmpty: Bool { host.holdsNothing || !hasHeir }

    /// Whether another server of the view can take over the rooms, as in `ClusterSnapshot.hasHeir`.
    private var hasHeir: Bool {
        host.map.view?.servers.contains { $0.id != instance.id && $0.state != .draining } ?? false
    }

    func use(_ tokens: SeatTokens) { host.use(tokens) }
    func see(majority: Bool) { host.seesMajority = majority }

    /// Handles a change of another server's gossip state.
    func note(_ member: Gossip.Member, now: Milliseconds) {
        draining = draining.filter { $0.id != member.id }
        if member.status.isPresent, member.metadata.state == .draining {
            draining.insert(
                ServerInstance(id: member.id, instance: member.incarnation.instance))
        }
        host.note(draining: draining, now: now)
    }

    // MARK: Inputs

    func register(_ gateway: GatewayID) { gateways.insert(gateway) }

    func lost(_ gateway: GatewayID, now: Milliseconds) {
        gateways.remove(gateway)
        toGateways.removeAll { $0.gateway == gateway }
        ask { $0.lost(gateway, using: &$1) }
        host.lost(gateway, now: now)
    }

    func receive(
        _ frames: [GatewayFrame], from gateway: GatewayID, view number: UInt64 = 0,
        now: Milliseconds, wallClock: UInt64
    ) {
        for frame in frames {
            clients.reader?("\(instance.id) hears \(frame) from gateway \(gateway.rawValue)")
            switch frame {
            case .seek(let session, let id, _, let wasFull):
                guard isLobbyHere else {
                    put(.moved(session), to: gateway)
                    continue
                }
                ask {
                    $0.seek(session, of: gateway, id: id, wasFull: wasFull, using: &$1)
                }
            case .abandon(let session):
                ask { $0.abandon(session, of: gateway, using: &$1) }
            case .echo: break
            case .attach, .input, .detach, .withdraw:
                for frame in bugs.receiving(frame, clients: clients) {
                    host.receive(
                        frame, from: gateway, view: number, now: now, wallClock: wallClock)
                }
                for answer in bugs.answers(to: frame) { put(answer, to: gateway) }
            }
        }
    }

    private func receive(
        _ frames: [PeerFrame], from peer: ServerInstance, view number: UInt64, now: Milliseconds
    ) {
        for frame in frames {
            clients.reader?("\(instance.id) hears \(frame.summary) from \(peer.id), view \(number)")
            switch frame {
            case .vacancy(let room, let free): note(free, in: room, at: peer.id)
            case .arrived(let session): lobby.arrived(session)
            default:
                for said in bugs.receiving(frame, view: number) {
                    host.receive(said, from: peer, view: number, now: now)
                }
                for answer in bugs.answers(to: frame) { put(answer, to: peer) }
            }
        }
    }

    func install(_ view: View, now: Milliseconds) {
        guard view.number > host.map.number, !bugs.isDeaf(to: view) else { return }
        let wasLobbyHere = isLobbyHere
        host.install(view, now: now)
        lobby.install(view)
        for peer in bugs.silentOffers(in: view) {
            host.receive(.offered, from: peer, view: view.number, now: now)
        }
        if wasLobbyHere, !isLobbyHere { perform(lobby.close()) }
        // The lobby may have moved to a server that does not know the free seats.
        host.announceVacancies()
    }

    /// Other nodes know a newer instance of this server.
    func adoptNewerInstance(_ instance: ServerInstance, now: Milliseconds) {
        self.instance = instance
        let isDraining = bugs.isDraining
        bugs = RoomBugs(clients.bug, instance: instance)
        bugs.isDraining = isDraining
        host.adoptNewerInstance(instance, now: now)
    }

    // MARK: Links

    func comes(_ way: NodeLinks.Way, now: Milliseconds) {
        let server = ServerInstance(id: way.node, instance: way.instance)
        var ways = peers[way.node] ?? PeerLinks(server: server)
        if ways.server != server {
            if ways.isConnected { lost(ways.server, now: now) }
            ways = PeerLinks(server: server)
        } else if ways.isConnected {
            lost(server, now: now)
        }
        ways.add(way.hubLink, way.isOurs ? .dialled : .accepted)
        clients.reader?("\(instance.id) has \(way) and now \(ways)")
        let early = ways.isConnected ? ways.takeEarlyBatches() : []
        peers[way.node] = ways
        guard ways.isConnected else { return }
        host.reached(server, now: now)
        host.announceVacancies()
        for batch in early { receive(batch.frames, from: server, view: batch.view, now: now) }
    }

    func goes(_ way: NodeLinks.Way, now: Milliseconds) {
        guard var ways = peers[way.node] else { return }
        let wasConnected = ways.isConnected
        guard ways.remove(way.hubLink) else { return }
        clients.reader?("\(instance.id) has lost \(way) and has now \(ways)")
        peers[way.node] = ways.isEmpty ? nil : ways
        if wasConnected { lost(ways.server, now: now) }
    }

    private func lost(_ peer: ServerInstance, now: Milliseconds) {
        toPeers.removeAll { $0.peer == peer }
        host.lost(peer, now: now)
        lobby.lost(peer.id)
        if bugs.ignoresLoss { host.reached(peer, now: now) }
    }

    /// - Returns: false if the connection has to be closed.
    func receive(
        _ batch: FrameBatch<PeerFrame>, on way: NodeLinks.Way, now: Milliseconds
    ) -> Bool {
        guard var ways = peers[way.node], ways.accepted == way.hubLink else {
            clients.reader?("\(instance.id) passes over what came by \(way)")
            return true
        }
        let reception = ways.receive(batch)
        peers[way.node] = ways
        switch reception {
        case .handle: receive(batch.frames, from: ways.server, view: batch.view, now: now)
        case .kept: break
        case .overflow: return false
        }
        return true
    }

    func note(_ load: ServerLoad, of node: NodeID) { lobby.note(load, of: node) }

    func isUp(_ peer: ServerInstance) -> Bool {
        guard let ways = peers[peer.id] else { return false }
        return ways.server == peer && ways.isConnected
    }

    /// Whether the server has just become ready for rooms. It needs connections to all servers that
    /// may have rooms to offer.
    func becomesReady() -> Bool {
        guard isJoining, let view = host.map.view,
            view.servers.allSatisfy({ server in
                server.id == instance.id || server.state == .warming
                    || peers[server.id]?.isConnected ?? false
            })
        else { return false }
        isJoining = false
        return true
    }

    // MARK: End of a turn

    func finishTurn(_ now: Milliseconds) {
        let before = host.counters.roomsTakenOver
        host.advance(to: now)
        carryOutEffects(now)
        if lobby.length() > 0 { ask { $0.settle(using: &$1) } }
        guard hasActed else { return }
        hasActed = false
        clients.oracle.note(
            host.allStandings(), at: instance, hasTakenOver: host.counters.roomsTakenOver > before)
    }

    func takeToGateways() -> [(gateway: GatewayID, frames: [RoomFrame])] {
        defer { toGateways = [] }
        return toGateways
    }

    func takeToPeers() -> [(peer: ServerInstance, frames: [PeerFrame])] {
        defer { toPeers = [] }
        return toPeers
    }

    func takeBreaks() -> [ServerInstance] {
        defer { breaks.removeAll() }
        return breaks
    }

    private func carryOutEffects(_ now: Milliseconds) {
        host.endTurn()
        var effects = host.takeEffects()
        while !effects.isEmpty {
            hasActed = true
            for effect in effects { perform(effect, now) }
            host.endTurn()
            effects = host.takeEffects()
        }
    }

    private func perform(_ effect: RoomEffect, _ now: Milliseconds) {
        switch effect {
        case .send(let gateway, let frame):
            clients.reader?("\(instance.id) says \(frame.summary) to gateway \(gateway.rawValue)")
            for said in bugs.sending(frame, oracle: clients.oracle) {
                clients.oracle.released(
                    said, by: instance, takeovers: Int(host.counters.roomsTakenOver)
                ) { host.table(of: $0) }
                put(said, to: gateway)
            }
        case .peer(let peer, let frame):
            put(bugs.sending(frame), to: peer)
            for (answer, source) in bugs.madeUp(frame, to: peer, isUp: isUp(peer)) {
                host.receive(answer, from: source, view: host.map.number, now: now)
            }
        case .closeMisbehavingLink(let peer): breaks.append(peer)
        case .committed, .findBotMove, .cancelBotMove: break
        case .vacancy(let room, let freeSeats): tellLobby(.vacancy(room, freeSeats: freeSeats))
        case .arrived(let session): tellLobby(.arrived(session))
        }
    }

    private func perform(_ effects: [LobbyEffect]) {
        for effect in effects { put(effect.frame, to: effect.gateway) }
    }

    private func put(_ frame: RoomFrame, to gateway: GatewayID) {
        if let index = toGateways.firstIndex(where: { $0.gateway == gateway }) {
            toGateways[index].frames.append(frame)
        } else {
            toGateways.append((gateway, [frame]))
        }
    }

    private func put(_ frame: PeerFrame, to peer: ServerInstance) {
        if let index = toPeers.firstIndex(where: { $0.peer == peer }) {
            toPeers[index].frames.append(frame)
        } else {
            toPeers.append((peer, [frame]))
        }
    }

    // MARK: Lobby

    private var lobbyOwner: NodeID? { host.map.owner(of: Self.lobbyKey) }
    private var isLobbyHere: Bool { lobbyOwner == instance.id }

    private func tellLobby(_ frame: PeerFrame) {
        guard let lobbyOwner else { return }
        guard lobbyOwner == instance.id else {
            if let ways = peers[lobbyOwner], ways.isConnected { put(frame, to: ways.server) }
            return
        }
        switch frame {
        case .vacancy(let room, let freeSeats): note(freeSeats, in: room, at: instance.id)
        case .arrived(let session): lobby.arrived(session)
        default: preconditionFailure("the lobby hears of vacancies and arrivals only")
        }
    }

    private func note(_ freeSeats: Int, in room: RoomCode, at host: NodeID) {
        ask { $0.update(room, freeSeats: freeSeats, by: host, using: &$1) }
    }

    /// Calls the lobby on this server, after updating the number of free seats here.
    private func ask(_ body: (inout Lobby, inout SplitMix64) -> [LobbyEffect]) {
        lobby.note(load, of: instance.id)
        perform(body(&lobby, &generator))
    }

    var load: ServerLoad {
        host.load(capacity: capacity, queue: lobby.length())
    }
}

// These methods change nothing. They are `mutating` because the rooms would otherwise be copied in
// every turn.
extension RoomHost {
    fileprivate mutating func whenNext() -> Milliseconds? { nextDeadline }
    fileprivate mutating func allStandings() -> [RoomStatus] { standings }

    fileprivate mutating func load(capacity: Int, queue: Int) -> ServerLoad {
        ServerLoad(
            players: counters.players, capacity: capacity, rooms: roomCount,
            unreplicatedRooms: unreplicatedCount, queue: queue)
    }
}

extension Lobby {
    fileprivate mutating func length() -> Int { queueLength }
}

/// Generates the secrets of the rooms in a run. Despite `Sendable`, it is only used in the run's
/// one thread.
private final class Secrets: @unchecked Sendable {  // One thread runs a world.
    private var generator: SplitMix64

    init(seed: UInt64) { generator = SplitMix64(seed: seed) }

    func next() -> Game.Seed {
        let bytes = (0..<Game.Seed.byteCount).map { _ in
            UInt8.random(in: 0...255, using: &generator)
        }
        guard let seed = Game.Seed(bytes: bytes) else { preconditionFailure("a seed has 32 bytes") }
        return seed
    }
}
