import Core
import Game
import Gossip
import Link
import RoomMessages
import Testing

/// Tests of where new rooms go when servers have roles and regions.
@Suite final class RoomPlacementTests {
    private var placement = RoomPlacement()
    private var generator = SplitMix64(seed: 1)

    /// A server's id is its position in the list.
    @discardableResult
    private func install(_ roles: [ServerRole], regions: [String] = []) -> Rendezvous {
        let servers = roles.enumerated().map { index, role in
            let id = NodeID(rawValue: UInt64(index))
            var load = NodeReport.Load(
                players: 0, capacity: 5_000, weight: role.reportedWeight(usual: 100))
            load.role = role
            placement.update(load, of: id)
            return View.Server(
                id: id, instance: 1, zone: regions.isEmpty ? "" : "\(regions[index])/",
                weight: role.viewWeight(usual: 1_250, servers: roles.count),
                isRegional: !regions.isEmpty)
        }
        let view = View(number: 1, lineage: 1, servers: servers, voters: Voters([]))
        placement.install(view)
        return Rendezvous(view)
    }

    private func newRooms(_ count: Int, in region: String = "") throws -> [PlacementKey] {
        try (0..<count).map { _ in
            let room = placement.newRoom(in: region, using: &generator) { _, _ in true }
            return PlacementKey(code: try #require(room).number)
        }
    }

    private func owners(_ rooms: [PlacementKey]) -> [UInt64?] {
        rooms.map { placement.owner(of: $0)?.rawValue }
    }

    @Test(arguments: [(0, 0...0), (10, 25...55), (50, 170...230), (100, 400...400)])
    func `canaries get their share of new rooms, with the copies elsewhere`(
        percent: Int, expected: ClosedRange<Int>
    ) throws {
        let canary = ServerRole.canary(percent: percent)
        let rendezvous = install([canary, canary, .active])
        let places = try newRooms(400).compactMap(rendezvous.place).filter { $0.owner.rawValue < 2 }
        #expect(expected.contains(places.count))
        #expect(places.allSatisfy { $0.successor?.rawValue == 2 })
    }

    @Test func `a canary takes few running rooms, and none when its share grows`() throws {
        install([.active, .active])
        let rooms = try newRooms(1_000)
        install([.active, .active, .canary(percent: 5)])
        let first = owners(rooms)
        #expect(first.count { $0 == 2 } <= 12)
        install([.active, .active, .canary(percent: 80)])
        #expect(owners(rooms) == first)
    }

    @Test func `a room can be opened on a server that gets no players`() throws {
        install([.canary(percent: 0), .active], regions: ["eu", "eu"])
        let room = placement.newRoom(on: NodeID(rawValue: 0), using: &generator)
        #expect(owners([PlacementKey(code: try #require(room).number)]) == [0])
    }

    @Test func `new rooms go to another region only when their own is full`() throws {
        install([.active, .active, .active], regions: ["eu", "eu", "us"])
        #expect(Set(owners(try newRooms(20, in: "eu"))) == [0, 1])
        #expect(Set(owners(try newRooms(20, in: "us"))) == [2])
        placement.markFull(NodeID(rawValue: 2))
        #expect(Set(owners(try newRooms(20, in: "us"))) == [0, 1])
    }

    @Test func `rooms of a region without servers move to its first server`() throws {
        install([.active], regions: ["eu"])
        let rooms = try newRooms(20, in: "us")
        #expect(Set(owners(rooms)) == [0])
        install([.active, .active], regions: ["eu", "us"])
        #expect(Set(owners(rooms)) == [1])
    }

    @Test func `a role follows the weight factor in its frame`() throws {
        let roles: [ServerRole] = [.active, .standby, .canary(percent: 25)]
        #expect(roles.map { $0.encode() } == [[1, 101], [0, 102], [1, 25]])
        for code in UInt8.min...UInt8.max {
            let order = [1, code]
            var load = NodeReport.Load(players: 1, capacity: 2)
            load.role = try ServerRole.decode(order.span.bytes)
            #expect(load.role?.encode().last == (code <= 102 ? code : nil))
            let report = load.encode()
            #expect(try NodeReport.Load(decoding: report.span.bytes) == load)
        }
    }
}
