internal import Core
public import Gossip
public import Logging
public import NIOCore
internal import NIOHTTP1
internal import Platform
public import Sockets

/// The port to which players connect.
///
/// Each event loop of the group has its own listening socket and its own `ConnectionLoop`. They
/// share nothing on the path of a message.
public final class PlayerListener: Sendable {
    /// The address that players connect to. If port 0 was requested, it contains the port that the
    /// kernel chose.
    public let address: SocketAddress
    private let ports: [Port]
    private let admission: Admission

    public typealias Secure = @Sendable (any Channel) throws -> [any ChannelHandler]

    struct Port: Sendable {
        var descriptor: CInt
        var listener: NIOLoopBound<SocketListener>
        var address: SocketAddress?
        var eventLoop: SocketLoop
        var loop: NIOLoopBound<ConnectionLoop>
        var counters: GatewayCounters
        var redirect: NIOLoopBound<Redirect>
    }

    /// The port `redirect` of one event loop.
    final class Redirect {
        let listen: (BoundSocket) throws -> SocketListener
        var listener: SocketListener?

        init(listen: @escaping (BoundSocket) throws -> SocketListener) { self.listen = listen }
    }

    private init(address: SocketAddress, ports: [Port], admission: Admission) {
        self.address = address
        self.ports = ports
        self.admission = admission
    }

    /// Listens on all event loops of the group.
    ///
    /// - Parameters:
    ///   - host: a name, an IPv4 address or an IPv6 address; `::` accepts both kinds.
    ///   - port: 0 chooses a free port.
    ///   - inherited: a listening socket for each event loop, which waits for `startAccepting`.
    ///   - isShared: whether another gateway of this user may have the port too.
    ///   - timeScale: the clock for the times in `limits`.
    ///   - secure: returns the TLS handlers for the start of a connection's pipeline. Called on the
    ///     connection's event loop.
    ///   - log: receives the refusals.
    ///   - makeSource: called once on each event loop; the source stays on that loop.
    /// - Throws: `ListenError`.
    public static func start<Source: SessionSource>(
        host: String, port: Int, inherited: [CInt]? = nil, isShared: Bool = false,
        group: SocketLoopGroup,
        limits: GatewayLimits = GatewayLimits(),
        routes: Routes, timeScale: TimeScale = .real, secure: Secure? = nil,
        log: Logger = Logger(label: "gateway") { _ in SwiftLogNoOpLogHandler() },
        makeSource: @escaping @Sendable (ConnectionLoop) throws -> Source
    ) async throws -> PlayerListener {
        guard let resolved = SocketAddress.listening(on: host, port: port) else {
            throw ListenError.unknownHost(host)
        }
        let admission = Admission(limits: limits)
        let refusals = RefusalLog(log)
        if let warning = limits.proxyWarning { log.warning("\(warning)") }
        var address = resolved
        var ports: [Port] = []
        let listeners = ListenerGroup()
        do {
            for eventLoop in group.loops {
                let socket =
                    try inherited.map { BoundSocket(adopting: $0[ports.count]) }
                    ?? BoundSocket(address, port: ports.isEmpty && !isShared ? .first : .further)
                let port = try await Port.open(
                    socket, isPaused: inherited != nil, on: eventLoop, limits: limits,
                    routes: routes, listeners: listeners, admission: admission,
                    refusals: refusals, timeScale: timeScale, secure: secure,
                    makeSource: makeSource)
                ports.append(port)
                address = port.address ?? address
            }
        } catch {
            for port in ports { await port.close() }
            guard let error = error as? IOError else { throw error }
            throw ListenError(error.errnoCode, address)
        }
        return PlayerListener(address: address, ports: ports, admission: admission)
    }

    /// Also listens for plain HTTP, which it redirects to the player port. The first event loop serves it.
    ///
    /// - Parameter isShared: whether another gateway of this user may have the port too.
    /// - Returns: the port's number.
    /// - Throws: `ListenError`.
    public func openRedirect(host: String, port: Int, isShared: Bool) async throws -> Int {
        guard let address = SocketAddress.listening(on: host, port: port) else {
            throw ListenError.unknownHost(host)
        }
        do {
            return try await ports[0].eventLoop.submit { [redirect = ports[0].redirect] in
                let socket = try BoundSocket(address, port: isShared ? .further : .first)
                redirect.value.listener = try redirect.value.listen(socket)
                return redirect.value.listener?.address?.port ?? port
            }.get()
        } catch let error as IOError { throw ListenError(error.errnoCode, address) }
    }

    /// The counters of each event loop.
    public var counters: [GatewayCounters] { ports.map(\.counters) }

    /// The sum over all event loops.
    public var counts: Counts { counters.reduce(Counts()) { $0 + $1.counts } }

    /// The number of open connections, which `GatewayLimits.connectionsMax` limits.
    public var connections: Int { admission.connections }

    /// The listening sockets, until `stopAccepting`.
    package var descriptors: [CInt] { ports.map(\.descriptor) }

    /// Begins to accept connections on inherited sockets.
    package func startAccepting() {
        for port in ports { port.eventLoop.execute { port.listener.value.resume() } }
    }

    /// Stops accepting connections.
    public func stopAccepting() async {
        for port in ports { await port.close() }
    }

    /// Asks about so many players to move to another balancer, beginning after `delay`.
    ///
    /// - Returns: the time after which all of them were asked.
    package func askToMove(_ count: Int, after delay: Duration) -> Duration {
        let share = Double(count) / Double(max(connections, 1))
        let departure = PlayerDeparture.moving(count, patience: .zero)
        for port in ports {
            port.eventLoop.execute {
                let loop = port.loop.value
                loop.askToMove(share: share, from: loop.now + delay, spread: departure.spread)
            }
        }
        return delay + departure.spread
    }

    /// Closes the port and sends all players away. Returns when the last one has gone: at most twice
    /// `GatewayLimits.closeTimeMax` after the times of the departure.
    public func closeAll(_ departure: PlayerDeparture) async {
        await stopAccepting()
        let departures = ports.map { port in
            let promise = port.eventLoop.makePromise(of: Void.self)
            port.eventLoop.execute { port.loop.value.leaveAll(departure, promise: promise) }
            return promise.futureResult
        }
        for departure in departures { try? await departure.get() }
    }
}

extension PlayerListener.Port {
    fileprivate static func open<Source: SessionSource>(
        _ socket: BoundSocket, isPaused: Bool, on eventLoop: SocketLoop, limits: GatewayLimits,
        routes: Routes, listeners: ListenerGroup,
        admission: Admission, refusals: RefusalLog, timeScale: TimeScale,
        secure: PlayerListener.Secure?,
        makeSource: @escaping @Sendable (ConnectionLoop) throws -> Source
    ) async throws -> Self {
        try await eventLoop.submit {
            let loop = ConnectionLoop(
                eventLoop: eventLoop, limits: limits, counters: GatewayCounters(),
                refusals: refusals, timeScale: timeScale)
            let source = try makeSource(loop)
            func listen(on socket: BoundSocket, _ routes: Routes, _ secure: PlayerListener.Secure?)
                throws -> SocketListener
            {
                try SocketListener(
                    adopting: socket.descriptor, on: eventLoop,
                    unsentBytesMax: limits.unsentBytesMax, log: refusals.logger
                ) { socket, peer in
                    do {
                        try accept(
                            socket, from: peer, loop: loop, source: source, routes: routes,
                            admission: admission, secure: secure)
                    } catch { socket.close() }
                }
            }
            let listener = try listen(on: socket, routes, secure)
            var plain = routes
            plain.redirect = RedirectTarget(port: listener.address?.port ?? 0, isTLS: secure != nil)
            let redirect = PlayerListener.Redirect { [plain] in try listen(on: $0, plain, nil) }
            if isPaused { listener.pause() }
            if let players = source as? PlayerSessions {
                listener.join(listeners) { players.attractsPlayers ? eventLoop.pacer.players : nil }
            }
            return Self(
                descriptor: socket.descriptor,
                listener: NIOLoopBound(listener, eventLoop: eventLoop), address: listener.address,
                eventLoop: eventLoop,
                loop: NIOLoopBound(loop, eventLoop: eventLoop), counters: loop.counters,
                redirect: NIOLoopBound(redirect, eventLoop: eventLoop))
        }.get()
    }

    fileprivate func close() async {
        // A future could not complete if the loop has ended, which closes the socket too.
        await eventLoop.runUnlessEnded {
            listener.value.close()
            redirect.value.listener?.close()
        }
    }

    private static func accept(
        _ socket: StreamSocket, from peer: SocketAddress, loop: ConnectionLoop,
        source: some SessionSource, routes: Routes, admission: Admission,
        secure: PlayerListener.Secure?
    ) throws {
        let client = ClientAdmission(socket, from: peer, admission: admission, loop: loop)
        loop.channelBegan()
        socket.onClose = {
            client.ended()
            loop.channelEnded()
        }
        socket.readBytesMax = loop.limits.readBytesMax

        let channel = OpeningChannel(
            socket, peer: peer, unsentBytesMax: loop.limits.waitingBytesMax)
        var handlers: [any ChannelHandler] = [ProxyHeaderHandler(client, loop: loop)]
        if let secure { handlers += try secure(channel) }
        let http = HTTPHandler(
            channel, loop: loop, source: source, routes: routes, client: client,
            isSecured: secure != nil)
        var limits = NIOHTTPDecoderLimitConfiguration()
        limits.maxHeaderFieldSize = loop.limits.requestHeadBytesMax
        limits.maxHeaderListSize = loop.limits.requestHeadBytesMax
        limits.maxHeaderFieldCount = loop.limits.requestHeadersMax
        let decoder = HTTPRequestDecoder(
            leftOverBytesStrategy: .forwardBytes, informationalResponseStrategy: .drop,
            limitConfiguration: limits)
        handlers += [RequestMeter(http), ByteToMessageHandler(decoder), http]
        try channel.pipeline.syncOperations.addHandlers(handlers)
    }
}
