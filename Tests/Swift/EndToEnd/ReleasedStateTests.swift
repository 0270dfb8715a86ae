import Glibc
import JSON
import TestSupport
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests that the current program reads the files that nodes of earlier releases stored.
    @Suite struct ReleasedStateTests {
        /// The releases of which the repository has a node's stored files, each with the further
        /// flags of that node.
        private static let releases = [
            ("0.1.0", []), ("0.2.0", ["--region", "eu", "--zone", "z1"]),
            ("0.3.0", ["--region", "eu", "--zone", "z1"]),
            ("0.4.0", ["--region", "eu", "--zone", "z1"]),
            ("0.5.0", ["--region", "eu", "--zone", "z1"]),
            ("0.6.0", ["--region", "eu", "--zone", "z1"]),
        ]
        private static let stored =
            Checkout.fixtures + "/Released"

        /// The files are from a single node that was killed together with the two servers that its
        /// scaler had launched.
        @Test(arguments: releases)
        func `a node starts on a release's state and keeps the history, the keys and the audit log`(
            release: String, flags: [String]
        ) async throws {
            let folder = try TemporaryFolder()
            let files = try await copy(release, to: folder)
            let recorded = try await hokmd("policy", "record", "--state-dir", "\(files)/state")
            let minutes = lines(of: "\(files)/trace.csv")
            #expect(minutes.count > 1 && recorded.starts(with: minutes))
            // The servers that the node launches keep running after its end, so the test ends them.
            let scope = "hokm in \(files)/state"
            defer { for pid in Instances.of(scope: scope).values { kill(pid, SIGKILL) } }
            let entries = lines(of: "\(files)/audit.log")
            _ = try await hokmd("audit", "verify", "\(files)/audit.log")

            try await withCluster { add in
                let begin = ContinuousClock.now
                let node = try await ClusterNode.start(
                    "a1", mode: "all", environment: ["HOKMD_DRY_RUN=false"],
                    [
                        "--players", "127.0.0.1:0", "--state-dir", "\(files)/state",
                        "--key-file", "\(files)/cluster.key", "--audit-log", "\(files)/audit.log",
                        "--policy", "\(files)/policy.yaml",
                    ] + flags)
                add(node)
                try await node.wait("listening", "admin=")
                try await node.wait(until: "the node is ready") {
                    try await node.page("/readyz").hasPrefix("ready")
                }
                #expect(ContinuousClock.now - begin < .seconds(10))
                let players = try await node.waitForPort("players")
                _ = try await hokmd(
                    "load", "burst", "--size", "4", "--duration", "1s", "--think", "100ms",
                    "--url", "ws://127.0.0.1:\(players)")
                #expect(try await node.end(by: SIGTERM) == .exit(0))
            }
            let keys = lines(of: "\(Self.stored)/\(release)/cluster.key")
            #expect(lines(of: "\(files)/cluster.key") == keys)
            #expect(lines(of: "\(files)/audit.log").prefix(entries.count) == entries[...])
            #expect(lines(of: "\(files)/audit.log").count > entries.count)
            _ = try await hokmd("audit", "verify", "\(files)/audit.log")
        }

        /// Rooms and results expire, so the node's clock is set to `stoppedAt`, in Unix seconds.
        @Test(arguments: [
            ("0.3.0", 1_798_515_830, "C35R7F"), ("0.4.0", 1_798_917_301, "B9K1T5"),
            ("0.5.0", 1_799_100_341, "CW2K2M"), ("0.6.0", 1_799_435_759, "Q5CH5S"),
        ])
        func `a node keeps a release's orders and undelivered results`(
            release: String, stoppedAt: Int, room: String
        ) async throws {
            let folder = try TemporaryFolder()
            let files = try await copy(release, to: folder)
            #expect(chmod("\(files)/webhook.secret", 0o600) == 0)
            try write("", to: "\(files)/state/rooms.moved")
            let library = try await compileLibrary(
                "#include \"\(Checkout.fixtures)/Faults/surroundings.c\"", in: folder)
            try write("\(stoppedAt - time(nil))", to: "\(folder.path)/clock")
            let answered = lines(of: "\(files)/matches.json").joined()
            let results = try #require(try JSONValue.parse(Array(answered.utf8))["matches"]?.array)

            try await withCluster { add in
                // A player port refuses each webhook, so the results stay undelivered.
                let site = try await ClusterNode.start(
                    "site", mode: "all", ["--players", "127.0.0.1:0"])
                add(site)
                let port = try await site.waitForPort("players")
                let node = try await ClusterNode.start(
                    "a1", mode: "all",
                    environment: [
                        "LD_PRELOAD=\(library)", "FAULTS=\(folder.path)", "HOKMD_TESTING=1",
                    ],
                    [
                        // The room returns after the lease of its former server, which is 150 s.
                        "--time-scale", "0.1",
                        "--players", "127.0.0.1:0", "--state-dir", "\(files)/state",
                        "--key-file", "\(files)/cluster.key", "--region", "eu", "--zone", "z1",
                        "--webhook-url", "http://127.0.0.1:\(port)/hook",
                        "--webhook-secret-file", "\(files)/webhook.secret",
                    ])
                add(node)
                func ask(_ path: String) async throws -> JSONValue {
                    try JSONValue.parse(Array(try await node.page(path).utf8))
                }
                var order = JSONValue.null
                try await node.wait(until: "the order waits for its players") {
                    order = try await ask("/v1/matches/open")
                    return order["state"] == "waiting"
                }
                #expect(order["room"]?.string == room && order["ref"]?["stake"] == 50)
                #expect(try await ask("/v1/matches")["matches"]?.array == results)
                #expect(try await ask("/v1/webhooks")["undelivered"]?.int == results.count)
            }
        }

        /// Returns the path of the copy.
        private func copy(_ release: String, to folder: TemporaryFolder) async throws -> String {
            let files = "\(folder.path)/\(release)"
            try await run("/bin/cp", "-r", "\(Self.stored)/\(release)", files)
            for key in ["cluster.key", "audit.log.key"] {
                #expect(chmod("\(files)/\(key)", 0o600) == 0)
            }
            return files
        }

        private func run(_ program: String, _ arguments: String...) async throws {
            let process = try await ServerProcess.spawn(arguments, program: program)
            #expect(try await process.ended() == .exit(0), "\(program) \(arguments)")
        }

        /// The lines that a `hokmd` command prints. The command must succeed.
        private func hokmd(_ arguments: String...) async throws -> [String] {
            let process = try await ServerProcess.spawn(arguments)
            #expect(try await process.ended() == .exit(0), "hokmd \(arguments)")
            return try await process.allOutput().split(separator: "\n").map(String.init)
        }
    }
}
