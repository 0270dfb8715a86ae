import Glibc
import JSON
import Load
import Testing

@testable import EndToEndSupport

/// Tests that rooms outlive the process of a single node.
extension EndToEnd.Restarts {
    /// `RESTARTS=100` in the environment makes the test longer.
    @Test func `a single node that is stopped and killed in turn loses no move and no room`()
        async throws
    {
        let count = getenv("RESTARTS").flatMap { Int(String(cString: $0)) } ?? 10
        try await withFleet { fleet in
            var node = try await fleet.start(.all)
            try await AdminPort.waitUntilReady(node)
            var party = Party(port: try #require(node.playersPort))
            let room = try await party.openRoom()
            var moves = 0
            // New matches for every ten restarts, so that none ends.
            for first in stride(from: 0, to: count, by: 10) {
                let clients = try await fleet.play(
                    tables: 4, houseRules: first % 20 == 0 ? [] : [.threePlayers, .noTrump])
                for restart in first..<min(first + 10, count) {
                    try await restart % 2 == 0 ? fleet.stop([node]) : fleet.crash([node])
                    node = try await fleet.restart(node)
                    try await clients.waitForMoves()
                    try await clients.waitForMoves(count: 40)
                }
                let statistics = try await clients.finishAfterRestarts(newDeals: 0)
                #expect(statistics.closedSockets.contains { $0.hasSuffix(": 1012") })
                moves += statistics.moves
                #expect(try await party.resume(0)["seat"] == 0)
            }
            let joined = try await party.ask(
                party.arrive(), ["type": "join", "room": room, "name": "late"])
            #expect(joined["state"]?["seats"]?[0]?["name"] == "host")
            #expect(fleet.loggedErrors == [])
            print("\(count) restarts, \(moves) acknowledged moves")
        }
    }

    @Test func `a room that has ended does not return`() async throws {
        try await withFleet { fleet in
            var node = try await fleet.start(
                .all, flags: ["--capacity", "1", "--time-scale", "0.2"])
            try await AdminPort.waitUntilReady(node)
            var party = Party(port: try #require(node.playersPort))
            let ended = try await party.openRoom()
            try await party.drop(0)
            // A full server ends a room for the next player, once it has been deserted for 15 s.
            var kept = JSONValue.null
            try await poll(until: "another room replaces the first") {
                let guest = try await party.arrive()
                let create: JSONValue = ["type": "create", "name": "next"]
                kept = try await party.ask(guest, create)["room"] ?? .null
                try await party.drop(guest)
                guard !kept.isNull else { return false }
                return try await Party.watch(ended, at: node)["code"] == "no_such_room"
            }
            try await fleet.crash([node])
            node = try await fleet.restart(node)
            #expect(try await Party.watch(kept, at: node)["type"] == "joined")
            #expect(try await Party.watch(ended, at: node)["code"] == "no_such_room")
        }
    }

    @Test func `a node with durability off stores no room`() async throws {
        try await withFleet(flags: ["--durability", "off"]) { fleet in
            var node = try await fleet.start(.all)
            try await AdminPort.waitUntilReady(node)
            var party = Party(port: try #require(node.playersPort))
            let room = try await party.openRoom()
            try await fleet.stop([node])
            node = try await fleet.restart(node)
            #expect(try await Party.watch(room, at: node)["code"] == "no_such_room")
        }
    }
}
