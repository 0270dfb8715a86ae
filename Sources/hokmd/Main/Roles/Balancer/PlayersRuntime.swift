internal import Core
internal import Gateway
internal import Gossip
internal import Link
internal import Logging
internal import NIOCore
internal import NIOPosix
internal import PlayerProtocol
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
    private let group: SocketLoopGroup
    private let links: GatewayLoops
    private let report: CounterReport
    private let reporting: RepeatedTask
    private let refreshing: RepeatedTask?
    private let moderating: RepeatedTask
    private let live: LiveLoops
    private let rooms: RoomsService?
    private let numbers: GatewayNumbers
    private let generation: UInt8

    /// How often refusals are logged.
    private static let reportInterval = TimeAmount.seconds(60)
    /// How often the files of the word filter, the brand and the auth keys are read.
    private static let moderationInterval = Duration.seconds(2)

    /// - Parameter rooms: the rooms of this process; nil if it runs none.
    static func start(
        _ settings: Settings, at players: HostPort, rooms: RoomsService?, tokens: SeatTokens,
        keyring: Keyring, gossip: GossipService, node: LocalNode,
        inheritance: NodeInheritance.Players?, log: Logger
    ) async throws -> PlayersRuntime {
        let group = SocketLoopGroup(
            count: inheritance?.listeners.count
                ?? (settings.loops == 0 ? Machine().threads : settings.loops))
        let loops = GatewayLoops()
        let numbers = GatewayNumbers()
        do {
            let tls = try (settings.playersTLS ? settings.certificate() : nil).map {
                try PlayerTLS(
                    $0, keyring: keyring, timeScale: gossip.timeScale,
                    usesOwnRecords: settings.tlsOwnRecords, counted: node.counted,
                    log: log)
            }
            if let tls { node.register(tls) }
            let moderation = Moderation(limits: settings.gatewayLimits)
            let words = try settings.wordFilterPath.map {
                try WordFilterFile(path: $0, moderation: moderation, log: log)
            }
            let keys =
                settings.checksTokens ? try await AuthKeys(settings, node: node, log: log) : nil
            if let keys { node.metrics.collect { [keys.metric] } }
            var limits = settings.gatewayLimits
            limits.overload = settings.rooms.overload
            if keys != nil { limits.gameMessageBytesMax += Authenticator.tokenBytesMax }
            var routes = Routes(
                origins: settings.originPolicy, echo: settings.echo,
                notReadyReason: { gossip.snapshot.notReadyReason })
            routes.site = settings.webSite
            let brand = try settings.brandPath.map {
                try BrandFolder(path: $0, site: routes.site, log: log)
            }
            routes.unhealthyReason = { node.loops.hangReason }
            routes.loads = { node.reports.loads(within: RoomServer.reportInterval * 3) }
            let listener = try await PlayerListener.start(
                host: players.host, port: players.port, inherited: inheritance?.listeners,
                group: group,
                limits: limits,
                routes: routes,
                timeScale: gossip.timeScale, secure: tls?.secure, log: log
            ) { loop in
                let number = numbers.next()
                var identity = settings.linkIdentity(.gateway, of: gossip)
                identity.loop = UInt16(clamping: number.rawValue)
                if let inheritance {
                    identity.instance = inheritance.linkInstance
                    identity.loop &+= UInt16(inheritance.generation) &* GatewayLinks.loopsPerProcess
                }
                let local = rooms.map { InProcessServer(rooms: $0, gateway: number) }
                let links = try GatewayLinks(
                    eventLoop: loop.eventLoop, identity: identity, keyring: keyring,
                    gossip: gossip, reports: node.reports, local: local, logger: log)
                let sessions = PlayerSessions(
                    loop: loop, servers: links, tokens: tokens, hold: loop.limits.holdTimeMax,
                    moderation: moderation, authenticator: keys?.authenticator ?? .off)
                rooms?.register(number, sessions.port(of: links.own))
                if inheritance != nil { links.keepInstance() }
                links.start(sessions)
                loops.add(links, on: loop.eventLoop)
                return sessions
            }
            let address = HostPort(
                host: listener.address.ipAddress ?? players.host,
                port: listener.address.port ?? players.port)
            log.info(
                "listening",
                metadata: ["players": "\(address.text)", "tls": tls == nil ? "no" : "yes"])
            gossip.update { $0.playerPort = UInt16(clamping: address.port) }
            let report = CounterReport(listener: listener, log: log)
            let reporting = group.next().scheduleRepeatedTask(
                initialDelay: reportInterval, delay: reportInterval
            ) { _ in report.log() }
            let moderating = group.next().scheduleRepeatedTask(
                initialDelay: .zero, delay: gossip.timeScale.amount(moderationInterval)
            ) { _ in
                moderation.expire(now: gossip.timeScale.instant(.now()))
                if let words { NIOThreadPool.singleton.submit { _ in words.reloadIfChanged() } }
                if let brand {
                    NIOThreadPool.singleton.submit { _ in brand.reloadIfChanged(on: node) }
                }
                keys?.refresh()
            }
            node.loops.add(group)
            return PlayersRuntime(
                listener: listener, address: address, acmeWebroot: settings.acmeWebroot?.text,
                group: group, links: loops, report: report,
                reporting: reporting, refreshing: tls?.startReloading(gossip, on: group.next()),
                moderating: moderating, live: node.loops, rooms: rooms, numbers: numbers,
                generation: inheritance?.generation ?? 0)
        } catch {
            try? await group.shutdownGracefully()
            throw error
        }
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

    /// Leaves new connections and the load reports to the new process.
    func retire() async {
        await listener.stopAccepting()
        _ = await links.map { $0.stopReporting() }
    }

    /// Tells all players to reconnect, evenly spread over `spread`, and returns when all
    /// connections are closed.
    func stop(spread: Duration) async {
        reporting.cancel()
        moderating.cancel()
        refreshing?.cancel()
        await listener.closeAll(.serviceRestart, spread: spread)
        report.log()
        await links.stop()
        await rooms?.unregister(numbers.all)
        live.remove(group)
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

/// Assigns numbers to the event loops of a node's gateway.
final class GatewayNumbers: Sendable {
    private let last = Atomic<Int>(0)

    func next() -> GatewayID {
        GatewayID(last.add(1, ordering: .relaxed).newValue)
    }

    /// All numbers that were assigned.
    var all: [GatewayID] { (0..<last.load(ordering: .relaxed)).map { GatewayID($0 + 1) } }
}
