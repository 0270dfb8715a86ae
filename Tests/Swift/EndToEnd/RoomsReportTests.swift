import JSON
import Load
import NIOCore
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of what the admin port of each node reports about the cluster's rooms.
    @Suite struct RoomsReportTests {
        private func withTwelveRooms(_ body: (Fleet) async throws -> Void) async throws {
            var options = SimulatedClients.Options()
            (options.tables, options.players) = (12, 1)
            try await withFleet { fleet in
                try await fleet.start(balancers: 1, servers: 2)
                let clients = try await SimulatedClients(options)
                try await clients.setEndpoints(of: fleet.balancers)
                try await clients.startPlaying()
                try await body(fleet)
                _ = try await clients.finish()
            }
        }

        @Test func `every node counts all rooms, and knows where each belongs`() async throws {
            try await withTwelveRooms { fleet in
                // Servers send their reports to each other once a second.
                for node in fleet.running {
                    try await until("\(node.name) counts all rooms") {
                        try await AdminPort.ask("/v1/rooms", node)["total"] == 12
                    }
                }
                let balancer = try #require(fleet.balancers.first)
                #expect(try await AdminPort.ask("/v1/rooms", balancer)["here"] == 0)
                let holds = try await AdminPort.ask("/v1/status", balancer)["connections"]
                #expect(holds == 12)
                for server in fleet.servers {
                    try await until("\(server.name) knows who holds the players") {
                        let report = try await AdminPort.ask("/v1/members", server)
                        return report["members"]?.array?.first {
                            $0["node"] == .string(balancer.name)
                        }?["connections"] == holds
                    }
                }
                for server in fleet.servers {
                    let report = try await AdminPort.ask("/v1/rooms", server)
                    let rooms = try #require(report["rooms"]?.array)
                    #expect(report["here"] == .int(Int64(rooms.count)))
                    for room in rooms {
                        let code = try #require(room["room"]?.string)
                        let placed = try await AdminPort.ask("/v1/rooms/\(code)", balancer)
                        #expect(placed["owner"] == .string(server.name))
                        #expect(placed["successors"] == room["successors"])
                        #expect(placed["version"] == .null && placed["phase"] == .null)
                    }
                }
                for node in fleet.running { try await expectCommandLists(12, on: node) }
                // Another server takes its rooms over, so its latest report no longer counts.
                let gone = try #require(fleet.servers.last)
                let witness = try #require(fleet.balancers.first)
                gone.kill()
                try await until("\(gone.name) is held failed, without rooms") {
                    let report = try await AdminPort.ask("/v1/members", witness)
                    let member = report["members"]?.array?.first {
                        $0["node"] == .string(gone.name)
                    }
                    return member?["status"] == "failed" && member?["rooms"] == 0
                }
            }
        }

        @Test func `without a quorum, each frozen room names the server that it waits for`()
            async throws
        {
            try await withTwelveRooms { fleet in
                let (left, gone) = (fleet.servers[0], fleet.servers[1])
                let theirs = try await AdminPort.ask("/v1/rooms", gone)["rooms"]?.array?.first
                let code = try #require(theirs?["room"]?.string)
                for node in [gone] + fleet.balancers { node.suspend() }
                let admin = ["--admin", "127.0.0.1:\(try await AdminPort.port(of: left))"]
                for (words, text) in [
                    (["rooms"], "\(gone.name) has failed, so its rooms are not listed"),
                    (["rooms"], "it waits for \(gone.name) to confirm its copy"),
                    (["rooms", code], "its server \(gone.name) does not answer"),
                ] {
                    try await until("the output has '\(text)'", within: .seconds(60)) {
                        try await hokmd(words + admin).output.contains(text)
                    }
                }
                for node in [gone] + fleet.balancers { node.resume() }
            }
        }

        private func expectCommandLists(_ count: Int, on node: Node) async throws {
            let admin = ["--admin", "127.0.0.1:\(try await AdminPort.port(of: node))"]
            let rows = try await hokmd(["rooms"] + admin).output.split(separator: "\n").dropFirst()
            #expect(rows.count == count, "\(rows)")
            for row in rows {
                let one = try await hokmd(["rooms", String(row.prefix(6))] + admin)
                #expect(one.ending == .exit(0) && !one.output.contains("unknown"))
            }
            #expect(try await hokmd(["rooms", "000000"] + admin).ending == .exit(1))
        }
    }
}
