import Synchronization
import Testing

@testable import Admin

@Suite struct RolloutRouteTests {
    @Test func `an order reaches the scaler and the record with its operator's name`() async throws
    {
        let source = FakeSource()
        try await withAdmin(source) { _, port in
            let body = #"{"version":"2","strategy":"canary","by":"ops"}"#
            _ = try await request("POST", "/v1/rollout/start", body: body, port: port)
            #expect(try await get("/v1/rollout/undo", port: port).status == 405)
            #expect(source.actions == ["rollout start 2 canary"])
            #expect(source.operators == ["ops"])
        }
        let recorded = source.timeline.first
        #expect(
            ["action", "subject", "strategy"].map { recorded?[$0] } == [
                "rollout start", "2", "canary",
            ])
    }

    @Test func `a command never gets a stored status`() async throws {
        try await withAdmin { source, port in
            source.set { $0.hasScaler = true }
            for number in 1...2 {
                let body = try await get("/v1/rollout", port: port).body
                #expect(body.hasPrefix(#"{"number":\#(number),"#))
            }
        }
    }
}
