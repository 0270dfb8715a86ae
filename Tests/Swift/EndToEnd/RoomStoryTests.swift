import JSON
import Load
import NIOCore
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of what `hokmd rooms CODE` and the logs tell about a game that froze.
    @Suite struct RoomStoryTests {
        private func withFleet(_ body: (Fleet, Node) async throws -> Void) async throws {
            let fleet = try await Fleet(binary: ServerProcess.binary)
            do {
                try await fleet.start(balancers: 1, servers: 3)
                try await body(fleet, try #require(fleet.balancers.first))
            } catch {
                try await fleet.end()
                throw error
            }
            try await fleet.end()
        }

        /// Opens a room with two players, and returns its code.
        private func open(_ party: inout Party) async throws -> (code: String, guest: Int) {
            let host = try await party.arrive()
            let code = try await party.ask(host, ["type": "create", "name": "Shirin"]).text("room")
            let guest = try await party.arrive()
            try await party.ask(guest, ["type": "join", "room": .string(code), "name": "Farhad"])
            return (code, guest)
        }

        /// Waits until the command's output has this text.
        private func story(of code: String, on node: Node, with text: String) async throws -> String
        {
            let admin = "127.0.0.1:\(try await AdminPort.port(of: node))"
            try await until("the story of \(code) has '\(text)'", within: .seconds(60)) {
                try await hokmd(["rooms", code, "--admin", admin]).output.contains(text)
            }
            return try await hokmd(["rooms", code, "--admin", admin]).output
        }

        @Test func `a machine without power is told apart from a player's bad link`() async throws {
            try await withFleet { fleet, balancer in
                var party = Party(port: try #require(balancer.playersPort))
                let first = try await open(&party)
                let owner = try await AdminPort.ask("/v1/rooms/\(first.code)", balancer)["owner"]
                let victim = try #require(fleet.servers.first { .string($0.name) == owner })
                // Like a machine without power, a stopped process closes no connection.
                victim.suspend()
                try await party.ask(first.guest, ["type": "say", "text": "hello"])
                victim.kill()
                let second = try await open(&party)
                party.guests[second.guest].client.stall()
                let witness = try #require(fleet.servers.first { $0 !== victim })
                _ = try await story(of: second.code, on: witness, with: "seat 1 is silent")
                party.guests[second.guest].client.recover()

                let theirs = try await story(of: second.code, on: witness, with: "seat 1 stalled")
                #expect(theirs.contains("player's") && theirs.contains("The room opened."))
                #expect(!theirs.contains("seat 0 stalled") && !theirs.contains("failed"))
                let ours = try await story(
                    of: first.code, on: balancer, with: "Its server \(victim.name) failed")
                #expect(ours.contains(" ours ") && !ours.contains("player's"))
                #expect(ours.contains("The events of \(victim.name) are missing."))

                let events = try await AdminPort.ask(
                    "/v1/rooms/\(first.code)?timeline=true", witness)
                let failure = events["timeline"]?["events"]?.array?.first {
                    $0["fault"] == "cluster"
                }
                let time = try #require(failure?["at"]?.string)
                let interrupted = try await AdminPort.ask("/v1/interruptions?at=\(time)", balancer)
                #expect(interrupted["rooms"] == [.string(first.code)])
                try await until("a surviving log has the room's code") {
                    fleet.servers.contains {
                        $0.hasLogged(
                            "rooms interrupted", "peer=\(victim.name)", "taken-over=\(first.code)")
                    }
                }
                for node in fleet.running {
                    let lines = node.child.lines.filter {
                        $0.contains(" link ") && $0.contains(victim.name)
                            && !$0.contains(" link up ")
                    }
                    #expect(lines.count { $0.contains(" link down ") } == 1, "\(lines)")
                }
            }
        }

        @Test func `a room that has ended has its story, and each session one line`() async throws {
            try await withFleet { fleet, balancer in
                var party = Party(port: try #require(balancer.playersPort))
                let (code, guest) = try await open(&party)
                try await party.ask(guest, ["type": "sit", "seat": 3])
                try await party.drop(guest)
                try await party.ask(0, ["type": "leave"])
                try await until("both sessions have a line") {
                    balancer.hasLogged(
                        "session ended", "room=\(code)", "seat=3", "closed-by=network")
                        && balancer.hasLogged("session ended", "seat=0", "closed-by=room")
                }
                let text = try await story(
                    of: code.lowercased(), on: balancer, with: "seat 3 ended")
                #expect(text.contains("the connection broke"))

                let host = try await party.arrive()
                let short = try await party.ask(host, ["type": "create", "name": "Shirin"]).text(
                    "room")
                try await party.ask(host, ["type": "leave"])
                let ended = try await story(of: "~\(short)-1", on: balancer, with: "The room ended")
                #expect(ended.hasPrefix("Room \(short) has ended."))
                try await until("a server logs the opening and the end") {
                    fleet.servers.contains {
                        $0.hasLogged("room opened", "room=\(short)")
                            && $0.hasLogged("room ended", "room=\(short)")
                    }
                }
                #expect(
                    !fleet.running.contains { $0.hasLogged("Shirin") || $0.hasLogged("Farhad") })
            }
        }
    }
}
