import Link
import Synchronization
import Testing

@testable import Admin
@testable import hokmd

@Suite struct QueryRouteTests {
    @Test(arguments: [
        ("/v1/history?range=1y", 400), ("/v1/nodes/s1/history?range=7d", 400),
        ("/v1/events?kind=" + String(repeating: "x", count: 201), 400), ("/v1/nodes/s1", 404),
        ("/v1/nodes/s1/history/", 404), ("/v1/policy/switch", 405), ("/v1/costs", 503),
    ])
    func `a query that has no answer gets a reason`(target: String, status: Int) async throws {
        let answer = try await withAdmin { _, port in try await get(target, port: port) }
        #expect(answer.status == status && answer.body.contains("\"reason\":"))
    }

    @Test func `an answer is reused until an action, which reaches the timeline`() async throws {
        let source = FakeSource()
        source.set { $0.hasScaler = true }
        try await withAdmin(source) { _, port in
            // On one connection, so that the requests follow each other without delay.
            let one = "GET /v1/costs HTTP/1.1\r\nHost: localhost\r\n"
            let both = try await exchange("\(one)\r\n\(one)Connection: close\r\n\r\n", port: port)
            #expect(both.text.hasSuffix(#"{"number":1,"answered_by":"sc1"}"# + "\n"))
            let body = #"{"policy":"calm","by":"night shift"}"#
            _ = try await request("POST", "/v1/policy/switch", body: body, port: port)
            #expect(
                source.actions == ["policy switch calm"] && source.operators == ["night shift"])
            #expect(try await get("/v1/costs", port: port).body.hasPrefix(#"{"number":2,"#))
        }
        let recorded = source.timeline
        #expect(
            recorded.map { [$0["subject"], $0["claimed"], $0["by"]] } == [
                ["calm", "night shift", nil]
            ])
    }

    @Test func `a new connection gets the present status`() async throws {
        try await withAdmin { source, port in
            for players in [1_001, 1_002] {
                source.set { $0.status.players = players }
                let body = try await get("/v1/status", port: port).body
                #expect(body.contains("\"players\":\(players),"))
                #expect(body.contains(#""operator":{"name":null,"role":"operate","tokens":false}"#))
            }
        }
    }

    @Test func `a stored status names the operator of each request`() async throws {
        let folder = try TemporaryFolder()
        let file = folder.write("tokens", "ops:0123456789abcdef\nwall:look:fedcba9876543210\n")
        let head = "GET /v1/status HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer "
        let requests =
            String(repeating: "\(head)0123456789abcdef\r\n\r\n", count: 2)
            + "\(head)fedcba9876543210\r\nConnection: close\r\n\r\n"
        let answer = try await withAdmin(tokenFile: file) { try await exchange(requests, port: $1) }
        #expect(answer.text.ranges(of: #""operator":{"name":"ops","role":"operate""#).count == 2)
        #expect(answer.text.hasSuffix(#"{"name":"wall","role":"look","tokens":true}}"# + "\n"))
    }
}
