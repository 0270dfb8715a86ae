import Gateway
import Link
import NIOCore
import Sockets
import TestSupport
import Testing

@Suite(.timeLimit(.minutes(1))) struct DrainTests {
    private func get(
        _ path: String, _ listener: PlayerListener, headers: [String] = []
    ) async throws -> String {
        let client = try await RawClient.connect(to: listener.address)
        let lines = ["GET \(path) HTTP/1.1", "Host: a", "Connection: close"] + headers
        try await client.send(lines.map { $0 + "\r\n" }.joined() + "\r\n")
        return await client.receiveToEnd()
    }

    @Test
    func `a stopping gateway closes its port at once, and serves the connections that it has`()
        async throws
    {
        try await withListener { listener in
            let idle = try await RawClient.connect(to: listener.address)
            try await idle.send("HEAD /healthz HTTP/1.1\r\nHost: a\r\n\r\n")
            #expect(await idle.receiveHead().hasPrefix("HTTP/1.1 200"))
            let late = try await RawClient.connect(to: listener.address)
            while listener.connections < 2 { await Task.yield() }
            let closing = Task { await listener.closeAll(.moving(2, patience: .seconds(600))) }
            #expect(await idle.receiveToEnd() == "")
            try await late.send(WebSocketUpgrade.request("/v1/play"))
            #expect(await late.receiveHead().hasPrefix("HTTP/1.1 101"))
            await #expect(throws: (any Error).self) {
                try await RawClient.connect(to: listener.address)
            }
            try await late.close()
            await closing.value
        }
    }

    @Test func `a full gateway is alive but not ready, also on a connection that it has`()
        async throws
    {
        var limits = GatewayLimits.patient
        limits.connectionsMax = 1
        try await withListener(limits: limits) { listener in
            let first = try await RawClient.connect(to: listener.address)
            while listener.connections < 1 { await Task.yield() }
            #expect(try await get("/healthz", listener).hasPrefix("HTTP/1.1 200"))
            #expect(try await get("/readyz", listener).hasPrefix("HTTP/1.1 503"))
            try await first.send("HEAD /readyz HTTP/1.1\r\nHost: a\r\n\r\n")
            #expect(await first.receiveHead().hasPrefix("HTTP/1.1 503"))
        }
    }

    @Test func `a trusted proxy keeps an idle connection, but has no more time for a request`()
        async throws
    {
        var limits = GatewayLimits.patient
        limits.requestHeadTimeMax = .milliseconds(200)
        limits.proxies = [try #require(AddressNetwork("127.0.0.0/8"))]
        limits.proxyProtocol = .never
        try await withListener(limits: limits) { listener in
            let request = "HEAD /healthz HTTP/1.1\r\nHost: a\r\n\r\n"
            let idle = try await RawClient.connect(to: listener.address)
            try await idle.send(request)
            #expect(await idle.receiveHead().hasPrefix("HTTP/1.1 200"))
            for _ in 0..<2 {
                let slow = try await RawClient.connect(to: listener.address)
                try await slow.send("GET /")
                #expect(await slow.receiveToEnd().hasPrefix("HTTP/1.1 408"))
            }
            try await idle.send(request)
            #expect(await idle.receiveHead().hasPrefix("HTTP/1.1 200"))
        }
    }

    @Test func `each connection gets its own TLS handlers`() async throws {
        let group = SocketLoopGroup(count: 1)
        let listener = try await PlayerListener.start(
            host: "127.0.0.1", port: 0, group: group, routes: Routes(),
            secure: { _ in [Rot13()] }
        ) { _ in ScriptedSource() }
        let client = try await RawClient.connect(to: listener.address)
        try await client.send(
            "GET /healthz HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n".rot13)
        #expect(await client.receiveToEnd().rot13.hasPrefix("HTTP/1.1 200 OK"))
        try await group.shutdownGracefully()
    }
}

/// Takes the place of the TLS handler in the pipeline.
private final class Rot13: ChannelDuplexHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer
    typealias OutboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let text = String(buffer: unwrapInboundIn(data)).rot13
        context.fireChannelRead(wrapInboundOut(ByteBuffer(string: text)))
    }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        let text = String(buffer: unwrapOutboundIn(data)).rot13
        context.write(wrapOutboundOut(ByteBuffer(string: text)), promise: promise)
    }
}

extension String {
    fileprivate var rot13: String {
        String(
            decoding: utf8.map { byte in
                switch byte {
                case 0x41...0x5A: (byte - 0x41 + 13) % 26 + 0x41
                case 0x61...0x7A: (byte - 0x61 + 13) % 26 + 0x61
                default: byte
                }
            }, as: UTF8.self)
    }
}
