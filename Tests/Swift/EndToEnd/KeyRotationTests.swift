import JSON
import Referee
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests that replace the cluster's keys while players sit at their tables.
    @Suite struct KeyRotationTests {
        /// Makes all times ten times shorter.
        private static let isFast = (["HOKMD_TESTING=1"], ["--time-scale", "0.1"])

        private func command(_ arguments: [String]) async throws -> String {
            let answer = try await hokmd(arguments)
            #expect(answer.ending == .exit(0), "\(arguments): \(answer.errors)")
            return answer.output
        }

        /// Replaces the cluster's key by the one in a file, in the steps that the manual describes.
        ///
        /// - Returns: the id of the key that was removed.
        @discardableResult
        private func rotate(to file: String, _ admin: [String]) async throws -> String {
            let old = try await keys(admin)
            _ = try await command(["keys", "add", file] + admin)
            let new = try #require(try await keys(admin).first { !old.contains($0) })
            _ = try await command(["keys", "use", new] + admin)
            let removed = try #require(old.first)
            try await poll(until: "no node uses the old key") {
                try await hokmd(["keys", "remove", removed] + admin).ending == .exit(0)
            }
            #expect(try await keys(admin) == [new])
            return removed
        }

        private func keys(_ admin: [String]) async throws -> [String] {
            let report = try JSONValue.parse(
                Array(try await command(["keys", "list", "--json"] + admin).utf8))
            return (report["keys"]?.array ?? []).compactMap { $0["id"]?.string }
        }

        @Test func `players who sat down before a change of keys come back after it`()
            async throws
        {
            let folder = try TemporaryFolder()
            for name in ["old", "new"] {
                _ = try await command(["keygen", "--out", "\(folder.path)/\(name)"])
            }
            let (environment, flags) = Self.isFast
            try await withServer(
                flags + ["--key-file", "\(folder.path)/old"], environment: environment
            ) { server in
                var party = Party(port: server.port)
                try await party.sitDown(options: ["turn_seconds": 0])
                try await rotate(
                    to: "\(folder.path)/new", ["--admin", "127.0.0.1:\(server.adminPort)"])
                for guest in 0..<4 {
                    try await party.drop(guest)
                    let joined = try await party.resume(guest)
                    #expect(joined["type"] == "joined", "\(joined)")
                }
                try await party.play(until: { $0.referee.version > 30 })
                try await party.expectNoFaults()
            }
        }

        @Test func `a balancer that joined after the change lets them back`()
            async throws
        {
            let folder = try TemporaryFolder()
            for name in ["old", "new"] {
                _ = try await command(["keygen", "--out", "\(folder.path)/\(name)"])
            }
            try await withCluster { add in
                /// Each node has its own key file, as on separate machines.
                func start(
                    _ name: String, key: String, mode: String = "balancer", join: ClusterNode?
                ) async throws -> ClusterNode {
                    let file = "\(folder.path)/\(name).key"
                    let copy = try await ServerProcess.spawn(
                        ["-p", "\(folder.path)/\(key)", file], program: "/bin/cp")
                    #expect(try await copy.ended() == .exit(0))
                    let players = mode == "balancer" ? ["--players", "127.0.0.1:0"] : []
                    let node = try await ClusterNode.start(
                        name, join: join, mode: mode, environment: Self.isFast.0,
                        Self.isFast.1 + players + ["--key-file", file])
                    add(node)
                    try await AdminPort.waitUntilReady(port: node.waitForPort("admin"))
                    return node
                }
                let server = try await start("s1", key: "old", mode: "server", join: nil)
                let admin = ["--admin", "127.0.0.1:\(try await server.waitForPort("admin"))"]
                let first = try await start("b1", key: "old", join: server)
                var party = Party(port: try await first.waitForPort("players"))
                try await party.sitDown(options: ["turn_seconds": 0])
                let removed = try await rotate(to: "\(folder.path)/new", admin)

                let second = try await start("b2", key: "new", join: server)
                let playerPort = try await second.waitForPort("players")
                func returnToSeat(_ guest: Int) async throws -> JSONValue {
                    var alone = Party(port: playerPort)
                    let token = party.referee.token(of: guest) ?? ""
                    return try await alone.ask(
                        try await alone.arrive(),
                        ["type": "resume", "token": .string(token), "version": 0])
                }
                for guest in 0..<3 {
                    let answer = try await returnToSeat(guest)
                    #expect(answer["type"] == "joined", "\(answer)")
                }

                let early = try await hokmd(["keys", "remove", removed] + admin)
                #expect(early.ending == .exit(0) && early.output.contains("--now"))
                let asked = try await hokmd(["keys", "remove", removed, "--now"] + admin)
                #expect(asked.ending == .exit(1))
                #expect(asked.errors.contains { $0.contains("can't return to their seats") })
                #expect(try await returnToSeat(0)["type"] == "joined")
                _ = try await command(["keys", "remove", removed, "--now", "--yes"] + admin)
                #expect(try await returnToSeat(3)["code"] == "bad_token")
                let again = try await hokmd(["keys", "add", "\(folder.path)/old"] + admin)
                #expect(again.ending == .exit(1))
            }
        }
    }
}
