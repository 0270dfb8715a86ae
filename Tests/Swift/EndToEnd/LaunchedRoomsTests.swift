import Glibc
import JSON
import NIOCore
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of the rooms of launched servers, which have no disk and never return under their names.
    @Suite struct LaunchedRoomsTests {
        @Test
        func `after all processes are killed, the scaler proves their end and the rooms return`()
            async throws
        {
            let folder = try TemporaryFolder()
            let (file, state) = ("\(folder.path)/policy.yaml", "\(folder.path)/state")
            let (flags, scope) = (["--policy", file, "--state-dir", state], "hokm in \(state)")
            defer { for pid in Instances.of(scope: scope).values { kill(pid, SIGKILL) } }
            func status(_ node: ClusterNode) async throws -> JSONValue {
                try JSONValue.parse(Array(try await node.page("/v1/status").utf8))
            }
            try writePolicy(to: file, limits: "{min: 2, max: 2}")
            try await withCluster { add in
                let first = try await ClusterNode.startScaling(flags)
                add(first)
                try await first.wait("view installed", "serving=3")
                let port = try await first.waitForPort("players")
                let mailbox = Mailbox<ProtocolClient.Arrival>()
                var clients: [ProtocolClient] = []
                for index in 0..<6 {
                    clients.append(
                        try await ProtocolClient.connect(port: port, as: index, into: mailbox))
                    clients[index].send(["type": "create", "id": 1, "name": "Ada"])
                }
                try await first.wait(until: "six rooms on disk") {
                    try await status(first)["storage"]?["rooms"] == 6
                }
                let servers = Instances.of(scope: scope).values
                for pid in servers { kill(pid, SIGSTOP) }
                _ = try await first.end(by: SIGKILL)
                for pid in servers { kill(pid, SIGKILL) }

                let second = try await ClusterNode.startScaling(flags)
                add(second)
                try await second.wait("store opened", "rooms=6")
                // Without the proof, the rooms would wait for longer than this test does.
                try await second.wait(until: "the rooms run again") {
                    try await status(second)["rooms"]?["total"] == 6
                }
                #expect(try await second.end(by: SIGINT) == .exit(0))
            }
        }
    }
}
