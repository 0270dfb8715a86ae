package import AdminRoutes
internal import Gateway
internal import Gossip
package import Logging
internal import Monitoring
package import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import Platform

/// The admin port: an HTTP/1.1 server on event loops that process no players' messages.
package struct AdminServer: Sendable {
    /// The address, with the port that the kernel chose if the configuration has port 0.
    package let address: SocketAddress
    /// The listening socket, until `stop`.
    package let descriptor: CInt
    private let channel: any Channel
    private let connections: AdminConnections
    private let tokens: CurrentTokens?

    /// Starts to listen. Throws `ListenError` or `AdminStartError`.
    ///
    /// - Parameters:
    ///   - metrics: what `/metrics` returns.
    ///   - audit: where actions are recorded before they are carried out; nil for no audit log.
    package static func start(
        _ configuration: AdminConfiguration, group: any EventLoopGroup, source: any AdminSource,
        audit: AuditLog? = nil, log: Logger
    ) async throws -> AdminServer {
        guard
            let wanted = SocketAddress.listening(on: configuration.host, port: configuration.port)
        else {
            throw ListenError.unknownHost(configuration.host)
        }
        let first = try protection(configuration, wanted)
        let tokens = configuration.tokenFile.map { _ in CurrentTokens(first, log: log) }
        let responder = AdminResponder(
            configuration: configuration,
            tokens: tokens,
            source: source, router: AdminRouter(source.calls + [IssueToken.self]),
            actions: AuditedActions(audit: audit ?? configuration.remoteAudit, log: log))
        let connections = AdminConnections(limit: configuration.connectionsMax)
        let bootstrap = ServerBootstrap(group: group)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(.allowRemoteHalfClosure, value: true)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try configure(channel, configuration, responder, connections)
                }
            }
        do {
            let socket =
                try configuration.descriptor.map(BoundSocket.init(adopting:)) ?? BoundSocket(wanted)
            let channel = try await bootstrap.listen(on: socket, log: log).get()
            return AdminServer(
                address: channel.localAddress ?? wanted, descriptor: socket.descriptor,
                channel: channel,
                connections: connections, tokens: tokens)
        } catch let error as IOError {
            throw ListenError(error.errnoCode, wanted)
        }
    }

    /// Accepts these tokens from now on, if the port has started with tokens.
    package func use(_ file: TokenFile) { tokens?.replace(by: file.tokens) }

    /// Stops listening, and returns when all connections are closed.
    ///
    /// - Parameter grace: how long open connections may take to end by themselves.
    package func stop(grace: TimeAmount = .zero) async {
        try? await channel.close()
        await connections.closeAll(at: .now() + grace)
    }

    /// Reads the configured tokens. Throws if the address requires a token or TLS that the
    /// configuration lacks.
    static func protection(
        _ configuration: AdminConfiguration, _ address: SocketAddress
    ) throws(AdminStartError) -> [AdminToken] {
        var tokens: [AdminToken] = []
        if let file = configuration.tokenFile {
            do throws(SecretFileError) {
                tokens = try TokenFile(path: file).tokens
            } catch { throw .token(error) }
        }
        guard !Loopback.includes(address.ipAddress ?? "") else { return tokens }
        var lacks: [String] = []
        if tokens.isEmpty { lacks.append("a token file") }
        if configuration.secure == nil { lacks.append("TLS") }
        guard lacks.isEmpty else {
            let named = SeedAddress(host: address.ipAddress ?? "?", port: UInt16(address.port ?? 0))
            throw .unprotected(address: named.description, lacks: lacks)
        }
        return tokens
    }

    private static func configure(
        _ channel: any Channel, _ configuration: AdminConfiguration, _ responder: AdminResponder,
        _ connections: AdminConnections
    ) throws {
        let peer = AdminPeer(of: channel)
        connections.add(channel, from: peer.address)
        let pipeline = channel.pipeline.syncOperations
        let deadline = AdminDeadline(requestTimeMax: configuration.requestTimeMax)
        try pipeline.addHandler(deadline)
        if let secure = configuration.secure { try pipeline.addHandlers(secure(channel)) }
        try pipeline.addHTTPHandlers()
        let encoder = try pipeline.handler(type: HTTPResponseEncoder.self)
        try pipeline.addHandler(DateHandler(), position: .after(encoder))
        try pipeline.addHandler(
            AdminHandler(
                responder: responder, peer: peer, deadline: deadline, connections: connections))
    }
}

/// Why the admin port does not start. Its description is one line for people.
package enum AdminStartError: Error, Equatable, CustomStringConvertible {
    /// The address is not loopback, and the token or the TLS certificate that this requires is
    /// missing.
    case unprotected(address: String, lacks: [String])
    case token(SecretFileError)

    package var description: String {
        switch self {
        case .unprotected(let address, let lacks):
            "the admin port may not listen on \(address) without \(lacks.joined(separator: " and ")); use 127.0.0.1"
        case .token(let error): error.description
        }
    }
}

extension ChannelPipeline.SynchronousOperations {
    fileprivate func addHTTPHandlers() throws {
        var limits = NIOHTTPDecoderLimitConfiguration()
        limits.maxHeaderFieldSize = AdminLimits.headBytesMax
        limits.maxHeaderListSize = AdminLimits.headBytesMax
        try configureHTTPServerPipeline(
            withErrorHandling: true, withEncoderConfiguration: .init(),
            withDecoderLimitConfiguration: limits)
    }
}
