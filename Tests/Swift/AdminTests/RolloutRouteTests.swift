import Synchronization
import Testing

@testable import Admin

@Suite struct RolloutRouteTests {
    @Test(arguments: [
        ("start", "", 400), ("start", #"{"version":3}"#, 400),
        ("start", #"{"version":"a\nb"}"#, 400), ("undo", #"{"version":"1"}"#, 400),
        ("pause", #"{"strategy":"canary"}"#, 400), ("stop", "", 404),
    ])
    func `an invalid order is refused`(verb: String, body: String, status: Int) {
        let error = #expect(throws: AdminRequestError.self) {
            try AdminRoute(AdminRequest(.post, "/v1/rollout/\(verb)", body: Array(body.utf8)))
        }
        #expect(error?.response.status == status)
    }

    @Test func `an order reaches the scaler and the record with its operator's name`() async throws
    {
        let cluster = FakeCluster(refusal: nil)
        try await withAdmin(cluster: cluster) { source, port in
            let body = #"{"version":"2","strategy":"canary","by":"ops"}"#
            _ = try await request("POST", "/v1/rollout/start", body: body, port: port)
            #expect(try await get("/v1/rollout/undo", port: port).status == 405)
            #expect(source.actions == [.rollout(.start, version: "2", strategy: "canary")])
            #expect(source.operators == ["ops"])
        }
        let recorded = cluster.actions.withLock { $0.first }
        #expect(
            ["action", "subject", "strategy"].map { recorded?[$0] } == [
                "rollout start", "2", "canary",
            ])
    }

    @Test func `a command never gets a stored status`() async throws {
        try await withAdmin(cluster: FakeCluster(refusal: nil)) { _, port in
            for number in 1...2 {
                let body = try await get("/v1/rollout", port: port).body
                #expect(body.hasPrefix(#"{"number":\#(number),"#))
            }
        }
    }
}
