import Link
import Logging
import NIOCore
import NIOHTTP1
import NIOPosix
import Sockets

/// An HTTP server on a free loopback port or a Unix socket. It listens as long as this object exists.
final class MockServer: Sendable {
    /// Returns nil to leave the connection open without a response.
    typealias Respond = @Sendable (MockRequest) async -> MockResponse?

    let url: String
    private let channel: any Channel

    init(socketPath: String? = nil, tls: TLSContext? = nil, _ respond: @escaping Respond)
        async throws
    {
        let bootstrap = ServerBootstrap(group: NIOSingletons.posixEventLoopGroup)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    if let tls {
                        let silent = Logger(label: "mock") { _ in SwiftLogNoOpLogHandler() }
                        try pipeline.addHandler(
                            TLSHandler(
                                tls, loop: TLSLoop(eventLoop: channel.eventLoop, logger: silent)))
                    }
                    try pipeline.addHandlers(
                        ByteToMessageHandler(HTTPRequestDecoder()), Handler(respond))
                }
            }
        if let socketPath {
            channel = try await bootstrap.bind(unixDomainSocketPath: socketPath).get()
            url = "unix://\(socketPath)"
        } else {
            channel = try await bootstrap.bind(host: "127.0.0.1", port: 0).get()
            url = "\(tls == nil ? "http" : "https")://127.0.0.1:\(channel.localAddress?.port ?? 0)"
        }
    }

    deinit { channel.close(promise: nil) }

    private final class Handler: ChannelInboundHandler {
        typealias InboundIn = HTTPServerRequestPart

        private let respond: Respond
        private var request = MockRequest(method: "", target: "", headers: [])

        init(_ respond: @escaping Respond) { self.respond = respond }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            switch unwrapInboundIn(data) {
            case .head(let head):
                request = MockRequest(
                    method: head.method.rawValue, target: head.uri,
                    headers: head.headers.map { ($0.name, $0.value) })
            case .body(let bytes): request.body += bytes.readableBytesView
            case .end: Self.answer(request, on: context.channel, respond)
            }
        }

        private static func answer(
            _ request: MockRequest, on channel: any Channel, _ respond: @escaping Respond
        ) {
            Task {
                guard let response = await respond(request) else { return }
                try? await channel.writeAndFlush(ByteBuffer(bytes: response.bytes)).get()
                channel.close(promise: nil)
            }
        }
    }
}
