import Gateway
import NIOCore
import TestSupport
import Testing

/// Tests of a trusted proxy in front of the gateway, over real sockets: the gateway uses the
/// client's address that the proxy names.
@Suite(.timeLimit(.minutes(1))) struct ProxySocketTests {
    private func limits(from network: String) throws -> GatewayLimits {
        var limits = GatewayLimits.patient
        limits.proxies = [try #require(AddressNetwork(network))]
        limits.proxyProtocol = .optional
        limits.connectionsPerAddressMax = 1
        limits.countsLoopback = true
        return limits
    }

    /// Requests an upgrade, with these bytes in front of the request. Returns the answer's status.
    private func status(
        _ listener: PlayerListener, _ bytes: [UInt8], headers: [String] = []
    ) async throws -> (RawClient, String) {
        let client = try await RawClient.connect(to: listener.address)
        try await client.send(bytes + Array(WebSocketUpgrade.request(headers: headers).utf8))
        return (client, String(await client.receiveHead().dropFirst(9).prefix(3)))
    }

    private func line(_ client: String) -> [UInt8] {
        Array("PROXY TCP4 \(client) 10.0.0.1 1234 443\r\n".utf8)
    }

    @Test func `clients behind a proxy are counted by the address that it names`() async throws {
        try await withListener(limits: limits(from: "127.0.0.0/8")) { listener in
            let (first, one) = try await status(listener, line("192.0.2.7"))
            let (second, other) = try await status(listener, line("192.0.2.8"))
            let (_, again) = try await status(listener, line("192.0.2.7"))
            #expect([one, other, again] == ["101", "101", "503"])
            #expect(listener.counts[.refusedAddressLimit] == 1)
            let (third, header) = try await status(
                listener, [], headers: ["X-Forwarded-For: 203.0.113.1, 192.0.2.9"])
            let (_, repeated) = try await status(
                listener, [], headers: ["X-Forwarded-For: 203.0.113.2, 192.0.2.9"])
            #expect([header, repeated] == ["101", "503"])
            for client in [first, second, third] { try await client.close() }
        }
    }

    @Test func `the log names a load balancer that appends its own public address`() async throws {
        let log = LogRecorder()
        try await withListener(limits: limits(from: "127.0.0.0/8"), log: log) { listener in
            let (first, one) = try await status(
                listener, [], headers: ["X-Forwarded-For: 192.0.2.7, 203.0.113.1"])
            let (_, other) = try await status(
                listener, [], headers: ["X-Forwarded-For: 192.0.2.8, 203.0.113.1"])
            #expect([one, other] == ["101", "503"])
            let line = try #require(log.all.first { $0.contains("to forward for others") })
            #expect(line.contains("peer=203.0.113.1") && line.contains("proxy-protocol-from"))
            try await first.close()
        }
    }

    @Test func `the header may come in pieces, with the request behind it`() async throws {
        try await withListener(limits: limits(from: "127.0.0.1")) { listener in
            let client = try await RawClient.connect(to: listener.address)
            let bytes =
                line("192.0.2.7") + Array(WebSocketUpgrade.request().utf8) + textFrame("salam")
            for start in stride(from: 0, to: bytes.count, by: 7) {
                try await client.send(Array(bytes[start..<min(start + 7, bytes.count)]))
            }
            #expect(await client.receiveHead().hasPrefix("HTTP/1.1 101"))
            #expect(await client.receiveFrame() == .text("salam"))
        }
    }

    @Test func `an untrusted peer cannot name the client's address`() async throws {
        try await withListener(limits: limits(from: "10.0.0.0/8")) { listener in
            let (ended, refused) = try await status(listener, line("192.0.2.7"))
            #expect(refused == "400")
            // The connection counts until the listener has seen its end too.
            _ = await ended.receiveToEnd()
            while listener.connections > 0 { await Task.yield() }
            let (kept, first) = try await status(
                listener, [], headers: ["X-Forwarded-For: 192.0.2.7"])
            let (_, second) = try await status(
                listener, [], headers: ["X-Forwarded-For: 192.0.2.8"])
            #expect([first, second] == ["101", "503"])
            try await kept.close()
        }
    }

    /// A header from an address that is no trusted proxy, a header where none is allowed, and a
    /// proxy that omits the required header.
    @Test(
        arguments: [
            ("10.0.0.0/8", .optional, true, "proxy-protocol-from only"),
            ("127.0.0.0/8", .never, true, "proxy-protocol is never"),
            ("127.0.0.0/8", .required, false, "proxy-protocol is required"),
        ] as [(String, ProxyProtocolUse, Bool, String)])
    func `a header that is not allowed, and one that is missing, is refused and logged`(
        network: String, use: ProxyProtocolUse, sendsHeader: Bool, reason: String
    ) async throws {
        var limits = try limits(from: network)
        limits.proxyProtocol = use
        let log = LogRecorder()
        try await withListener(limits: limits, log: log) { listener in
            let client = try await RawClient.connect(to: listener.address)
            let header = sendsHeader ? line("192.0.2.7") : []
            try await client.send(header + Array("GET /healthz HTTP/1.0\r\n\r\n".utf8))
            let answer = await client.receiveToEnd()
            #expect(answer.hasPrefix("HTTP/1.1 400 ") && answer.contains(reason))
            #expect(listener.counts[.badProxyHeaders] == 1)
        }
        let refusals = log.all.filter { $0.hasPrefix("connection refused") }
        #expect(refusals.count == 1 && refusals[0].contains(reason), "\(log.all)")
        #expect(refusals.first?.contains("peer=127.0.0.1") == true)
    }

    @Test(arguments: [ProxyProtocolUse.required, .never])
    func `a proxy that follows the configured protocol is served`(use: ProxyProtocolUse)
        async throws
    {
        var limits = try limits(from: "127.0.0.0/8")
        limits.proxyProtocol = use
        try await withListener(limits: limits) { listener in
            func upgrade(_ address: String) async throws -> (RawClient, String) {
                use == .required
                    ? try await status(listener, line(address))
                    : try await status(listener, [], headers: ["X-Forwarded-For: \(address)"])
            }
            let (first, one) = try await upgrade("192.0.2.7")
            let (second, other) = try await upgrade("192.0.2.8")
            let (_, again) = try await upgrade("192.0.2.7")
            #expect([one, other, again] == ["101", "101", "503"])
            for client in [first, second] { try await client.close() }
        }
    }

    @Test(arguments: [(ProxyProtocolUse.optional, "503"), (.never, "101")])
    func `a named address is exempt only if no client can have named it`(
        use: ProxyProtocolUse, second: String
    ) async throws {
        var limits = try limits(from: "127.0.0.1")
        limits.proxyProtocol = use
        try await withListener(limits: limits) { listener in
            let (client, _) = try await status(
                listener, [], headers: ["X-Forwarded-For: 127.0.0.1"])
            let (_, again) = try await status(listener, [], headers: ["X-Forwarded-For: 127.0.0.1"])
            #expect(again == second)
            try await client.close()
        }
    }

    @Test func `a forwarded host counts only if a trusted proxy sent it`()
        async throws
    {
        let headers = ["Origin: https://club.example", "X-Forwarded-Host: club.example"]
        try await withListener(limits: limits(from: "127.0.0.1")) { listener in
            let (client, status) = try await status(listener, [], headers: headers)
            #expect(status == "101")
            try await client.close()
        }
        try await withListener(limits: limits(from: "10.0.0.0/8")) { listener in
            let (_, status) = try await status(listener, [], headers: headers)
            #expect(status == "403")
        }
    }

    @Test func `a malformed header ends the connection`() async throws {
        let log = LogRecorder()
        try await withListener(limits: limits(from: "127.0.0.1"), log: log) { listener in
            let client = try await RawClient.connect(to: listener.address)
            try await client.send("PROXY TCP9 nobody\r\nGET / HTTP/1.1\r\nHost: a\r\n\r\n")
            #expect(await client.receiveToEnd() == "")
            #expect(listener.counts[.badProxyHeaders] == 1)
        }
        #expect(log.all.last?.contains("malformed") == true)
    }

    @Test func `an incomplete header times out like a request's head`() async throws {
        var limits = try limits(from: "127.0.0.1")
        limits.requestHeadTimeMax = .milliseconds(50)
        try await withListener(limits: limits) { listener in
            let client = try await RawClient.connect(to: listener.address)
            client.sendSoon(Array("PROXY TCP4 192.".utf8))
            #expect(await client.receiveToEnd().hasPrefix("HTTP/1.1 408"))
        }
    }
}
