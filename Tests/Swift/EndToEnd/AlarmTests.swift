import Glibc
import JSON
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of the alarms that every node shows when something is wrong with one node of the
    /// cluster.
    @Suite struct AlarmTests {
        private func alarms(_ node: ClusterNode) async throws -> [String: JSONValue] {
            try await node.wait("listening", "admin=")
            let status = try JSONValue.parse(Array(try await node.page("/v1/status").utf8))
            let alarms = try #require(status["alarms"]?.array)
            return Dictionary(alarms.map { ($0["name"]?.string ?? "-", $0) }) { one, _ in one }
        }

        private func isActive(_ alarm: String, _ node: ClusterNode, _ severity: String = "warning")
            async throws -> Bool
        {
            let metrics = try await node.page("/metrics")
            return metrics.contains(
                #"hokmd_alarm_active{alarm="\#(alarm)",severity="\#(severity)"} 1"#)
        }

        @Test func `a node that died is an alarm until it is back or forgotten`() async throws {
            try await withCluster { add in
                let first = try await ClusterNode.start("s1")
                add(first)
                let second = try await ClusterNode.start("s2", join: first)
                add(second)
                let third = try await ClusterNode.start("s3", join: first)
                add(third)
                for node in [first, third] {
                    try await node.wait("view installed", "serving=3", "voters=3")
                }

                _ = try await second.end(by: SIGKILL)
                for node in [first, third] {
                    try await node.wait(until: "s2 failed") {
                        try await alarms(node)["node_failed"] != nil
                    }
                    #expect(try await isActive("node_failed", node))
                }
                let text = try await alarms(first)["node_failed"]?["text"]?.string ?? "-"
                #expect(text.hasPrefix("1 node failed: s2."), "\(text)")
                let failed = try await alarms(first)["node_failed"]
                #expect(failed?["node"] == "s2" && failed?["summary"] == "1 node failed: s2.")
                #expect(failed?["todo"]?.string?.contains("hokmd forget s2") == true)

                let again = try await ClusterNode.start("s2", join: first)
                add(again)
                for node in [first, third] {
                    try await node.wait(until: "s2 is back") {
                        try await alarms(node)["node_failed"] == nil
                    }
                }
                #expect(try await !isActive("node_failed", first))

                _ = try await again.end(by: SIGKILL)
                for node in [first, third] {
                    try await node.wait(until: "s2 failed again") {
                        try await alarms(node)["node_failed"] != nil
                    }
                }
                let forget = try await ServerProcess.spawn([
                    "forget", "s2", "--admin", "127.0.0.1:\(try first.waitForPort("admin"))",
                ])
                #expect(try await forget.ended() == .exit(0))
                for node in [first, third] {
                    try await node.wait(until: "s2 is forgotten") {
                        try await alarms(node)["node_failed"] == nil
                    }
                }
                // A node that leaves has not failed.
                #expect(try await third.end(by: SIGTERM) == .exit(0))
                try await first.wait("member", "node=s3", "status=left")
                #expect(try await alarms(first)["node_failed"] == nil)
            }
        }

        @Test func `other nodes show the scaler's alarms, and miss it when it dies`() async throws {
            let folder = try TemporaryFolder()
            let file = "\(folder.path)/policy.yaml"
            try writePolicy(
                to: file, limits: "{min: 1, max: 1}", players: 10,
                buffer: "{of: players, free: 35, hold: 0s}")
            try await withCluster { add in
                let scaler = try await ClusterNode.startScaling(["--policy", file])
                add(scaler)
                let server = try await ClusterNode.start("s1", join: scaler)
                add(server)
                // The scaler may raise the alarm before it counts s1, and updates the text then.
                try await server.wait(until: "the scaler's alarm") {
                    try await alarms(server)["scaler_at_maximum"]?["text"]?.string?
                        .contains("limits.max is 1, plus 1 of mode all") == true
                }
                let alarm = try #require(try await alarms(server)["scaler_at_maximum"])
                let text = alarm["text"]?.string ?? "-"
                #expect(
                    text.hasPrefix("n0: ") && text.contains("4 servers are needed"),
                    "\(text)")
                #expect(
                    alarm["node"] == "n0"
                        && alarm["todo"] == "Raise the maximum in the policy, or add machines.")
                #expect(alarm["age_seconds"]?.int != nil && alarm["since"]?.string != nil)
                #expect(try await isActive("scaler_at_maximum", server, "critical"))
                #expect(try await alarms(server)["no_scaler"] == nil)

                _ = try await scaler.end(by: SIGKILL)
                try await server.wait(until: "the scaler is missed") {
                    try await alarms(server)["no_scaler"] != nil
                }
                #expect(try await isActive("no_scaler", server, "critical"))
                #expect(try await alarms(server)["scaler_at_maximum"] == nil)
            }
        }
    }
}
