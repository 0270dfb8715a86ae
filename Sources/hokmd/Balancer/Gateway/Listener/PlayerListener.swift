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
    let ports: [Port]
    private let admission: Admission
    private let timeScale: TimeScale

    public typealias Secure = @Sendable (any Channel) throws -> [any ChannelHandler]

    struct Port: Sendable {
        var descriptor: CInt
        var listener: NIOLoopBound<SocketListener>
        var address: SocketAddress?
        var eventLoop: SocketLoop
        var loop: NIOLoopBound<ConnectionLoop>
        var counters: GatewayCounters
        /// `nil` unless the sessions are those of players.
        var transfer: NIOLoopBound<PlayerTransfer>?
    }

    private init(
        address: SocketAddress, ports: [Port], admission: Admission, timeScale: TimeScale
    ) {
        self.address = address
        self.timeScale = timeScale
        self.ports = ports
        self.admission = admission
    }

    /// Listens on all event loops of the group.
    ///
    /// - Parameters:
    ///   - host: a name, an IPv4 address or an IPv6 address; `::` accepts both kinds.
    ///   - port: 0 chooses a free port.
    ///   - inherited: a listening socket for each event loop, which waits for `startAccepting`.
    ///   - timeScale: the clock for the times in `limits`.
    ///   - secure: returns the TLS handlers for the start of a connection's pipeline. Called on the
    ///     connection's event loop.
    ///   - log: receives the refusals.
    ///   - makeSource: called once on each event loop; the source stays on that loop.
    /// - Throws: `ListenError`.
    public static func start<Source: SessionSource>(
        host: String, port: Int, inherited: [CInt]? = nil, group: SocketLoopGroup,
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
                    ?? BoundSocket(address, port: ports.isEmpty ? .first : .further)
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
        return PlayerListener(
            address: address, ports: ports, admission: admission, timeScale: timeScale)
    }

    /// The counters of each event loop.
    public var counters: [GatewayCounters] { ports.map(\.counters) }

    /// The count of an event over all loops.
    public func total(_ event: GatewayCounters.Event) -> UInt64 {
        ports.reduce(0) { $0 + $1.counters[event] }
    }

    /// The lengths of stay over all loops.
    public var stays: StayHistogram { ports.reduce(StayHistogram()) { $0 + $1.counters.stays } }

    /// The number of open connections, which `GatewayLimits.connectionsMax` limits.
    public var connections: Int { admission.connections }

    /// Stops accepting connections.
    public func stopAccepting() async {
        for port in ports { await port.close() }
    }

    /// Disconnects all players, evenly over `spread`, and returns when the last one has gone: at
    /// most twice `GatewayLimits.closeTimeMax` after the spread.
    ///
    /// Until the spread ends, the port still accepts connections, so that health checks get an
    /// answer. New players are refused.
    public func closeAll(_ code: WebSocketCloseCode, spread: Duration) async {
        let departures = ports.map { port in
            let eventLoop = port.eventLoop
            let promise = eventLoop.makePromise(of: Void.self)
            eventLoop.execute {
                port.loop.value.leaveAll(code, spread: spread, promise: promise)
            }
            eventLoop.scheduleTask(in: timeScale.amount(spread)) {
                port.listener.value.close()
            }
            return promise.futureResult
        }
        for departure in departures { try? await departure.get() }
        await stopAccepting()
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
            let listener = try SocketListener(
                adopting: socket.descriptor, on: eventLoop, unsentBytesMax: limits.unsentBytesMax,
                log: refusals.logger
            ) { socket, peer in
                do {
                    try accept(
                        socket, from: peer, loop: loop, source: source, routes: routes,
                        admission: admission, secure: secure)
                } catch { socket.close() }
            }
            if isPaused { listener.pause() }
            let players = source as? PlayerSessions
            if let players {
                listener.join(listeners) { players.attractsPlayers ? eventLoop.pacer.players : nil }
            }
            let transfer = players.map {
                NIOLoopBound(
                    PlayerTransfer(loop: loop, sessions: $0, admission: admission),
                    eventLoop: eventLoop)
            }
            return Self(
                descriptor: socket.descriptor,
                listener: NIOLoopBound(listener, eventLoop: eventLoop), address: listener.address,
                eventLoop: eventLoop,
                loop: NIOLoopBound(loop, eventLoop: eventLoop), counters: loop.counters,
                transfer: transfer)
        }.get()
    }

    fileprivate func close() async {
        // A future could not complete if the loop has ended, which closes the socket too.
        await eventLoop.runUnlessEnded { listener.value.close() }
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

/// Passes received bytes to the HTTP decoder in slices, as long as the HTTP handler accepts them.
///
/// So the handler can limit the size of a request's head, of which the decoder only limits the
/// parts. And the decoder neither parses nor stores what follows the last request.
final class RequestMeter<Source: SessionSource>: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    private let handler: HTTPHandler<Source>

    /// A browser's request without cookies fits into one slice.
    private static var sliceBytes: Int { 1024 }

    init(_ handler: HTTPHandler<Source>) {
        self.handler = handler
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        var bytes = unwrapInboundIn(data)
        handler.readBegan()
        while bytes.readableBytes > 0,
            let slice = bytes.readSlice(length: min(bytes.readableBytes, Self.sliceBytes)),
            handler.willDecode(slice.readableBytes)
        {
            context.fireChannelRead(wrapInboundOut(slice))
            handler.didDecode()
        }
    }
}
