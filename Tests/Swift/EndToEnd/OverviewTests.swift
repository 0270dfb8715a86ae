import Glibc
import JSON
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests that the metrics of one node reach the status and the history of the others.
    @Suite struct OverviewTests {
        private func json(_ path: String, _ node: ClusterNode) async throws -> JSONValue {
            try JSONValue.parse(Array(try await node.page(path).utf8))
        }

        @Test func `a cluster without a scaler shows its matches, resumes and last hour`()
            async throws
        {
            try await withCluster { add in
                let server = try await ClusterNode.start("s1", ["--capacity", "40"])
                add(server)
                let balancer = try await ClusterNode.start(
                    "b1", join: server, mode: "balancer", ["--players", "127.0.0.1:0"])
                add(balancer)
                for node in [server, balancer] {
                    try await node.wait("listening", "admin=")
                    try await node.wait(until: "the figures of both nodes") {
                        let status = try await json("/v1/status", node)
                        return status["ready"] == true && status["seats"] == 40
                            && status["nodes"]?.array?.compactMap { $0["network_in"]?.int }.count
                                == 2
                    }
                }
                // The server's totals are the balancer's starting point from its first sample on.
                try await balancer.wait(until: "a sample with the server's report") {
                    let live = try await json("/v1/history?range=live", balancer)
                    return live["cpu"]?.array?.contains { $0 != .null } == true
                }

                var party = Party(port: try await balancer.waitForPort("players"))
                let guest = try await party.arrive()
                let joined = try await party.ask(guest, ["type": "create", "name": "p0"])
                #expect(try await party.ask(guest, ["type": "bots"])["type"] == "ok")
                try await party.drop(guest)
                try await party.reconnect(guest)
                _ = try await party.ask(
                    guest,
                    ["type": "resume", "version": 0, "token": .string(try joined.text("token"))])
                #expect(try await party.provoke(guest, ["type": "bots"]) == "stale")
                try await balancer.wait(until: "the player in the history") {
                    let live = try await json("/v1/history?range=live", balancer)
                    return live["players_max"]?.array?.contains(1) == true
                }
                _ = try await party.ask(guest, ["type": "leave"])

                try await balancer.wait(until: "the totals") {
                    let totals = try await json("/v1/history?range=live", balancer)["totals"]
                    return ["matches_started", "matches_abandoned", "resumes", "refused"]
                        .allSatisfy { totals?[$0] == 1 }
                        && totals?["connections_new"] == 2
                        && totals?["stay_median_seconds"] != .null
                }
                try await server.wait(until: "today's matches") {
                    try await json("/v1/status", server)["matches_today"]?["ended"] == 1
                }
                #expect(
                    try await server.metric(#"hokmd_matches_ended_total{outcome="abandoned"}"#) == 1
                )
                #expect(
                    try await balancer.metric(#"hokmd_gateway_resumes_total{outcome="done"}"#) == 1)
            }
        }
    }
}
