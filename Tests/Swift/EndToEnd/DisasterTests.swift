import JSON
import Load
import NIOCore
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of the loss of a zone that has the majority of the voters.
    @Suite struct Disasters {
        private func recover(at node: Node, lost: String? = nil) async throws -> String {
            let admin = try #require(node.address(of: "admin"))
            let result = try await hokmd(
                ["recover", "--admin", admin] + (lost.map { ["--lost", $0] } ?? []))
            #expect((result.ending == .exit(0)) == result.errors.isEmpty)
            return result.output + result.errors.joined()
        }

        @Test func `the rest is recovered with its matches, and a node that returns is fenced`()
            async throws
        {
            let folder = try TemporaryFolder()
            let audit = "\(folder.path)/audit.log"
            let fleet = try await Fleet(binary: ServerProcess.binary, flags: ["--hold", "5m"])
            do {
                try await loseZone(of: fleet, audit: audit)
            } catch {
                Issue.record("SEED=\(seed) \(error)\n\(fleet.tail(30))")
            }
            try await fleet.end()
            let entries = try await hokmd(["audit", "list", "\(folder.path)/audit.log"]).output
            #expect(
                entries.split(separator: "\n").contains { entry in
                    ["recover", "s2,s3,s4", "done"].allSatisfy { entry.contains($0) }
                })
        }

        private func loseZone(of fleet: Fleet, audit: String) async throws {
            let first = try await fleet.start(.all, flags: ["--zone", "a", "--audit-log", audit])
            try await fleet.start(.server, flags: ["--zone", "a"])
            var lost: [Node] = []
            for _ in 0..<3 { lost.append(try await fleet.start(.server, flags: ["--zone", "b"])) }
            try await fleet.waitForStableView(within: patience)
            var options = SimulatedClients.Options()
            (options.tables, options.seed) = (6, seed)
            let clients = try await SimulatedClients(options)
            try await clients.setEndpoints(of: [first])
            try await clients.startPlaying()
            try await clients.waitForMoves()
            #expect(try await recover(at: first).contains("needs no recovery"))

            // All stop before the first one dies, so that they can't agree on a view without it.
            for node in lost { node.suspend() }
            for node in lost.prefix(2) { node.kill() }
            try await repeatRecovery(at: first, lost: nil, until: "recover --lost s2,s3,s4")
            #expect(try await recover(at: first, lost: "s1,s2,s3,s4").contains("not lost: s1"))
            #expect(try await recover(at: first, lost: "s9").contains("no member"))
            let answer = try await repeatRecovery(
                at: first, lost: "s2, s3, s4", until: "servers: a1,s1")
            // Each room has a copy in the other zone.
            #expect(answer.contains("; 0 rooms are gone"), "\(answer)")
            try await clients.waitForMoves()

            lost[2].resume()
            #expect(try await lost[2].ended() == .exit(69))
            try await until("the reason") { lost[2].hasLogged("gone on without this node") }
            try await fleet.start(.server, name: lost[2].name, flags: ["--zone", "b"])
            try await fleet.waitForStableView(within: patience)
            try await clients.waitForMoves()
            #expect(try await clients.finish().problems == [])
        }

        @Test(arguments: ["auto", "off"])
        func `a recovery counts the rooms that had no copy on a survivor or its disk`(
            durability: String
        )
            async throws
        {
            let fleet = try await Fleet(
                binary: ServerProcess.binary, flags: ["--hold", "5m", "--durability", durability],
                timeScale: 0.5)
            do {
                try await loseRooms(of: fleet, areStored: durability == "auto")
            } catch {
                Issue.record("SEED=\(seed) \(error)\n\(fleet.tail(30))")
            }
            try await fleet.end()
        }

        private func loseRooms(of fleet: Fleet, areStored: Bool) async throws {
            let first = try await fleet.start(.all)
            let lost = [try await fleet.start(.server), try await fleet.start(.server)]
            try await fleet.waitForStableView(within: patience)
            let admin = try #require(first.address(of: "admin"))
            func rooms() async throws -> Int? {
                let status = try await hokmd(["status", "--json", "--admin", admin]).output
                return try JSONValue.parse(Array(status.utf8))["rooms"]?["total"]?.int
            }
            var options = SimulatedClients.Options()
            // A third of the rooms have both copies on the lost servers.
            (options.tables, options.seed) = (24, seed)
            (options.players, options.playsAgain) = (1, false)
            options.think = .seconds(600)...(.seconds(600))
            let clients = try await SimulatedClients(options)
            try await clients.setEndpoints(of: [first])
            try await clients.grow(to: 24)
            try await poll(until: "all rooms are reported") { try await rooms() == 24 }

            for node in lost { node.suspend() }
            for node in lost { node.kill() }
            let answer = try await repeatRecovery(at: first, lost: "s1 s2", until: "servers: a1")
            let left = try #require(try await rooms())
            #expect((left == 24) == areStored)
            #expect(answer.contains("; \(24 - left) room"), "\(left): \(answer)")

            let forgotten = try await hokmd(["forget", "s1,", "s2", "--admin", admin]).output
            #expect(forgotten.contains("s1 is forgotten; s2 is forgotten"))
            _ = try await clients.abort()
        }

        /// Runs the command until its answer has this text, and returns that answer.
        @discardableResult
        private func repeatRecovery(at node: Node, lost: String?, until text: String) async throws
            -> String
        {
            let end = NIODeadline.now() + .seconds(90)
            while true {
                let answer = try await recover(at: node, lost: lost)
                if answer.contains(text) { return answer }
                try #require(.now() < end, "\(answer)")
                try await pause(.milliseconds(500))
            }
        }
    }
}
