import Gateway
import NIOCore
import TestSupport
import Testing

/// Tests of the HTTP requests that load balancers, probes and tools send to the player port.
@Suite(.timeLimit(.minutes(1))) struct HTTPTests {
    private static let routes = Routes(
        files: ["/": WebFile(contentType: "text/html", body: ByteBuffer(string: "page"))],
        echo: true)

    /// Sends a request, and returns all that the server sends until the connection ends.
    private func exchange(
        _ request: String, limits: GatewayLimits = .patient, routes: Routes = routes,
        log: LogRecorder = LogRecorder()
    ) async throws -> String {
        var answer = ""
        try await withListener(limits: limits, routes: routes, log: log) { listener in
            let client = try await RawClient.connect(to: listener.address)
            // The server may refuse the connection before the whole request is written.
            client.sendSoon(Array(request.utf8))
            answer = await client.receiveToEnd()
        }
        return answer
    }

    /// Health checks as HAProxy, nginx, AWS, Kubernetes, keepalived, Nagios, curl and wget send
    /// them.
    @Test(arguments: [
        "OPTIONS / HTTP/1.0\r\n\r\n", "OPTIONS /readyz HTTP/1.0\r\n\r\n",
        "GET /readyz HTTP/1.1\r\nconnection: close\r\n\r\n",
        "HEAD /healthz HTTP/1.0\r\nhost: play.example\r\n\r\n", "GET / HTTP/1.0\r\n\r\n",
        "OPTIONS * HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n",
        "GET / HTTP/1.1\r\nHost: 10.0.0.5\r\nConnection: close\r\nUser-Agent: ELB-HealthChecker/2.0\r\nAccept-Encoding: gzip, compressed\r\n\r\n",
        "GET /readyz HTTP/1.1\r\nHost: 10.1.2.3:8080\r\nUser-Agent: kube-probe/1.30\r\nAccept: */*\r\nConnection: close\r\n\r\n",
        "GET /healthz HTTP/1.0\r\nUser-Agent: KeepAliveClient\r\nHost: 10.0.0.5:8080\r\n\r\n",
        "GET / HTTP/1.0\r\nUser-Agent: check_http/v2.3.3\r\nConnection: close\r\n\r\n",
    ])
    func `health checks are answered as they come`(request: String) async throws {
        let answer = try await exchange(request)
        #expect(answer.hasPrefix("HTTP/1.1 200 OK\r\n"))
        #expect(answer.hasSuffix("\r\n\r\n") == request.hasPrefix("HEAD"))
    }

    @Test(arguments: ["OPTIONS / HTTP/1.0", "OPTIONS /readyz HTTP/1.0", "GET /readyz HTTP/1.0"])
    func `a gateway that is not ready fails its health checks`(line: String) async throws {
        let routes = Routes(notReadyReason: { "no quorum" })
        let answer = try await exchange("\(line)\r\n\r\n", routes: routes)
        #expect(answer.hasPrefix("HTTP/1.1 503 ") && answer.hasSuffix("\r\n\r\nno quorum\n"))
    }

    @Test func `a client of HTTP 1.0 is told that the connection stays open`() async throws {
        let one = "GET /healthz HTTP/1.0\r\nConnection: keep-alive\r\n\r\n"
        let answer = try await exchange(one + "GET /healthz HTTP/1.0\r\n\r\n")
        let heads = answer.split(separator: "HTTP/1.1 200 OK\r\n")
        #expect(heads.count == 2)
        #expect(heads.first?.contains("\r\nConnection: keep-alive\r\n") == true)
        #expect(heads.last?.contains("\r\nConnection: close\r\n") == true)
    }

    /// Requests for each kind of answer, refusals included.
    @Test(arguments: [
        ("GET /healthz HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n", 200),
        ("GET / HTTP/1.1\r\nHost: a\r\nIf-None-Match: *\r\nConnection: close\r\n\r\n", 304),
        ("GET / HTTP/1.1\r\n\r\n", 400), ("nonsense\r\n\r\n", 400),
        ("PROXY TCP4 192.0.2.7 10.0.0.1 1234 443\r\n", 400),
        (WebSocketUpgrade.request(headers: ["Origin: https://a.example"]), 403),
        ("GET /nothing HTTP/1.0\r\n\r\n", 404), ("POST / HTTP/1.0\r\n\r\n", 405),
        ("POST / HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 9\r\n\r\n", 405),
        ("DELETE /readyz HTTP/1.0\r\n\r\n", 405), ("GET /v1/play HTTP/1.0\r\n\r\n", 426),
        ("GET /\(String(repeating: "a", count: 34_000)) HTTP/1.0\r\n\r\n", 431),
    ])
    func `every response has a date, and announces the end of the connection`(
        request: String, status: Int
    ) async throws {
        let answer = try await exchange(request)
        #expect(answer.hasPrefix("HTTP/1.1 \(status) "))
        #expect(isDated(answer))
        #expect(answer.contains("close\r\n"))
    }

    private func isDated(_ answer: String) -> Bool {
        // `Date: Sun, 06 Nov 1994 08:49:37 GMT`.
        answer.split(separator: "\r\n").contains {
            $0.hasPrefix("Date: ") && $0.hasSuffix(" GMT") && $0.utf8.count == 35
        }
    }

    @Test func `a late request and one too many are answered alike`() async throws {
        var limits = GatewayLimits.patient
        limits.requestHeadTimeMax = .milliseconds(20)
        #expect(isDated(try await exchange("GET /", limits: limits)))
        limits = .patient
        limits.connectionsMax = 0
        let refused = try await exchange("HEAD /readyz HTTP/1.0\r\n\r\n", limits: limits)
        #expect(refused.hasPrefix("HTTP/1.1 503 ") && isDated(refused))
        #expect(refused.hasSuffix("\r\n\r\n"), "HEAD has no body")
    }

    @Test func `a request without an upgrade is told to upgrade, and an upgrade has a date`()
        async throws
    {
        let refused = try await exchange("GET /v1/play HTTP/1.1\r\nHost: a\r\n\r\n")
        #expect(refused.contains("\r\nUpgrade: websocket\r\n"))
        #expect(refused.contains("\r\nConnection: Upgrade, close\r\n"))
        try await withListener { listener in
            let client = try await RawClient.connect(to: listener.address)
            try await client.send(WebSocketUpgrade.request())
            let head = await client.receiveHead()
            #expect(head.contains("\r\nConnection: Upgrade\r\n") && isDated(head))
            try await client.close()
        }
    }

    @Test func `a refused origin is logged once with its host and the setting`() async throws {
        let log = LogRecorder()
        try await withListener(log: log) { listener in
            for _ in 0..<3 {
                let client = try await RawClient.connect(to: listener.address)
                try await client.send(
                    WebSocketUpgrade.request(headers: ["Origin: https://a.example"]))
                #expect(await client.receiveToEnd().hasPrefix("HTTP/1.1 403 "))
            }
            #expect(listener.counts[.refusedOrigin] == 3)
        }
        #expect(log.all.count == 1)
        let line = try #require(log.all.first)
        #expect(line.contains("allow-origin"))
        #expect(line.contains("host=play.example origin=https://a.example peer=127.0.0.1"))
    }

    /// nginx drops the headers `Upgrade` and `Connection` unless it is configured to pass them on.
    @Test func `a proxy that drops the upgrade is logged`() async throws {
        let log = LogRecorder()
        let request =
            "GET /v1/play HTTP/1.0\r\nHost: a\r\nConnection: close\r\nSec-WebSocket-Version: 13\r\n"
            + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n"
        #expect(try await exchange(request, log: log).hasPrefix("HTTP/1.1 426 "))
        #expect(log.all.first?.contains("Upgrade") == true)
    }

    /// Safari before version 16 does not count WebSocket addresses as `'self'`.
    @Test(arguments: [
        ("play.example", " ws://play.example wss://play.example"),
        ("Play.example:8080", " ws://play.example:8080 wss://play.example:8080"),
        ("[::1]:8080", ""), ("a;script-src *", ""),
    ])
    func `the page may open WebSockets to its own host and no other`(
        host: String, sources: String
    ) async throws {
        let answer = try await exchange(
            "GET / HTTP/1.1\r\nHost: \(host)\r\nConnection: close\r\n\r\n")
        #expect(answer.contains("; connect-src 'self'\(sources); "))
    }

    @Test func `the entity tag of a page changes with its security policy`() async throws {
        func tag(_ host: String) async throws -> Substring? {
            let answer = try await exchange("GET / HTTP/1.0\r\nHost: \(host)\r\n\r\n")
            return answer.split(separator: "\r\n").first { $0.hasPrefix("ETag: ") }
        }
        #expect(try await tag("a") == tag("a"))
        #expect(try await tag("a") != tag("b"))
    }
}
