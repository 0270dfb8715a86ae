import JSON
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of the traffic rates that a scaler computes from a server's reports.
    @Suite struct TrafficTests {
        private let folder = Result { try TemporaryFolder() }

        /// The rates in bytes per second, for each decision that the scaler recorded.
        private func rates(in file: String) throws -> [[String: Double]] {
            try lines(of: file).map { line in
                let metrics = try JSONValue.parse(Array(line.utf8))["figures"]
                return ["disk_read", "disk_write", "network_in", "network_out"]
                    .reduce(into: [:]) { $0[$1] = metrics?[$1]?["sum"]?.double }
            }
        }

        @Test func `a server that sent much and is idle now has small rates`() async throws {
            let path = try folder.get().path
            // In dry-run mode the scaler records a decision again every second while it is not
            // carried out.
            try write(
                """
                apiVersion: hokmd/v1
                kind: ScalingPolicy
                policy: ours
                mode: dry-run
                limits: {min: 1, max: 2}
                capacity: {playersPerInstance: 100}
                policies: {ours: {fixed: 2}}

                """, to: "\(path)/policy.yaml")
            let decisions = "\(path)/state/decisions.jsonl"
            try await withCluster { add in
                let node = try await ClusterNode.start(
                    "n0", mode: "all",
                    [
                        "--players", "127.0.0.1:0", "--policy", "\(path)/policy.yaml",
                        "--state-dir", "\(path)/state",
                    ])
                add(node)
                try await node.wait("listening", "players=")
                let port = try await node.waitForPort("players")
                let load = Task {
                    var bytes = 0
                    while !Task.isCancelled || bytes < 1_000_000 {
                        bytes += try await RawConnection.get("/", port: port).text.utf8.count
                    }
                }
                defer { load.cancel() }
                try await poll(until: "the scaler sees what is sent") {
                    try rates(in: decisions).contains {
                        $0["network_out", default: 0] > 20_000 && $0["network_in", default: 0] > 0
                    }
                }
                load.cancel()
                try await load.value

                // From here on the test sends no requests, which would count as traffic. It reads
                // only the node's files.
                let busy = lines(of: decisions).count
                try await poll(until: "seven decisions after the load") {
                    lines(of: decisions).count >= busy + 7
                }
                let latest = try rates(in: decisions).suffix(3)
                #expect(latest.count == 3)
                for rates in latest {
                    #expect(
                        rates.count == 4 && rates.values.allSatisfy { $0 < 100_000 }, "\(rates)")
                }
            }
        }
    }
}
