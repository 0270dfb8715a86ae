import NIOCore
import Testing

@testable import Admin

/// HTTP as load balancers, probes and tools speak it to the admin port.
@Suite(.timeLimit(.minutes(1))) struct AdminHealthTests {
    /// As HAProxy, Kubernetes, keepalived and a browser on another page send them.
    @Test(arguments: [
        "OPTIONS / HTTP/1.0\r\n\r\n", "OPTIONS /readyz HTTP/1.0\r\n\r\n",
        "GET /readyz HTTP/1.0\r\n\r\n", "GET /readyz HTTP/1.1\r\nconnection: close\r\n\r\n",
        "GET /healthz HTTP/1.1\r\nHost: 10.1.2.3:7801\r\nConnection: close\r\n\r\n",
        "HEAD /healthz HTTP/1.0\r\nHost: play.example\r\n\r\n",
        "OPTIONS * HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n",
        "GET /readyz HTTP/1.0\r\nHost: evil.example\r\nOrigin: https://evil.example\r\n\r\n",
    ])
    func `health checks are answered as they come`(request: String) async throws {
        try await withAdmin { source, port in
            let answer = try await exchange(request, port: port)
            #expect(answer.status == 200)
            #expect(answer.body.isEmpty == request.hasPrefix("HEAD"))
            guard !request.contains("/healthz") else { return }
            source.set { $0.notReadyReason = "no quorum" }
            let refused = try await exchange(request, port: port)
            #expect(refused.status == 503 && refused.body == "no quorum\n")
        }
    }

    @Test(arguments: ["/", "/v1/status", "/metrics"])
    func `everything else still needs a Host of ours`(path: String) async throws {
        try await withAdmin { _, port in
            let bare = try await exchange("GET \(path) HTTP/1.0\r\n\r\n", port: port)
            #expect(bare.status == 400)
            let foreign = try await exchange(
                "GET \(path) HTTP/1.0\r\nHost: evil.example\r\n\r\n", port: port)
            #expect(foreign.status == 421)
        }
    }

    @Test func `a client of HTTP 1.0 is told that the connection stays open`() async throws {
        try await withAdmin { _, port in
            let one = "GET /healthz HTTP/1.0\r\nConnection: keep-alive\r\n\r\n"
            let answer = try await exchange(one + "GET /healthz HTTP/1.0\r\n\r\n", port: port)
            let heads = answer.text.split(separator: "HTTP/1.1 200 OK\r\n")
            #expect(heads.count == 2)
            #expect(heads.first?.contains("\r\nConnection: keep-alive\r\n") == true)
            #expect(heads.last?.contains("\r\nConnection: close\r\n") == true)
        }
    }

    @Test(arguments: [
        ("GET /healthz HTTP/1.0\r\n\r\n", 200), ("GET / HTTP/1.0\r\n\r\n", 400),
        ("GET / HTTP/1.0\r\nHost: evil.example\r\n\r\n", 421),
        ("GET /nothing HTTP/1.0\r\nHost: localhost\r\n\r\n", 404),
        ("POST /readyz HTTP/1.0\r\nHost: localhost\r\n\r\n", 405),
        ("nonsense\r\n\r\n", 400), ("GET / HTTP/9.9\r\n\r\n", 400),
    ])
    func `every answer has a date, and says when the connection ends`(
        request: String, status: Int
    ) async throws {
        try await withAdmin { _, port in
            let answer = try await exchange(request, port: port)
            #expect(answer.status == status)
            #expect(answer.text.contains("\r\nConnection: close\r\n"))
            let date = answer.text.split(separator: "\r\n").filter { $0.hasPrefix("Date: ") }
            #expect(date.count == 1 && date[0].hasSuffix(" GMT"))
        }
    }

    @Test func `a client may ask before it sends a long body`() async throws {
        try await withAdmin { source, port in
            let field = "Expect: 100-continue"
            let done = try await request(
                "POST", "/v1/drain", [field], body: #"{"node":"s2"}"#, port: port)
            #expect(done.text.hasPrefix("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\n"))
            #expect(source.actions == ["drain s2"])
            let long = try await exchange(
                "POST /v1/drain HTTP/1.1\r\nHost: localhost\r\n\(field)\r\n"
                    + "Content-Length: 99999\r\n\r\n", port: port)
            #expect(long.status == 413)
        }
    }

    /// The rest of a body that is too long is read, since a reset would take the answer away.
    @Test func `a client that sends far too much gets its answer`() async throws {
        try await withAdmin { _, port in
            let body = String(repeating: "x", count: 4 << 20)
            let answer = try await request("POST", "/v1/announce", body: body, port: port)
            #expect(answer.status == 413 && answer.body.contains("at most"))
        }
    }

    @Test func `a client that half-closes after the request gets its answer`() async throws {
        try await withAdmin { _, port in
            let answer = try await exchange(
                "GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n", port: port, endsOutput: true)
            #expect(answer.status == 200)
        }
    }
}
