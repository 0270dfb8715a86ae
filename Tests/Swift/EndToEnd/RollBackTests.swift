import Glibc
import JSON
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of how the scaler returns to the former release when a new one does not work.
    @Suite struct RollBackTests {
        private let folder = Result { try TemporaryFolder() }

        private func policy(_ servers: ScriptedServers, min: Int) throws -> String {
            let file = "\(try folder.get().path)/policy.yaml"
            try writePolicy(
                to: file, limits: "{min: \(min), max: 6, maxUp: 3}",
                further: """
                    guards:
                      failedAction: {readyWithin: 15s, then: rollback, backoff: 1s..2s}
                      badRelease: {watch: 10m, errors: 5%}
                    provisioner: {type: command, command: \(servers.command)}
                    """)
            return file
        }

        /// Starts two servers of the former release. Then publishes a bad release and asks for two
        /// more servers.
        private func withBadRelease(
            doing words: String,
            _ body: (ClusterNode, ScriptedServers, _ audit: String) async throws -> Void
        ) async throws {
            let servers = try ScriptedServers()
            let file = try policy(servers, min: 2)
            let audit = "\(try folder.get().path)/audit.log"
            try await withCluster { add in
                let node = try await ClusterNode.start(
                    "s1", mode: "scaler", environment: ["HOKMD_DRY_RUN=false"],
                    ["--policy", file, "--audit-log", audit])
                add(node)
                try await node.wait("view installed", "serving=2")
                try await node.wait(until: "two servers are ready") {
                    try await node.metric(#"hokmd_scaler_instances{state="ready"}"#) == 2
                }
                try servers.makeRelease("9.9", doing: words)
                try servers.release("9.9")
                node.forget()
                _ = try policy(servers, min: 4)
                try await body(node, servers, audit)
            }
        }

        @Test func `a release that never gets ready is rolled back and recorded`()
            async throws
        {
            try await withBadRelease(doing: "exec sleep 1000") { node, servers, audit in
                try await node.wait("view installed", "serving=4")
                #expect(servers.started.count == 6, "\(servers.started)")
                let bad = servers.started[2..<4]
                for name in bad {
                    try await poll(until: "\(name) is ended") { servers.running[name] == nil }
                    #expect(servers.calls.contains("launch \(name) "))
                }
                for name in servers.started[4...] {
                    #expect(
                        servers.calls.contains("launch \(name) \(ScriptedServers.goodVersion)"))
                }
                let line = try #require(
                    lines(of: audit).first { $0.contains(#""action":"rollBack:9.9""#) })
                #expect(line.contains("2 of its servers did not become ready"), "\(line)")
                try await node.wait(forMetric: "hokmd_scaler_rollbacks_total", toBe: 1)
                try await node.wait(
                    forMetric: #"hokmd_scaler_alarms{alarm="bad_release"}"#, toBe: 1)
            }
        }

        /// The server ends before it can report its version.
        @Test func `after a release that exits at its start the previous one is launched`()
            async throws
        {
            try await withBadRelease(doing: "exit 1") { node, servers, _ in
                try await node.wait("view installed", "serving=4")
                let last = servers.calls.last { $0.hasPrefix("launch ") } ?? ""
                #expect(last.hasSuffix(" \(ScriptedServers.goodVersion)"), "\(servers.calls)")
                try await node.wait(forMetric: #"hokmd_scaler_instances{state="ready"}"#, toBe: 4)
            }
        }
    }
}
