import Glibc
import JSON
import TestSupport
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of what running scalers record and share.
    @Suite struct ScalerRecordsTests {
        private let folder: TemporaryFolder
        private var policy: String { "\(folder.path)/policy.yaml" }

        init() throws {
            folder = try TemporaryFolder()
            try write(
                """
                apiVersion: hokmd/v1
                kind: ScalingPolicy
                policy: calm
                limits: {min: 1, max: 3}
                capacity: {playersPerInstance: 150}
                cost: {pricePerInstanceHour: 0.6, currency: EUR}
                policies: {calm: {fixed: 1}, busy: {fixed: 2}}

                """, to: policy)
        }

        private func ask(_ path: String, _ node: ClusterNode) async throws -> JSONValue {
            try JSONValue.parse(Array(try await node.page(path).utf8))
        }

        @Test
        func `a switched policy adds a server, and the decision shows its result`() async throws {
            try await withCluster { add in
                let node = try await ClusterNode.startScaling(["--policy", policy])
                add(node)
                try await node.wait(until: "the first server is ready") {
                    try await node.metric("hokmd_scaler_instances{state=\"ready\"}") == 1
                }
                let admin = "127.0.0.1:\(try await node.waitForPort("admin"))"
                try await node.wait(until: "the switch is accepted") {
                    try await hokmd(["policy", "switch", "busy", "--admin", admin]).ending
                        == .exit(0)
                }
                // An earlier query would stay in the node's cache for ten seconds.
                try await node.wait(until: "the second server is ready") {
                    try await node.metric("hokmd_scaler_instances{state=\"ready\"}") == 2
                }
                var change = JSONValue.null
                try await node.wait(until: "the decision has a result") {
                    change = try await ask("/v1/scaling?changes=1", node)["decisions"]?[0] ?? .null
                    return change["result"]?["state"] == "ready" && change["to"] == 3
                }
                let older = try await ask("/v1/scaling?before=\(change["at"]?.string ?? "")", node)
                #expect(older["decisions"]?.array?.contains { $0["at"] == change["at"] } == false)
                #expect(
                    older["override"]?["policy"] == "busy" && older["policy"]?["name"] == "busy")
                try await node.wait(until: "the servers have cost something") {
                    try await ask("/v1/costs", node)["today"]?.double ?? 0 > 0
                }
            }
        }

        @Test func `a backtest assumes the scaler's server for a trace too`() async throws {
            try write(
                """
                apiVersion: hokmd/v1
                kind: ScalingPolicy
                policy: buffer
                mode: dry-run
                capacity: {playersPerInstance: auto}
                policies: {buffer: {of: players, free: 10}}
                """, to: policy)
            let trace = "\(folder.path)/trace.csv"
            try write("time,players\n2026-03-12 20:00,10\n2026-03-12 21:00,300\n", to: trace)
            try await withCluster { add in
                let node = try await ClusterNode.start(
                    "n0", mode: "all",
                    ["--players", "127.0.0.1:0", "--policy", policy, "--capacity", "70"])
                add(node)
                let admin = "127.0.0.1:\(try await node.waitForPort("admin"))"
                let backtest = ["policy", "backtest", "--policy", policy, "--trace", trace]
                try await node.wait(until: "the backtest has the scaler's server") {
                    try await hokmd(backtest + ["--admin", admin]).errors.joined()
                        .contains("assuming 70 players a server (from the scaler)")
                }
            }
        }

        @Test func `a backtest reads the history from a directory or from a node`() async throws {
            let state = "\(folder.path)/state"
            // So few players need two servers at all times, which cost two cents a minute.
            let generator = try await ServerProcess.spawn(
                [state, "--days", "1", "--peak", "200", "--price", "0.6"],

                program: "\(Checkout.fixtures)/History/generate.py")
            try #require(await generator.ended() == .exit(0))
            let backtest = ["policy", "backtest", "--policy", policy, "--step", "60"]
            let period = backtest + ["--from", "12h", "--to", "2h", "--switch", "busy"]

            let table = try await hokmd(period + ["--state-dir", state]).output
            #expect(
                table.contains("players waited") && table.contains("Z: 12.0")
                    && table.hasSuffix(" EUR\n"))
            let empty = try await hokmd(backtest + ["--to", "3d", "--state-dir", state])
            #expect(empty.errors.joined().contains("nothing was recorded in that time"))
            #expect(try await hokmd(backtest).errors.joined().contains("either --trace"))

            try await withCluster { add in
                let node = try await ClusterNode.start(
                    "n0", mode: "all",
                    ["--players", "127.0.0.1:0", "--policy", policy, "--state-dir", state])
                add(node)
                try await node.wait(until: "the scaler acts") {
                    try await node.scaling()["acting"] == "n0"
                }
                let admin = "127.0.0.1:\(try await node.waitForPort("admin"))"
                let run = try await hokmd(
                    period + ["--admin", admin, "--capacity", "10", "--json"])
                let result = try #require(JSONValue.parse(Array(run.output.utf8))[0])
                #expect(abs(try #require(result["spent"]?.double) - 12) < 0.03)
                #expect(
                    try #require(result["playersWaited"]?.int) > 0 && result["currency"] == "EUR")
            }
        }
    }
}
