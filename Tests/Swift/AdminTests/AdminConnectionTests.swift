import NIOCore
import NIOEmbedded
import NIOPosix
import Testing

@testable import Admin
@testable import Monitoring

@Suite(.timeLimit(.minutes(1))) struct AdminConnectionTests {
    private static let probe = "GET /healthz HTTP/1.1\r\nHost: localhost\r\n"

    @Test(arguments: ["", probe, "POST /v1/drain HTTP/1.1\r\nContent-Length: 9\r\n\r\n{"])
    func `a request that does not arrive in time ends the connection`(text: String) async throws {
        var configuration = AdminConfiguration(host: "127.0.0.1", port: 0)
        configuration.requestTimeMax = .milliseconds(50)
        let server = try await AdminServer.start(
            configuration, group: MultiThreadedEventLoopGroup.singleton, source: FakeSource(),
            log: quiet)
        let answer = try await exchange(text, port: server.address.port ?? 0)
        await server.stop()
        #expect(answer.text.isEmpty)
    }

    @Test func `the first byte of a later request starts its deadline, and no other extends it`()
        throws
    {
        let deadline = AdminDeadline(requestTimeMax: .seconds(10))
        let channel = EmbeddedChannel(handler: deadline)
        try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1)).wait()
        deadline.enter(.idle)
        channel.embeddedEventLoop.advanceTime(by: .seconds(60))
        for _ in 0..<10 {
            #expect(channel.isActive)
            try channel.writeInbound(ByteBuffer(string: "G"))
            channel.embeddedEventLoop.advanceTime(by: .seconds(1))
        }
        #expect(!channel.isActive)
    }

    @Test func `a flood displaces its own connections, not those of operators or other addresses`()
        throws
    {
        let connections = AdminConnections(limit: 8)
        func open(from peer: String) throws -> EmbeddedChannel {
            let channel = EmbeddedChannel()
            try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1)).wait()
            connections.add(channel, from: peer)
            return channel
        }
        let (dashboard, probe) = (try open(from: "a"), try open(from: "b"))
        connections.recordAccess(of: dashboard)
        let flood = try (0..<20).map { _ in try open(from: "a") }
        #expect(dashboard.isActive && probe.isActive)
        #expect(flood.map(\.isActive) == (0..<20).map { $0 >= 14 })
    }

    @Test(arguments: ["", #"{"node":"s2"}"#])
    func `an offer of HTTP 2 is declined, and the client is told to connect again`(body: String)
        async throws
    {
        try await withAdmin { source, port in
            let answer = try await exchange(
                (body.isEmpty ? "GET /v1/status" : "POST /v1/drain")
                    + " HTTP/1.1\r\nConnection: Upgrade, HTTP2-Settings\r\nHost: localhost\r\n"
                    + "HTTP2-Settings: AAEAAEAAAAIAAAAA\r\nUpgrade: h2c\r\n"
                    + "Content-Type: application/json\r\nContent-Length: \(body.utf8.count)\r\n\r\n"
                    + body, port: port)
            #expect(answer.status == 200 && answer.head.contains("\r\nConnection: close\r\n"))
            #expect(source.actions.count == (body.isEmpty ? 0 : 1))
        }
    }

    @Test func `a client that begins with HTTP 2 is refused at once`() async throws {
        try await withAdmin { _, port in
            let answer = try await exchange("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", port: port)
            #expect(answer.status == 400)
        }
    }

    @Test(arguments: [(32_000, 200), (34_000, 400)])
    func `a request may have 32 KiB of headers`(bytes: Int, status: Int) async throws {
        try await withAdmin { _, port in
            let cookie = "Cookie: a=" + String(repeating: "x", count: bytes)
            let answer = try await get("/v1/status", [cookie], port: port)
            #expect(answer.status == status)
        }
    }

    @Test func `many requests in one write are all answered`() async throws {
        try await withAdmin { _, port in
            let refused = String(repeating: "GET /metrics HTTP/1.1\r\n\r\n", count: 500)
            let answer = try await exchange(
                refused + Self.probe + "Connection: close\r\n\r\n", port: port)
            #expect(answer.text.utf8.count { $0 == UInt8(ascii: "{") } == 500)
            #expect(answer.text.hasSuffix("ok\n"))
        }
    }
}
