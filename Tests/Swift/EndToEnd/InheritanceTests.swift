import Glibc
import JSON
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of what launched servers get from their scaler.
    @Suite struct InheritanceTests {
        private let folder: TemporaryFolder
        private var token: String { "\(folder.path)/admin token" }
        private var audit: String { "\(folder.path)/audit.log" }
        private static let bearer = ["Authorization: Bearer 0123456789abcdef"]

        init() throws { folder = try TemporaryFolder() }

        private func startScaler(provisioner: String) async throws -> ClusterNode {
            let policy = "\(folder.path)/policy.yaml"
            try writePolicy(
                to: policy, limits: "{min: 1, max: 1}", further: "provisioner: \(provisioner)")
            try write("ana:0123456789abcdef\n", to: token, mode: 0o600)
            return try await ClusterNode.startScaling([
                "--policy", policy, "--admin-token-file", token, "--audit-log", audit, "--loops",
                "1",
                "--capacity", "77",
            ])
        }

        /// Checks that a server's admin port needs the token, and writes to the scaler's audit log.
        private func expectProtection(of server: String, port: Int) async throws {
            try await AdminPort.waitUntilReady(port: port)
            let action = ["log-level", "notice", "--admin", "127.0.0.1:\(port)"]
            try #require(try await hokmd(action).ending == .exit(1))
            // The scaler may have no link to the server yet.
            try await poll(until: "the action is done") {
                try await hokmd(action + ["--admin-token-file", token]).ending == .exit(0)
            }
            let entries = try lines(of: audit).map { try JSONValue.parse(Array($0.utf8)) }
                .filter { $0["server"]?.string == server && $0["action"] == "log-level" }
            #expect(entries.suffix(2).map { $0["event"]?.string } == ["action", "action ended"])
            #expect(entries.allSatisfy { $0["by"] == "ana" && $0["subject"] == "notice" })
            #expect(try await hokmd(["audit", "verify", audit]).ending == .exit(0))
        }

        @Test func `a launched process has the token, the audit log and the options`()
            async throws
        {
            try await withCluster { add in
                let node = try await startScaler(provisioner: "{type: process}")
                add(node)
                var address: String?
                try await poll(until: "the server has an admin port") {
                    let answer = try await RawConnection.get(
                        "/v1/members", port: node.waitForPort("admin"), headers: Self.bearer)
                    let members = try JSONValue.parse(Array(answer.body.utf8))["members"]?.array
                    address = members?.first { $0["node"] == "auto-1" }?["admin"]?.string
                    return address != nil
                }
                let port = try #require(address?.split(separator: ":").last.flatMap { Int($0) })
                try await expectProtection(of: "auto-1", port: port)
                let pid = try #require(
                    Instances.of(scope: "hokm of \(node.process.pid)@")["auto-1"])
                let words = lines(of: "/proc/\(pid)/cmdline").joined()
                #expect(words.contains("--loops\01"))
                #expect(!(words + lines(of: "/proc/\(pid)/environ").joined()).contains("89abcdef"))
                #expect(try await node.end(by: SIGTERM) == .exit(0))
            }
        }

        @Test func `a server of a script inherits too, and is locked where the tokens are missing`()
            async throws
        {
            // The test starts the server, with the variables that the script has saved.
            let script = "\(folder.path)/servers"
            try write(
                """
                #!/bin/sh
                [ "$1" != launch ] || { echo $2 >"$0.name"; echo $HOKMD_INSTANCE_OPTIONS >"$0.new"; mv "$0.new" "$0.out"; }
                [ "$1" != list ] || [ ! -e "$0.out" ] || cat "$0.name"

                """, to: script, mode: 0o755)
            try await withCluster { add in
                let node = try await startScaler(
                    provisioner: "{type: command, command: [\(script)]}")
                add(node)
                try await poll(until: "the launch") { access("\(script).out", F_OK) == 0 }
                let variables = lines(of: "\(script).out").joined().split(separator: " ")
                    .map(String.init)
                let name = lines(of: "\(script).name").joined()
                let server = try await ClusterNode.start(name, join: node, environment: variables)
                add(server)
                let port = try await server.waitForPort("admin")
                try await expectProtection(of: name, port: port)

                await node.clear()
                let unrecorded = try await hokmd([
                    "log-level", "debug", "--admin", "127.0.0.1:\(port)", "--admin-token-file",
                    token,
                ])
                #expect(unrecorded.errors.joined().contains("the audit log cannot be written"))

                unlink(token)
                let elsewhere = try await ClusterNode.start("auto-2", environment: variables)
                add(elsewhere)
                let locked = try await elsewhere.waitForPort("admin")
                #expect(try await RawConnection.get("/healthz", port: locked).status == 200)
                #expect(try await RawConnection.get("/v1/status", port: locked).status == 403)
            }
        }
    }
}
