import JSON
import NIOCore
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests that every node of the cluster reports which policy is in force.
    @Suite struct PolicyReportTests {
        private let folder = Result { try TemporaryFolder() }

        private func edit(_ file: String, active: String) throws {
            try write(
                """
                apiVersion: hokmd/v1
                kind: ScalingPolicy
                policy: \(active)
                limits: {min: 1, max: 2}
                capacity: {playersPerInstance: 100}
                policies: {calm: {fixed: 1}, busy: {fixed: 2}}

                """, to: file)
        }

        @Test func `all nodes name the policy in force, after an edit and after a broken one`()
            async throws
        {
            let file = "\(try folder.get().path)/policy.yaml"
            try edit(file, active: "calm")
            try await withCluster { add in
                let scaler = try await ClusterNode.start(
                    "n0", mode: "all", ["--players", "127.0.0.1:0", "--policy", file])
                add(scaler)
                let server = try await ClusterNode.start("s1", join: scaler)
                add(server)
                for node in [scaler, server] { try await node.wait("listening", "admin=") }
                func names(on node: ClusterNode) async throws -> [String?] {
                    let status = try JSONValue.parse(Array(try await node.page("/v1/status").utf8))
                    return [
                        try await node.scaling()["policy"]?["name"]?.string,
                        status["scaler"]?["policy"]?["name"]?.string,
                    ]
                }
                for node in [scaler, server] {
                    try await node.wait(until: "\(node.name) names the first policy") {
                        try await names(on: node) == ["calm", "calm"]
                    }
                }

                try edit(file, active: "busy")
                for node in [scaler, server] {
                    try await node.wait(until: "\(node.name) names the second policy") {
                        try await names(on: node) == ["busy", "busy"]
                    }
                }
                let address = "127.0.0.1:\(try await server.waitForPort("admin"))"
                let command = try await ServerProcess.spawn(["status", "--admin", address])
                #expect(try await command.ended() == .exit(0))
                let output = try await command.allOutput()
                #expect(output.contains("acts on n0, policy busy (mode dry-run)\n"))

                try edit(file, active: "nowhere")
                for node in [scaler, server] {
                    try await node.wait(until: "\(node.name) tells of the broken edit") {
                        let refusal = try await node.scaling()["policy"]?["refusal"]?.string
                        return refusal?.contains("nowhere") ?? false
                    }
                    #expect(try await names(on: node) == ["busy", "busy"])
                }
            }
        }
    }
}
