import Glibc
import Load
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests that `hokmd check` and the start of a node accept and refuse the same configurations.
    @Suite struct CheckTests {
        private let folder = Result { try TemporaryFolder() }

        /// A host name that never resolves. A label has at most 63 letters, so the resolver refuses
        /// this name without asking a name server.
        private static let nowhere = String(repeating: "x", count: 64)

        /// Flags that set each port to any free one of this host, except the ports that a test sets
        /// itself.
        private func ports(on host: String = "127.0.0.1", without given: [String] = []) -> [String]
        {
            ["--gossip", "--link", "--players", "--admin"].filter { !given.contains($0) }
                .flatMap { [$0, "\(host):0"] }
        }

        private func keyFile() async throws -> [String] {
            let path = "\(try folder.get().path)/cluster.key"
            #expect(try await hokmd(["keygen", "--out", path]).ending == .exit(0))
            return ["--key-file", path]
        }

        @Test(
            arguments: [
                (["--advertise", nowhere], "advertise"),
                (["--gossip", "\(nowhere):0"], "port gossip"),
                (["--link", "\(nowhere):0"], "port link"),
                (["--players", "\(nowhere):0"], "port players"),
                (["--audit-log", "FOLDER/missing/audit.log"], "audit log"),
            ] as [([String], String)])
        func `what the start refuses, check refuses`(flags: [String], subject: String) async throws
        {
            let path = try folder.get().path
            let given = flags.map { $0.replacing("FOLDER", with: path) }
            let all = try await ports(without: flags) + keyFile() + given
            let check = try await hokmd(["check"] + all)
            #expect(check.ending == .exit(1))
            #expect(check.errors.last?.hasPrefix("hokmd: \(subject): ") == true, "\(check.errors)")
            let start = try await hokmd(all)
            #expect(start.ending != .exit(0) && start.ending != .exit(64), "\(start)")
        }

        @Test func `one port for two purposes is refused by both`() async throws {
            // This port is free again once the server that chose it has ended.
            let former = try await ServerProcess.start()
            former.send(SIGTERM)
            #expect(try await former.ended() == .exit(0))
            let flags = [
                "--players", "0.0.0.0:\(former.port)", "--admin", "127.0.0.1:\(former.port)",
            ]
            let check = try await hokmd(["check"] + flags)
            #expect(check.ending == .exit(1))
            #expect(check.errors.last?.contains("players port is the same") == true)
            #expect(try await hokmd(flags).ending == .exit(69))
        }

        @Test func `every port may be given by a host's name`() async throws {
            let flags = try await ports(on: "localhost") + keyFile() + ["--advertise", "localhost"]
            let check = try await hokmd(["check"] + flags)
            #expect(check.ending == .exit(0), "\(check)")
            let node = try await ServerProcess.spawn(flags)
            while try await !node.errors.next(within: patience, "the node").contains(
                "listening players=")
            {}
            node.send(SIGTERM)
            #expect(try await node.ended() == .exit(0))
        }

        @Test(.enabled("needs root and network namespaces") { await VirtualNetwork.isAllowed })
        func `a queue of the system that is too short for the player port is a warning`()
            async throws
        {
            let short = "ip link set lo up; echo 128 >/proc/sys/net/core/somaxconn; exec \"$@\""
            let check = try await ServerProcess.spawn(
                ["--net", "/bin/sh", "-c", short, "-", ServerProcess.binary, "check"] + ports(),
                program: "/usr/bin/unshare")
            #expect(try await check.ended() == .exit(0))
            let lines = try await check.allOutput().split(separator: "\n")
            let line = try #require(lines.first { $0.hasPrefix("accept queue ") })
            #expect(line.contains(" warning ") && line.contains("128 connections"), "\(line)")
        }

        @Test(arguments: [("65536", "warning"), ("2097152", "ok")])
        func `the soft limit of locked memory counts`(soft: String, outcome: String) async throws {
            // With the capability CAP_IPC_LOCK, root may lock any number of bytes.
            let asUser = ["/usr/bin/setpriv", "--inh-caps=-ipc_lock", "--bounding-set=-ipc_lock"]
            let command =
                (geteuid() == 0 ? asUser : [])
                + ["/usr/bin/prlimit", "--memlock=\(soft):", ServerProcess.binary, "check"]
                + ports()
            let check = try await ServerProcess.spawn(
                Array(command.dropFirst()), program: command[0])
            #expect(try await check.ended() == .exit(0))
            let lines = try await check.allOutput().split(separator: "\n")
            let line = try #require(lines.first { $0.hasPrefix("locked memory ") })
            #expect(line.split(separator: " ").dropFirst(2).first == Substring(outcome), "\(line)")
        }
    }
}
