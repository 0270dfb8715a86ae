import JSON
import Synchronization
import Testing

@testable import HTTPClient
@testable import Provisioners
@testable import Scaler

@Suite final class EngineClientTests: Sendable {
    private let requests = Mutex<[MockRequest]>([])
    private let servers = Mutex<[MockServer]>([])

    private var received: [MockRequest] { requests.withLock { $0 } }

    /// A client of a server that sends these responses in turn, and then repeats the last one.
    private func client(_ responses: MockResponse?..., socketPath: String? = nil) async throws
        -> EngineClient
    {
        let server = try await MockServer(socketPath: socketPath) { [weak self] request in
            self?.requests.withLock { requests -> MockResponse? in
                requests.append(request)
                return responses[min(requests.count, responses.count) - 1]
            }
        }
        servers.withLock { $0.append(server) }
        return try EngineClient(testing: server.url)
    }

    @Test func `a request arrives over a Unix socket, and chunks are joined`() async throws {
        let folder = try ScriptFolder()
        defer { withExtendedLifetime(folder) {} }
        let chunks =
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n[1\r\n3\r\n,2]\r\n0\r\n\r\n"
        let client = try await client(MockResponse(raw: chunks), socketPath: "\(folder.path)/s")
        let response = try await client.send(
            EngineRequest("POST", "/a", query: [("q", "é &=")], json: ["b": 1]))
        #expect(try response.json() == [1, 2])
        let request = try #require(received.first)
        #expect(request.target == "/a?q=%C3%A9%20%26%3D" && request.json == ["b": 1])
        #expect(request.header("content-type") == "application/json")
    }

    @Test(arguments: [
        ("GET", 503, 5), ("POST", 503, 1), ("POST", 429, 5), ("POST", 401, 2), ("GET", 403, 1),
        ("GET", 307, 1),
    ])
    func `a request is repeated only if that is safe and may help`(
        method: String, status: Int, attempts: Int
    ) async throws {
        let client = try await client(MockResponse(status, headers: [("Location", "/b")]))
        #expect(try await client.send(EngineRequest(method, "/")).status == status)
        #expect(received.count == attempts)
    }

    @Test(arguments: ["", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n[]"], ["GET", "POST"])
    func `an incomplete response is never returned`(raw: String, method: String) async throws {
        let client = try await client(MockResponse(raw: raw), MockResponse(200, text: "whole"))
        let response = try? await client.send(EngineRequest(method, "/"))
        #expect(response?.text == (method == "GET" ? "whole" : nil))
    }

    @Test func `each attempt builds its request, and the engine's rules classify responses`()
        async throws
    {
        var client = try await client(
            MockResponse(400, text: "slow"), MockResponse(401), MockResponse(200))
        client.classify = { $0.text == "slow" ? .notExecuted : $0.standardVerdict }
        try await client.send { EngineRequest("POST", "/\($0.number)/\($0.renewsCredentials)") }
            .checked()
        #expect(received.map(\.path) == ["/1/false", "/2/false", "/3/true"])
    }

    @Test func `waits double, vary, and are never shorter than Retry-After`() async throws {
        let backOff = EngineBackOff(first: .seconds(2), attemptsMax: 4)
        func waits(_ retryAfter: Duration?, _ jitter: Double) -> [Int64?] {
            (1...4).map {
                backOff.wait(after: $0, retryAfter: retryAfter, jitter: jitter)?.components.seconds
            }
        }
        #expect(waits(nil, 0) == [1, 2, 4, nil])
        #expect(waits(nil, 1) == [2, 4, 8, nil])
        #expect(waits(.seconds(3), 0) == [3, 3, 4, nil])
        var client = try await client(
            MockResponse(429), MockResponse(429, headers: [("Retry-After", "4000000000")]))
        client.backOff.first = .milliseconds(100)
        let time = try await ContinuousClock().measure {
            _ = try await client.send(EngineRequest("GET", "/"))
        }
        #expect(received.count == 2 && time >= .milliseconds(50))
    }

    @Test func `limits and invalid responses are errors`() async throws {
        var client = try await client(
            MockResponse(200, text: "12345"), MockResponse(raw: "SSH-2.0\r\n"), nil)
        client.responseBytesMax = 4
        let request = EngineRequest("GET", "/")
        for reason in ["larger than 4 bytes", "not valid HTTP"] {
            await #expect(
                throws: ProvisionerError.failed("engine: GET /: the response is \(reason)")
            ) { try await client.send(request) }
        }
        client.timeMax = .milliseconds(100)
        await #expect(throws: ProvisionerError.timedOut("engine: GET /", .milliseconds(100))) {
            try await client.send(request)
        }
    }

    @Test func `a missing socket or file is an error that names it`() async throws {
        let path = try ScriptFolder().path + "/none"
        await #expect(
            throws: ProvisionerError.failed(
                "engine: cannot connect to unix://\(path): No such file or directory")
        ) {
            try await EngineClient(testing: "unix://\(path)").send(EngineRequest("POST", "/"))
        }
        await #expect(
            throws: ProvisionerError.failed("cannot read \(path): No such file or directory")
        ) { try await EngineFile.text(path) }
    }

    @Test func `errors contain no credentials, and a token cannot add a header`() async throws {
        let client = try await client(MockResponse(403, json: ["message": "no abc\nor def"]))
        let request = EngineRequest(
            "GET", "/", headers: [("Authorization", "Bearer abc"), ("X-Nomad-Token", "def")])
        #expect(
            try await client.send(request).failure
                == .failed("engine: GET / answered 403: no [secret] or [secret]"))
        await #expect(throws: ProvisionerError.self) {
            try await client.send(EngineRequest("GET", "/", headers: [("X-Token", "a\r\nB: c")]))
        }
        #expect(received.count == 1)
    }

    @Test(arguments: [
        ("https://a.example", true), ("https://10.0.0.1", true), ("http://a.example", false),
        ("unix:///a", false), ("https://localhost", false), ("https://127.0.0.2", false),
        ("https://[::1]", false), ("https://169.254.170.2", false), ("https://[fe80::1]", false),
    ])
    func `a proxy gets only requests with TLS that leave this machine's link`(
        url: String, isProxied: Bool
    ) throws {
        let endpoint = try #require(HTTPEndpoint(url))
        #expect(ClientTLS().mayUseProxy(for: endpoint) == isProxied)
        #expect(!ClientTLS.unverified.mayUseProxy(for: endpoint))
    }

    @Test func `addresses are parsed strictly`() {
        for url in ["unix:///a/b", "http://a", "https://[::1]:8/b", "http://10.0.0.1:443"] {
            #expect(HTTPEndpoint(url)?.description == url)
        }
        #expect(HTTPEndpoint("https://a:443/b//")?.description == "https://a/b")
        for url in [
            "a", "unix://a", "http://", "http://a:0", "http://a:65536", "http://a:+1", "http://u@a",
            "http://[::1", "http://a/?b",
        ] {
            #expect(HTTPEndpoint(url) == nil, "\(url)")
        }
    }
}

extension EngineClient {
    init(testing url: String, tls: ClientTLS = ClientTLS()) throws {
        let endpoint = try #require(HTTPEndpoint(url))
        self.init("engine", at: endpoint, tls: tls, timeMax: .seconds(300), in: .testing())
    }
}
