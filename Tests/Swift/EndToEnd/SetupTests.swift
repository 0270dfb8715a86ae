import Glibc
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of invitations, the redirect port and `dry-run`. Those with systemd are in
    /// `packaging/check`.
    @Suite struct SetupTests {
        private static let players = ["--players", "127.0.0.1:0"]

        @Test func `an invitation joins one node, and is audited without its secret`() async throws
        {
            let folder = try TemporaryFolder()
            let path = folder.path
            _ = try await hokmd(["keygen", "--out", "\(path)/key"])
            try await withCluster { add in
                let first = try await ClusterNode.start(
                    "first",
                    [
                        "--key-file", "\(path)/key", "--audit-log", "\(path)/audit", "--cluster",
                        "club", "--replicas", "3", "--base-path", "/hokm",
                    ])
                add(first)
                let admin = ["--admin", "127.0.0.1:\(try await first.waitForPort("admin"))"]
                let line = try await hokmd(["invite"] + admin).output
                let words = line.split(whereSeparator: \.isWhitespace).dropFirst(2).map(String.init)
                func join(_ name: String, _ more: [String] = []) async throws -> String {
                    let config = ["--name", name, "--config", "\(path)/\(name)/hokmd.yaml"]
                    let outcome = try await hokmd(words + config + more)
                    return "\(outcome.ending) \(outcome.errors)"
                }
                #expect(try await join("second", ["--mode", "sever"]).hasPrefix("exit(64)"))
                #expect(try await join("first").contains("has a node named first"))
                let joined = try await join("second")
                #expect(joined == "exit(0) []")
                #expect(try await join("second").contains("--force"))
                #expect(try await join("third").contains("used by second"))
                #expect(lines(of: "\(path)/third/cluster.key").isEmpty)

                let config = "\(path)/second/hokmd.yaml"
                #expect(!lines(of: config).contains("replicas: 3"), "servers follow it")
                #expect(!lines(of: config).contains("base-path: /hokm"), "balancers follow it")
                add(try await ClusterNode.start("second", ["--config", config]))
                try await first.wait("member", "node=second", "status=alive")
                let audit = lines(of: "\(path)/audit").joined()
                for event in ["issued", "refused", "used"] {
                    #expect(audit.contains("invitation \(event)"))
                }
                #expect(!(audit + first.lines.joined()).contains(words[2]))
            }
        }

        @Test func `a node without a key names that reason, when it joins and when it invites`()
            async throws
        {
            try await withCluster { add in
                // A node on loopback sends nothing to this address.
                let node = try await ClusterNode.start("n", ["--join", "192.0.2.1:7946"])
                add(node)
                let port = try await node.waitForPort("admin")
                try await poll(until: "the health check has the reason") {
                    try await RawConnection.get("/readyz", port: port).body.contains(
                        "has no key-file")
                }
                let outcome = try await hokmd(["invite", "--admin", "127.0.0.1:\(port)"])
                #expect(
                    outcome.ending == .exit(1) && outcome.errors.joined().contains("no key-file"))
            }
        }

        @Test func `both ports serve another balancer's challenges, and no other file`()
            async throws
        {
            let folder = try TemporaryFolder()
            let (root, challenges) = (folder.path, "/.well-known/acme-challenge")
            for path in ["/.well-known", challenges] { mkdir(root + path, 0o700) }
            try write("token.thumb", to: "\(root)\(challenges)/token")
            try write("secret", to: "\(root)/secret")
            try await withCluster { add in
                let first = try await ClusterNode.start(
                    "a", mode: "all", Self.players + ["--acme-webroot", root])
                add(first)
                let second = try await ClusterNode.start(
                    "b", join: first, mode: "balancer",
                    Self.players + ["--redirect", "127.0.0.1:0"])
                add(second)
                let port = try await second.waitForPort("redirect")
                try await poll(until: "the challenge is answered") {
                    try await RawConnection.get("\(challenges)/token", port: port).body
                        == "token.thumb"
                }
                for name in ["other", "../../secret", "..%2F..%2Fsecret", ""] {
                    #expect(
                        try await RawConnection.get("\(challenges)/\(name)", port: port).status
                            == 404)
                }
                let players = try await second.waitForPort("players")
                let redirected = try await RawConnection.get("\(challenges)/token", port: players)
                #expect(redirected.body == "token.thumb")
                let page = try await RawConnection.get("/a?b", port: port)
                #expect(page.status == 307 && page.text.contains("http://127.0.0.1:\(players)/a?b"))
                #expect(try await RawConnection.get("http://other/", port: port).status == 400)
            }
        }

        @Test func `a launched server follows an edited key, and ends for another cluster`()
            async throws
        {
            let folder = try TemporaryFolder()
            let (config, key, address) = (
                "\(folder.path)/config", "\(folder.path)/key", "\(folder.path)/address"
            )
            try write(try await hokmd(["keygen"]).output, to: key, mode: 0o600)
            try write("key-file: \(key)\ngossip: 127.0.0.1:0", to: config)
            try await withCluster { add in
                let main = try await ClusterNode.start(
                    "main", environment: ["HOKMD_INSTANCE_ADDRESS_FILE=\(address)"],
                    ["--config", config, "--state-dir", "\(folder.path)/state"])
                add(main)
                try await poll(until: "the address is written") {
                    lines(of: address) == [main.gossip]
                }
                let server = try await ClusterNode.start(
                    "auto-1", environment: ["HOKMD_INSTANCE_JOIN_FILE=\(address)"],
                    ["--config", config])
                add(server)
                try await server.wait("view installed", "serving=2")
                _ = try await main.end(by: SIGKILL)
                try write(try await hokmd(["keygen"]).output, to: key, mode: 0o600)
                server.forget()
                let next = try await ClusterNode.start("next", join: server, ["--config", config])
                add(next)
                try await server.wait("member", "node=next", "status=alive")
                await next.clear()
                try write("key-file: \(key)\ncluster: other", to: config)
                // Signal 0 has no effect.
                #expect(try await server.end(by: 0) == .exit(1))
            }
        }

        @Test func `a reload ends the dry run`() async throws {
            let folder = try TemporaryFolder()
            let (config, policy) = ("\(folder.path)/hokmd.yaml", "\(folder.path)/policy.yaml")
            try writePolicy(to: policy, limits: "{min: 1, max: 1}")
            try write("dry-run: true", to: config)
            try await withCluster { add in
                let node = try await ClusterNode.start(
                    "n0", mode: "all", environment: ["HOKMD_DRY_RUN="],
                    Self.players + ["--config", config, "--policy", policy])
                add(node)
                try await node.wait("scaler runs")
                try write("dry-run: false", to: config)
                node.process.send(SIGHUP)
                try await node.wait("member", "node=auto-1", "status=alive")
                #expect(node.hasLogged("dry-run changed") && !node.hasLogged("after a restart"))
                #expect(try await node.end(by: SIGTERM) == .exit(0))
            }
        }
    }
}
