internal import Core
internal import Gateway
internal import Gossip
internal import Keys
internal import Link
internal import Logging
internal import Monitoring
internal import NIOCore
internal import NIOPosix
internal import NodeAdmin
internal import PlayerProtocol
internal import RoomMessages
internal import Rooms
internal import Sockets
internal import Synchronization

/// The gateway of a node: the player port, and the links from each of its event loops to the
/// servers.
struct PlayersRuntime {
    let listener: PlayerListener
    /// The address for players. It contains the actual port, also if port 0 was configured.
    let address: HostPort
    let acmeWebroot: String?
    /// How many connections the process has descriptors for.
    let connectionsMax: Int
    /// Nil if the gateway checks no tokens.
    let keys: AuthKeys?
    private let group: SocketLoopGroup
    private let links = GatewayLoops()
    private let report: CounterReport
    private let reporting: RepeatedTask
    private let files: SiteFiles
    private let tls: PlayerTLS?
    private let stopRefreshing: (@Sendable () -> Void)?
    private let moderating: RepeatedTask
    private let live: LiveLoops
    private let rooms: RoomsService?
    private let numbers: GatewayNumbers
    let generation: UInt8
    private let relief = Relief()
    let moves: PlayerMoves

    /// How often refusals are logged.
    private static let reportInterval = TimeAmount.seconds(60)

    /// What the gateway needs of the node.
    struct Needs: Sendable {
        var settings: Settings
        let gossip: GossipService
        var keyring: Keyring
        let tokens: SeatTokens
        let reports: ReportStore
        let instruments: Instruments
        let journal: RoomJournal
        let certificates: Certificates
        let revocations: RevocationFollower
        let challenges: ACMEChallenges
        let replays: ReplayDesk
        /// The rooms of this process; nil if it runs none.
        let rooms: RoomsService?
        let inheritance: NodeInheritance.Players?
        let log: Logger
        /// The gateway of this process that the new one replaces; nil for its first one.
        var replaces: (generation: UInt8, address: HostPort, redirect: HostPort?)?

        /// Only the first gateway of a process gets the sockets of a handover.
        var listeners: [CInt]? { replaces == nil ? inheritance?.listeners : nil }

        /// Whether another gateway may have the port too. Balancers that a scaler launches as processes share the
        /// ports of their machine, and keep them through a restart of its main node.
        func shares(_ address: HostPort) -> Bool {
            guard address.port != 0 else { return false }
            let isOwn = replaces.map {
                [$0.address.port, $0.redirect?.port].contains(address.port)
            }
            return isOwn ?? (inheritance != nil) || MainNode.isBeside
                || PortOwner(of: address)?.isLaunchedBalancer == true
        }
    }

    /// Returns nil if the node has no player port.
    static func start(_ needs: Needs) async throws -> PlayersRuntime? {
        guard var players = needs.settings.playersAddress else { return nil }
        // Players know the port that the kernel chose for the first gateway.
        if players.port == 0, let former = needs.replaces { players = former.address }
        let loops = needs.settings.loops == 0 ? Machine().threads : needs.settings.loops
        let group = SocketLoopGroup(count: needs.listeners?.count ?? loops)
        var runtime: PlayersRuntime?
        do {
            let started = try await PlayersRuntime(at: players, on: group, needs)
            runtime = started
            try await started.openRedirect(needs)
            needs.gossip.update { $0.playerPort = UInt16(clamping: started.address.port) }
            return started
        } catch {
            if let runtime {
                await runtime.stop(spread: .zero)
            } else {
                try? await group.shutdownGracefully()
            }
            throw error
        }
    }

    private func openRedirect(_ needs: Needs) async throws {
        guard let address = needs.settings.redirectAddress else { return }
        let port = try await listener.openRedirect(
            host: address.host, port: address.port, isShared: needs.shares(address))
        needs.log.info("listening", metadata: ["redirect": "\(address.with(port: port).text)"])
    }

    private init(at players: HostPort, on group: SocketLoopGroup, _ needs: Needs) async throws {
        let settings = needs.settings
        let gossip = needs.gossip
        tls = try (settings.playersTLS ? settings.certificate() : nil).map {
            try needs.certificates.load($0)
        }
        files = try await SiteFiles(
            settings, alarms: needs.instruments.alarms, revocations: needs.revocations,
            log: needs.log)
        keys = files.keys
        generation = needs.replaces.map { $0.generation &+ 1 } ?? needs.inheritance?.generation ?? 0
        numbers = GatewayNumbers(generation: generation)
        var limits = settings.gatewayLimits
        limits.connectionsMax = DescriptorLimit.raise(forConnections: limits.connectionsMax)
        connectionsMax = limits.connectionsMax
        limits.overload = settings.rooms.overload
        limits.admitsReturns = files.keys != nil
        if files.keys != nil { limits.gameMessageBytesMax += Authenticator.tokenBytesMax }
        var routes = Routes(
            origins: settings.originPolicy, echo: settings.echo,
            notReadyReason: { [relief] in gossip.snapshot.notReadyReason ?? relief.reason })
        routes.site = files.site
        routes.unhealthyReason = { needs.instruments.loops.hangReason }
        routes.challenges = { await needs.challenges.answer(to: $0) }
        routes.replays = { await needs.replays.answer($0) }
        routes.loads = { needs.reports.loads(within: RoomServer.reportInterval * 3) }
        listener = try await PlayerListener.start(
            host: players.host, port: players.port, inherited: needs.listeners,
            isShared: needs.shares(players),
            group: group, limits: limits, routes: routes, timeScale: gossip.timeScale,
            secure: tls?.secure, log: needs.log
        ) { [links, numbers, files] loop in
            try Self.makeSessions(on: loop, number: numbers.next(), addingTo: links, files, needs)
        }
        address = HostPort(
            host: listener.address.ipAddress ?? players.host,
            port: listener.address.port ?? players.port)
        needs.log.info(
            "listening",
            metadata: ["players": "\(address.text)", "tls": tls == nil ? "no" : "yes"])
        report = CounterReport(listener: listener, log: needs.log)
        reporting = group.next().scheduleRepeatedTask(
            initialDelay: Self.reportInterval, delay: Self.reportInterval
        ) { [report] _ in report.log() }
        moderating = files.startRefreshing(on: group.next(), timeScale: gossip.timeScale)
        live = needs.instruments.loops
        live.add(group)
        stopRefreshing = tls?.startRefreshing(gossip, on: group.next())
        self.group = group
        acmeWebroot = settings.acmeWebroot?.text
        rooms = needs.rooms
        moves = PlayerMoves(
            listener, patience: settings.drainSpread, gossip: gossip, log: needs.log)
    }

    /// Creates the sessions of one event loop, with their links to the servers.
    private static func makeSessions(
        on loop: ConnectionLoop, number: GatewayID, addingTo all: GatewayLoops, _ files: SiteFiles,
        _ needs: Needs
    ) throws -> PlayerSessions {
        var identity = needs.settings.linkIdentity(.gateway, of: needs.gossip)
        identity.loop = UInt16(truncatingIfNeeded: number.rawValue)
        identity.instance = needs.inheritance?.linkInstance ?? identity.instance
        let local = needs.rooms.map { InProcessServer(rooms: $0, gateway: number) }
        let links = try GatewayLinks(
            eventLoop: loop.eventLoop, identity: identity, keyring: needs.keyring,
            gossip: needs.gossip, reports: needs.reports, local: local, logger: needs.log)
        let sessions = PlayerSessions(
            loop: loop, servers: links, tokens: needs.tokens, hold: loop.limits.holdTimeMax,
            moderation: files.moderation, authenticator: files.keys?.authenticator ?? .off,
            note: needs.journal.add)
        needs.rooms?.register(number, sessions.port(of: links.own))
        if needs.inheritance != nil { links.keepInstance() }
        links.start(sessions)
        all.add(links, on: loop.eventLoop)
        return sessions
    }

    /// Takes the new contents of the files. The options must be those of the start.
    func use(_ new: Settings, after former: Settings) throws {
        try files.use(new, after: former)
        if let certificate = try new.certificate() { try tls?.use(certificate) }
    }

    /// The servers to which every event loop has a link.
    func reachableServers() async -> Set<NodeID> {
        let sets = await links.map { $0.reachableServers }
        return sets.reduce(sets.first ?? []) { $0.intersection($1) }
    }

    /// What a new process needs to open its gateway beside this one.
    func inheritance() async -> NodeInheritance.Players {
        await NodeInheritance.Players(
            listeners: listener.descriptors,
            linkInstance: links.map { $0.keepInstance() }.max() ?? 0,
            generation: generation &+ 1, servers: reachableServers())
    }

    /// Leaves new connections and the load reports to the gateway that replaces this one.
    func retire() async {
        await listener.stopAccepting()
        _ = await links.map { $0.stopReporting() }
    }

    /// Moves all players to the gateway that replaces this one in the same process, and stops. Call `retire` first.
    func giveWay() async {
        moves.begin()
        await moves.finish()
        await stop(spread: .zero)
    }

    /// Asks so many players to move. Until then `/readyz` fails, so that a load balancer sends them elsewhere.
    func relieve(of players: Int, after delay: Duration) {
        relief.begin(lasting: listener.askToMove(players, after: delay))
    }

    /// Tells the remaining players to reconnect, evenly spread over `spread`, and returns when all
    /// connections are closed.
    func stop(spread: Duration) async {
        reporting.cancel()
        moderating.cancel()
        moves.close()
        await listener.closeAll(.closing(within: spread))
        report.log()
        await links.stop()
        await rooms?.unregister(numbers.all)
        live.remove(group)
        stopRefreshing?()
        try? await group.shutdownGracefully()
    }
}

/// The links to the servers, for each event loop of a gateway.
private final class GatewayLoops: Sendable {
    private let all = Mutex<[NIOLoopBound<GatewayLinks>]>([])

    func add(_ links: GatewayLinks, on loop: any EventLoop) {
        let bound = NIOLoopBound(links, eventLoop: loop)
        all.withLock { $0.append(bound) }
    }

    func map<Value: Sendable>(_ body: @escaping @Sendable (GatewayLinks) -> Value) async -> [Value]
    {
        var values: [Value] = []
        for links in all.withLock({ $0 }) {
            if let value = try? await links.eventLoop.submit({ body(links.value) }).get() {
                values.append(value)
            }
        }
        return values
    }

    func stop() async {
        for links in all.withLock({ $0 }) {
            try? await links.eventLoop.flatSubmit { links.value.stop() }.get()
        }
    }
}

/// The time in which a gateway gives some of its players to others.
private final class Relief: Sendable {
    private let end = Mutex(ContinuousClock.now)

    /// The time for the last player's move.
    private static let moveTime = Duration.seconds(5)

    var reason: String? { end.withLock { .now < $0 } ? "moving players to other balancers" : nil }

    func begin(lasting time: Duration) { end.withLock { $0 = .now + time + Self.moveTime } }
}

/// Assigns numbers to the event loops of a node's gateway. They differ from the numbers of the gateway that this
/// one replaces.
final class GatewayNumbers: Sendable {
    private let base: Int
    private let last = Atomic<Int>(0)

    init(generation: UInt8) { base = Int(generation) * Int(GatewayLinks.loopsPerProcess) }

    func next() -> GatewayID {
        GatewayID(base + last.add(1, ordering: .relaxed).newValue)
    }

    /// All numbers that were assigned.
    var all: [GatewayID] { (0..<last.load(ordering: .relaxed)).map { GatewayID(base + $0 + 1) } }
}
