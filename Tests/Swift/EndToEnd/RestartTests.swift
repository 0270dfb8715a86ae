import Glibc
import JSON
import NIOCore
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of nodes and clusters that end and start again.
    @Suite struct Restarts {
        private func start(
            _ name: String, in folder: TemporaryFolder, join: ClusterNode?
        ) async throws -> ClusterNode {
            let state = ["--state-dir", "\(folder.path)/\(name)"]
            guard name == "scaler" else {
                return try await ClusterNode.start(
                    name, join: join, mode: "balancer", state + ["--players", "127.0.0.1:0"])
            }
            let policy = "\(folder.path)/policy.yaml"
            try writePolicy(to: policy, limits: "{min: 2, max: 2}")
            return try await ClusterNode.start(
                name, join: join, mode: "scaler", environment: ["HOKMD_DRY_RUN=false"],
                state + ["--policy", policy])
        }

        private func status(_ node: ClusterNode) async throws -> JSONValue {
            try JSONValue.parse(Array(try await node.page("/v1/status").utf8))
        }

        private func waitUntilReady(_ node: ClusterNode) async throws {
            try await poll(until: "\(node.name) is ready, and has a quorum") {
                let status = try await status(node)
                return status["ready"]?.bool == true && status["quorum"]?.bool == true
            }
        }

        @Test func `two balancers and a scaler that stop together come back`() async throws {
            let folder = try TemporaryFolder()
            let scope = "hokm in \(folder.path)/scaler"
            defer { for pid in Instances.of(scope: scope).values { kill(pid, SIGKILL) } }
            try await withCluster { add in
                var nodes: [ClusterNode] = []
                for name in ["b1", "b2", "scaler"] {
                    nodes.append(try await start(name, in: folder, join: nodes.first))
                    add(nodes[nodes.count - 1])
                }
                for node in nodes { try await node.wait("view installed", "serving=2", "voters=3") }
                for node in nodes { node.process.send(SIGTERM) }
                for node in nodes { #expect(try await node.end(by: 0) == .exit(0)) }

                // No view can take their rooms now, so the servers must not wait for one.
                for (name, pid) in Instances.of(scope: scope) {
                    kill(pid, SIGTERM)
                    _ = try await Instances.wait(scope: scope) { $0[name] == nil }
                }
                nodes = []
                for name in ["b2", "scaler", "b1"] {
                    nodes.append(try await start(name, in: folder, join: nodes.first))
                    add(nodes[nodes.count - 1])
                }
                try await waitUntilReady(nodes[0])
            }
        }

        @Test func `the first node to start names the last to stop, which keeps the vote`()
            async throws
        {
            let folder = try TemporaryFolder()
            try await withCluster { add in
                let first = try await start("b1", in: folder, join: nil)
                add(first)
                let last = try await start("b2", in: folder, join: first)
                add(last)
                // This server has no state directory.
                let server = try await ClusterNode.start("s1", join: first)
                add(server)
                for node in [first, last] { try await node.wait("view installed", "voters=3") }
                for node in [first, last, server] {
                    #expect(try await node.end(by: SIGTERM) == .exit(0))
                }

                let again = try await start("b1", in: folder, join: nil)
                add(again)
                // This node has never met b2.
                let new = try await ClusterNode.start("s1", join: again)
                add(new)
                for node in [again, new] {
                    try await poll(until: "\(node.name) names the missing voter") {
                        try await status(node)["alarms"]?.array?.contains {
                            $0["name"] == "no_quorum" && $0["todo"]?.string?.contains("b2") == true
                        } ?? false
                    }
                    #expect(
                        try await status(node)["view"]?["voters"]?.array?.contains("b2") == true)
                }
                let admin = "127.0.0.1:\(try await again.waitForPort("admin"))"
                let refusal = try await hokmd(["recover", "--admin", admin]).errors.joined()
                #expect(refusal.contains("hokmd recover --lost b2"), "\(refusal)")

                add(try await start("b2", in: folder, join: again))
                try await waitUntilReady(again)
            }
        }
    }
}
