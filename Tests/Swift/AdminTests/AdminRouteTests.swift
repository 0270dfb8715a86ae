import Link
import Testing

@testable import Admin

@Suite struct AdminRouteTests {
    private func route(
        _ method: AdminRequest.Method, _ target: String, _ body: String = ""
    ) throws(AdminRequestError) -> AdminRoute {
        try AdminRoute(AdminRequest(method, target, body: Array(body.utf8)))
    }

    @Test func `a list takes a pool, and each route names the parameters that it ignores`() throws {
        #expect(
            try route(.get, "/v1/matches?pool=a+b") == .query(NodeQuery(.matches, ["pool": "a b"])))
        for (target, ignored) in [
            "/v1/matches?pool=a&pol=b&user=c&user=d&state=ended&limit=": ["pol", "user"],
            "/v1/status?x": ["x"], "/v1/rooms?limit=5": [], "/v1/history?range=7d&days=1": ["days"],
        ] {
            #expect(AdminRequest(.get, target).ignoredParameters == ignored)
        }
    }

    @Test(
        arguments: [
            ("/", .dashboard(isCompressed: false)), ("/metrics", .metrics), ("/healthz", .health),
            ("/readyz", .readiness),
            ("/v1/status", .report(.status)), ("/v1/members", .report(.members)),
            ("/v1/members?x=1", .report(.members)),
            ("/v1/rooms", .report(.rooms(limit: 10_000))),
            ("/v1/rooms?limit=5", .report(.rooms(limit: 5))),
            ("/v1/rooms?limit=5&forward=true", .report(.rooms(limit: 5, forwards: true))),
            ("/v1/rooms/0A1B2C?forward=true", .report(.room("0A1B2C", forwards: true))),
            ("/v1/rooms/0A1B2C", .report(.room("0A1B2C"))),
            ("/v1/scaling", .query(NodeQuery(.scaling))),
            ("/v1/scaling/trace", .scalingTrace), ("/v1/keys", .report(.keys)),
            ("/v1/log-level", .report(.logLevel)),
        ] as [(String, AdminRoute)])
    func `reports are routed by GET`(target: String, expected: AdminRoute) throws {
        #expect(try route(.get, target) == expected)
        #expect(try route(.head, target) == expected)
    }

    @Test(
        arguments: [
            ("/v1/drain", "", .drain(node: nil)), ("/v1/drain", "{}", .drain(node: nil)),
            ("/v1/drain", "{\"node\":null}", .drain(node: nil)),
            ("/v1/drain", "{\"node\":\"s3\"}", .drain(node: "s3")),
            ("/v1/announce", "{\"text\":\"back at ten\"}", .announce("back at ten")),
            ("/v1/forget", "{\"node\":\"s3\",\"new\":1}", .forget(node: "s3")),
            ("/v1/keys/add", "{\"key\":\"abc\"}", .addKey("abc")),
            ("/v1/keys/use", "{\"id\":\"01\"}", .useKey(id: "01")),
            ("/v1/keys/remove", "{\"id\":\"01\"}", .removeKey(id: "01")),
            ("/v1/keys/remove", "{\"id\":\"01\",\"now\":false}", .removeKey(id: "01")),
            ("/v1/keys/remove", "{\"id\":\"01\",\"now\":true}", .revokeKey(id: "01")),
            ("/v1/log-level", "{\"level\":\"debug\"}", .setLogLevel("debug")),
        ] as [(String, String, AdminAction)])
    func `actions are routed by POST`(target: String, body: String, expected: AdminAction) throws {
        #expect(try route(.post, target, body) == .perform(expected))
    }

    @Test(arguments: ["/v1", "/v1/", "/v1/nothing", "/metrics/", "//healthz", "/v1/keys/list", ""])
    func `other paths are not found`(target: String) {
        #expect(throws: AdminRequestError.self) { _ = try route(.get, target) }
        #expect(throws: AdminRequestError.self) { _ = try route(.post, target) }
    }

    @Test(arguments: AdminPath.allCases)
    func `only the path for removing a key removes one`(path: AdminPath) {
        let route = try? route(.post, path.text(name: "x"), #"{"id":"01"}"#)
        #expect((route == .perform(.removeKey(id: "01"))) == (path == .removeKey))
    }

    @Test(arguments: ["/v1/nodes/history", "/v1/nodes/a/b/history", "/v1/rollout/"])
    func `a name is one part of a path`(target: String) {
        #expect(throws: AdminRequestError.notFound) { _ = try route(.get, target) }
    }

    @Test func `the wrong method is refused`() {
        #expect(throws: AdminRequestError.method("GET, HEAD")) {
            _ = try route(.post, "/v1/status")
        }
        #expect(throws: AdminRequestError.method("POST")) { _ = try route(.get, "/v1/drain") }
        #expect(throws: AdminRequestError.method("GET, HEAD")) { _ = try route(.other, "/metrics") }
        #expect(throws: AdminRequestError.method("GET, HEAD, OPTIONS")) {
            _ = try route(.post, "/readyz")
        }
    }

    @Test(arguments: [
        ("/v1/drain", "["), ("/v1/drain", "[]"), ("/v1/drain", "{\"node\":1}"),
        ("/v1/drain", "{\"node\":\"\"}"), ("/v1/forget", ""), ("/v1/forget", "{}"),
        ("/v1/announce", "{\"text\":\"two\\nlines\"}"),
        ("/v1/announce", "{\"text\":\" \\u200b\"}"),
        ("/v1/announce", "{\"text\":\"\\u001b[2J\"}"),
    ])
    func `an invalid body is refused`(target: String, body: String) {
        #expect {
            _ = try route(.post, target, body)
        } throws: {
            guard case .invalid = $0 as? AdminRequestError else { return false }
            return true
        }
    }

    @Test func `the length of an announcement is limited`() throws {
        let longest = String(repeating: "ا", count: AdminLimits.announcementBytesMax / 2)
        #expect(
            try route(.post, "/v1/announce", "{\"text\":\"\(longest)\"}")
                == .perform(.announce(longest)))
        #expect(throws: AdminRequestError.self) {
            _ = try route(.post, "/v1/announce", "{\"text\":\"\(longest)ا\"}")
        }
    }

    @Test(arguments: ["0", "-1", "x", "10001", ""])
    func `a limit is within its bounds`(limit: String) {
        #expect(throws: AdminRequestError.self) { _ = try route(.get, "/v1/rooms?limit=\(limit)") }
    }
}
