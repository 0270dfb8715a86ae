import Glibc
import Load
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of the options with which a node opens its ports.
    @Suite struct ListeningTests {
        @Test func `the accept queue of every port holds a burst of connections`()
            async throws
        {
            let node = try await ClusterNode.start(
                "q1", mode: "all", ["--players", "127.0.0.1:0"])
            var ports = [node.gossip]
            for name in ["link", "players", "admin"] {
                ports.append(try await node.address(name))
            }
            let list = try await output(of: ["/usr/bin/ss", "--no-header", "-ltn"])
            var queues: [String: Set<Int>] = [:]
            for line in list.split(separator: "\n") {
                let fields = line.split(separator: " ")
                queues[String(fields[3]), default: []].insert(Int(fields[2]) ?? 0)
            }
            let allowed = try await output(of: ["/bin/cat", "/proc/sys/net/core/somaxconn"])
            let expected = min(4_096, Int(allowed.dropLast()) ?? 0)
            for port in ports { #expect(queues[port] == [expected], "\(port)") }
            #expect(try await node.end(by: SIGTERM) == .exit(0))
        }

        @Test(.enabled("needs root and network namespaces") { await VirtualNetwork.isAllowed })
        func `ports on [::] accept IPv4 where the system keeps the two apart`() async throws {
            let folder = try TemporaryFolder()
            let key = "\(folder.path)/cluster.key"
            #expect(try await ServerProcess.spawn(["keygen", "--out", key]).ended() == .exit(0))
            for (name, text) in [
                ("token", "a-token-of-32-characters-or-more"), ("cert", TestCertificate.good.pem),
                ("key", TestCertificate.good.key),
            ] {
                let file = try #require(fopen("\(folder.path)/\(name)", "w"))
                fputs(text, file)
                fclose(file)
                chmod("\(folder.path)/\(name)", 0o600)
            }
            let apart = "ip link set lo up; echo 1 >/proc/sys/net/ipv6/bindv6only; exec \"$@\""
            let all = ["GOSSIP", "LINK", "ADMIN", "PLAYERS"].map { "HOKMD_\($0)=[::]:0" }
            try await withCluster { add in
                let first = try await ClusterNode.start(
                    "v1", environment: all,
                    through: ["/usr/bin/unshare", "--net", "/bin/sh", "-c", apart, "-"],
                    [
                        "--key-file", key, "--admin-token-file", "\(folder.path)/token",
                        "--tls-cert", "\(folder.path)/cert", "--tls-key", "\(folder.path)/key",
                    ])
                add(first)
                let inside = ["/usr/bin/nsenter", "--net=/proc/\(first.process.pid)/ns/net"]
                var ports = ["gossip": first.gossip]
                for name in ["link", "players", "admin"] {
                    ports[name] = try await first.address(name)
                }
                for (name, address) in ports {
                    let port = address.split(separator: ":").last ?? ""
                    for host in ["127.0.0.1", "[::1]"] {
                        let client = try await ServerProcess.spawn(
                            ["curl", "-sk", "-m", "5", "https://\(host):\(port)/"], through: inside)
                        // Exit code 7 of curl: no connection. The test ignores what the port
                        // answers.
                        #expect(try await client.ended() != .exit(7), "\(name) by \(host)")
                    }
                }
                // Gossip uses UDP, which has to accept IPv4 too.
                let port = first.gossip.split(separator: ":").last ?? ""
                let second = try await ClusterNode.start(
                    "v2", through: inside, ["--key-file", key, "--join", "127.0.0.1:\(port)"])
                add(second)
                try await second.wait("view installed", "servers=2")
            }
        }

        private func output(of command: [String]) async throws -> String {
            let process = try await ServerProcess.spawn(
                Array(command.dropFirst()), program: command[0])
            return try await process.allOutput()
        }
    }
}

extension ServerProcess {
    /// Starts a program through a wrapper command.
    fileprivate static func spawn(
        _ command: [String], through wrapper: [String]
    ) async throws -> ServerProcess {
        try await spawn(Array(wrapper.dropFirst()) + command, program: wrapper[0])
    }
}

extension ClusterNode {
    /// The address on which the node listens for `link`, `players` or `admin`. Waits until the log
    /// has it.
    fileprivate func address(_ name: String) async throws -> String {
        let line = try await wait("listening", "\(name)=")
        return ClusterNode.field(name, of: line) ?? ""
    }
}
