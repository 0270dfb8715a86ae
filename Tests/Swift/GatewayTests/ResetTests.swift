import Gateway
import Glibc
import Link
import NIOCore
import Sockets
import TestSupport
import Testing

/// Tests of clients that are gone when the gateway answers them.
@Suite(.timeLimit(.minutes(1))) struct ResetTests {
    /// A pipe whose reads block. A test uses it to wait for an event loop, and the loop to wait for
    /// the test.
    private struct Pipe {
        let input: CInt
        let output: CInt

        init() throws {
            var ends: [CInt] = [0, 0]
            try #require(pipe(&ends) == 0)
            (output, input) = (ends[0], ends[1])
        }

        func sendText() { _ = write(input, "x", 1) }

        func receiveText() {
            var byte: UInt8 = 0
            _ = read(output, &byte, 1)
        }
    }

    /// A connected socket that sends a reset when it is closed.
    private func client(of listener: PlayerListener) throws -> CInt {
        let client = socket(AF_INET, CInt(SOCK_STREAM.rawValue), 0)
        var linger = linger(l_onoff: 1, l_linger: 0)
        setsockopt(
            client, SOL_SOCKET, SO_LINGER, &linger, socklen_t(MemoryLayout.size(ofValue: linger)))
        let status = listener.address.withSockAddr { connect(client, $0, socklen_t($1)) }
        try #require(status == 0)
        return client
    }

    /// - Parameter more: bytes after the request.
    private func ask(_ client: CInt, _ connection: String, more: String = "") {
        let request =
            "GET /healthz HTTP/1.1\r\nHost: a\r\nConnection: \(connection)\r\n\r\n\(more)"
        _ = send(client, request, request.utf8.count, 0)
    }

    @Test(arguments: ["close", "keep-alive"], ["", "\u{0}", "GET /"])
    func `a failed write does not affect other connections`(
        connection: String, more: String
    ) async throws {
        let group = SocketLoopGroup(count: 1)
        let listener = try await PlayerListener.start(
            host: "127.0.0.1", port: 0, group: group, limits: .patient, routes: Routes()
        ) { _ in ScriptedSource() }
        let client = try client(of: listener)
        ask(client, "keep-alive")
        var answer = [UInt8](repeating: 0, count: 1_024)
        try #require(recv(client, &answer, answer.count, 0) > 0)

        // The request and the reset arrive while the event loop is blocked, so it handles the request
        // when the client is already gone.
        let (started, needsMore) = (try Pipe(), try Pipe())
        group.next().execute {
            started.sendText()
            needsMore.receiveText()
        }
        started.receiveText()
        ask(client, connection, more: more)
        close(client)
        needsMore.sendText()

        let other = try await RawClient.connect(to: listener.address)
        try await other.send("GET /healthz HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")
        #expect(await other.receiveToEnd().hasPrefix("HTTP/1.1 200 OK\r\n"))
        #expect(listener.counts[.requests] == 3)
        for end in [
            started.input, started.output, needsMore.input, needsMore.output,
        ] {
            close(end)
        }
        try await group.shutdownGracefully()
    }

    @Test(arguments: [
        "Upgrade", "Upgrade\t", "\tUpgrade", "Upgrade ", "keep-alive,Upgrade",
        "keep-alive\t,Upgrade",
    ])
    func `bytes after an upgrade request are never read as another request`(
        connection: String
    ) async throws {
        try await withListener { listener in
            let client = try await RawClient.connect(to: listener.address)
            let upgrade = WebSocketUpgrade.request().replacing(
                "Connection: keep-alive, Upgrade", with: "Connection: \(connection)")
            #expect(upgrade.contains("Connection: \(connection)\r\n"))
            try await client.send(upgrade + "GET / HTTP/1.1\r\nHost: a\r\n\r\n")
            #expect(await client.receiveHead().hasPrefix("HTTP/1.1 "))
            let other = try await RawClient.connect(to: listener.address)
            try await other.send("GET /healthz HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")
            #expect(await other.receiveToEnd().hasPrefix("HTTP/1.1 200 OK\r\n"))
        }
    }

    @Test func `a client that does not read its responses gets no further ones`() async throws {
        try await withListener(routes: Routes(files: WebFile.client)) { listener in
            let client = try await RawClient.connect(to: listener.address, reading: false)
            let request = Array("GET /js/en.js HTTP/1.1\r\nHost: a\r\n\r\n".utf8)
            try await client.send(Array(repeatElement(request, count: 1_000).joined()))
            // When the loop answers the second client, it has handled all that the first one sent.
            let other = try await RawClient.connect(to: listener.address)
            try await other.send("GET /healthz HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")
            #expect(await other.receiveToEnd().hasPrefix("HTTP/1.1 200 OK\r\n"))
            try await client.startReading()
            let answers = await client.receiveToEnd().split(separator: "HTTP/1.1 200 OK").count
            #expect(answers > 1 && answers < 200)
        }
    }
}
