import JSON
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of named tokens, their roles, and what the audit log records about them.
    @Suite struct OperatorTests {
        @Test func `roles decide about actions, and the audit log names the operator`() async throws
        {
            let folder = try TemporaryFolder()
            let (tokens, audit) = ("\(folder.path)/tokens", "\(folder.path)/audit.log")
            let (ops, wall) = ("on-call:0123456789abcdef\r\n", "wall:look:fedcba9876543210\r\n")
            try write(ops + wall, to: tokens, mode: 0o600)
            try await withCluster { add in
                let node = try await ClusterNode.start(
                    "s1", ["--admin-token-file", tokens, "--audit-log", audit])
                add(node)
                let port = try await node.waitForPort("admin")
                let options = ["--admin", "127.0.0.1:\(port)", "--admin-token-file", tokens]
                let announce = ["announce", "hello"] + options
                #expect(try await hokmd(["status"] + options).ending == .exit(0))
                let unnamed = try await hokmd(announce)
                #expect(unnamed.ending == .exit(64) && "\(unnamed.errors)".contains("--operator"))
                let looking = try await hokmd(announce + ["--operator", "wall"])
                #expect(looking.ending == .exit(1) && "\(looking.errors)".contains("role look"))
                #expect(try await hokmd(announce + ["--operator", "on-call"]).ending == .exit(0))

                try await poll(until: "the outcome and the refusal are on record") {
                    [#""outcome":"done""#, #""status":"403""#].allSatisfy(
                        lines(of: audit).joined().contains)
                }
                let actions = try await hokmd(["audit", audit, "--event", "action"]).output
                #expect(actions.split(separator: "\n").count == 2 && !actions.contains("claimed"))
                #expect(actions.hasSuffix("subject=hello from=127.0.0.1 by=on-call outcome=done\n"))
                let last = try await hokmd(
                    ["audit", "--by", "wall", "--last", "1", "--json"],
                    environment: ["HOKMD_AUDIT_LOG=\(audit)"])
                #expect(try JSONValue.parse(Array(last.output.utf8))["status"] == "403")
                #expect(try await hokmd(["audit", tokens]).ending == .exit(1))

                try write(wall, to: tokens, mode: 0o600)
                try await poll(until: "the removed token is refused") {
                    let header = "Authorization: Bearer 0123456789abcdef"
                    return try await RawConnection.get("/v1/keys", port: port, headers: [header])
                        .status == 401
                }
            }
            withExtendedLifetime(folder) {}
        }
    }
}
