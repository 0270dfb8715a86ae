import JSON
import Load
import NIOCore
import Referee
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of a balancer whose servers are killed or suspended.
    @Suite struct BalancerTests {
        private func withFleet(
            servers: Int, _ flags: [String], _ body: (Fleet, _ port: Int) async throws -> Void
        ) async throws {
            let fleet = try await Fleet(binary: ServerProcess.binary, flags: flags)
            do {
                try await fleet.start(balancers: 1, servers: servers)
                try await body(fleet, try #require(fleet.balancers.first?.playersPort))
            } catch {
                Issue.record("\(error)\n\(fleet.tail(20))")
                try await fleet.end()
                throw error
            }
            try await fleet.end()
        }

        @Test func `an echo goes to its room's server and back, and to the next one after a kill`()
            async throws
        {
            try await withFleet(servers: 2, ["--echo"]) { fleet, port in
                // With 16 rooms it is practically certain that both servers own some.
                var connections: [(room: String, connection: RawConnection)] = []
                for number in 0..<16 {
                    let room = "ECH\(100 + number)"
                    connections.append(
                        (
                            room,
                            try await RawConnection.upgraded(
                                port: port, path: "/v1/echo?room=\(room)", subprotocol: nil)
                        ))
                }
                try await expectEchoes(connections, "before")
                // The server counts the balancer's connections: players have no connection to the
                // server itself.
                let admin = try #require(fleet.servers.first?.address(of: "admin"))
                let port = try #require(admin.split(separator: ":").last.flatMap { Int($0) })
                try await poll(until: "a server knows of the balancer's connections") {
                    let status = try await RawConnection.get("/v1/status", port: port).body
                    return try JSONValue.parse(Array(status.utf8))["connections"] == 16
                }
                let victim = try #require(fleet.servers.first)
                victim.kill()
                _ = try await victim.ended()
                try await expectEchoes(connections, "after")
                for (_, connection) in connections { connection.drop() }
            }
        }

        private func expectEchoes(
            _ connections: [(room: String, connection: RawConnection)], _ word: String
        ) async throws {
            for (room, connection) in connections { connection.send(frame("\(word) \(room)")) }
            for (room, connection) in connections {
                #expect(try await connection.wait(for: "\(word) \(room)"))
            }
        }

        /// A text frame with a mask of zeros.
        private func frame(_ text: String) -> [UInt8] {
            [0x81, 0x80 | UInt8(text.utf8.count), 0, 0, 0, 0] + Array(text.utf8)
        }

        @Test func `a player held too long is closed with 1013, and the token stays valid`()
            async throws
        {
            try await withFleet(servers: 1, ["--hold", "3s"]) { fleet, port in
                var party = Party(port: port)
                try await party.sitDown(options: ["turn_seconds": 0])
                try await party.play(until: { $0.referee.version > 12 })
                let server = try #require(fleet.servers.first)
                server.suspend()
                for guest in 0..<4 {
                    #expect(try await party.waitForClose(guest) == 1013)
                    #expect(party.guests[guest].messages.contains { $0["type"] == "waiting" })
                }
                server.resume()
                for guest in 0..<4 {
                    let joined = try await returnToSeat(&party, guest)
                    #expect(joined["seat"] == .int(Int64(guest)))
                    #expect(joined["resumed"] == true)
                }
                try await party.play(until: { $0.referee.version > 24 })
                #expect(party.referee.faults == [])
            }
        }

        @Test func `simulated players resume after 1013, and count no room as lost`() async throws {
            try await withFleet(servers: 1, ["--hold", "3s"]) { fleet, _ in
                var options = SimulatedClients.Options()
                (options.tables, options.seed) = (2, seed)
                let clients = try await SimulatedClients(options)
                try await clients.setEndpoints(of: fleet.balancers)
                try await clients.startPlaying()
                let server = try #require(fleet.servers.first)
                server.suspend()
                try await poll(until: "all sockets are closed") {
                    try await clients.statistics.closedSockets.count == 8
                }
                server.resume()
                try await clients.waitForMoves()
                let statistics = try await clients.finish()
                #expect(statistics.problems.filter { !$0.hasSuffix(": 1013") } == [])
                #expect(statistics.refusals["close code 1013"] == 8)
            }
        }

        /// Reconnects until the player is seated again, as a client does after code 1013 (try again
        /// later).
        private func returnToSeat(_ party: inout Party, _ guest: Int) async throws -> JSONValue {
            while true {
                do {
                    let joined = try await party.resume(guest)
                    if joined["type"] == "joined" { return joined }
                } catch is ConnectionLost {}
                try await pause(.milliseconds(200))
            }
        }
    }
}
