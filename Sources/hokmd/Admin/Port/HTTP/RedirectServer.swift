internal import Gateway
package import Logging
package import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import Platform

/// The plain HTTP port beside the player port. It answers one request on each connection, and has
/// the admin port's defences against slow and numerous clients.
package struct RedirectServer: Sendable {
    /// Returns the answer to the ACME challenge with this token; nil if there is none.
    package typealias Challenges = @Sendable (_ token: String) async -> [UInt8]?

    private let channel: any Channel
    private let connections = AdminConnections(limit: Self.connectionsMax)

    private static let connectionsMax = 256
    private static let requestTimeMax = Duration.seconds(10)

    /// Starts to listen. Throws `ListenError`.
    ///
    /// - Parameter isShared: whether the process that this one replaces still has the port.
    package init(
        host: String, port: Int, isShared: Bool, target: RedirectTarget,
        group: any EventLoopGroup, log: Logger, challenges: @escaping Challenges
    ) async throws {
        guard let address = SocketAddress.listening(on: host, port: port) else {
            throw ListenError.unknownHost(host)
        }
        let bootstrap = ServerBootstrap(group: group)
            .childChannelInitializer { [connections] channel in
                channel.eventLoop.makeCompletedFuture {
                    connections.add(channel, from: channel.remoteAddress?.ipAddress ?? "?")
                    let deadline = AdminDeadline(requestTimeMax: Self.requestTimeMax)
                    let pipeline = channel.pipeline.syncOperations
                    try pipeline.addHandler(deadline)
                    try pipeline.addHTTPHandlers()
                    try pipeline.addHandler(RedirectHandler(target, challenges, deadline))
                }
            }
        do {
            let socket = try BoundSocket(address, port: isShared ? .further : .first)
            channel = try await bootstrap.listen(on: socket, log: log).get()
        } catch let error as IOError { throw ListenError(error.errnoCode, address) }
    }

    package var port: Int { channel.localAddress?.port ?? 0 }

    package func stop() async {
        try? await channel.close()
        await connections.closeAll(at: .now())
    }
}

private final class RedirectHandler: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart

    private let target: RedirectTarget
    private let challenges: RedirectServer.Challenges
    private let deadline: AdminDeadline

    /// RFC 8555 section 8.3.
    private static let challengePath = "/.well-known/acme-challenge/"

    init(
        _ target: RedirectTarget, _ challenges: @escaping RedirectServer.Challenges,
        _ deadline: AdminDeadline
    ) {
        self.target = target
        self.challenges = challenges
        self.deadline = deadline
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard case .head(let head) = unwrapInboundIn(data), !deadline.discardsInput else { return }
        deadline.discardsInput = true
        let channel = context.channel
        if head.method == .GET, head.uri.hasPrefix(Self.challengePath) {
            let token = String(head.uri.dropFirst(Self.challengePath.count))
            Task { @Sendable [challenges] in
                let body = await challenges(token)
                RedirectHandler.respond(
                    body == nil ? .notFound : .ok, body: body ?? [], on: channel)
            }
        } else if let url = target.url(host: head.headers.first(name: "Host") ?? "", head.uri) {
            // Without TLS the player port is about to move, so browsers must not keep its address.
            let status: HTTPResponseStatus = target.isTLS ? .permanentRedirect : .temporaryRedirect
            Self.respond(status, ["Location": url], on: channel)
        } else {
            Self.respond(.badRequest, on: channel)
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }

    private static func respond(
        _ status: HTTPResponseStatus, _ headers: HTTPHeaders = [:], body: [UInt8] = [],
        on channel: any Channel
    ) {
        var head = HTTPResponseHead(version: .http1_1, status: status, headers: headers)
        head.headers.add(contentsOf: [
            ("Content-Type", "text/plain"), ("Content-Length", "\(body.count)"),
            ("Connection", "close"),
        ])
        channel.eventLoop.execute { [head] in
            let pipeline = channel.pipeline.syncOperations
            for part: HTTPServerResponsePart in [
                .head(head), .body(.byteBuffer(ByteBuffer(bytes: body))), .end(nil),
            ] {
                pipeline.write(NIOAny(part), promise: nil)
            }
            // The socket's empty buffer takes the whole response.
            channel.flush()
            channel.close(promise: nil)
        }
    }
}

/// The player port to which requests are redirected.
package struct RedirectTarget: Sendable {
    let port: Int
    let isTLS: Bool

    package init(port: Int, isTLS: Bool) {
        self.port = port
        self.isTLS = isTLS
    }

    /// The same host and path on the player port; nil if the request names none.
    func url(host header: String, _ path: String) -> String? {
        let portStart = header.hasSuffix("]") ? nil : header.lastIndex(of: ":")
        let host = header[..<(portStart ?? header.endIndex)]
        guard !host.isEmpty, path.hasPrefix("/"),
            host.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || ".-_[:]".contains($0)) })
        else { return nil }
        let suffix = port == (isTLS ? 443 : 80) ? "" : ":\(port)"
        return "\(isTLS ? "https" : "http")://\(host)\(suffix)\(path)"
    }
}
