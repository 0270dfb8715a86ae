import Core
import Game
import Gossip
import Link
import Testing

@testable import Rooms

/// Both holders of a room have stored it when they stopped, and two keepers have kept different records.
/// View 2 still lists the owner, so only the successor's record is an orphan.
@Suite struct RestorerTests {
    private let code = RoomCode("ABC234")!
    private let own = ServerInstance(id: NodeID(rawValue: 1), instance: 1)
    private let owner = ServerInstance(id: NodeID(rawValue: 2), instance: 1)
    private let successor = ServerInstance(id: NodeID(rawValue: 3), instance: 1)
    private var restorer = Restorer()
    private var map = ServerMap()

    init() { install(2, servers: [own, owner]) }

    private mutating func install(_ number: UInt64, servers: [ServerInstance]) {
        let (lineage, before) = (GossipLimits.lineageMin, map.servers)
        map.learn(
            View(
                number: number, lineage: lineage,
                servers: servers.map { .init(id: $0.id, instance: $0.instance) }, voters: Voters([])
            ))
        restorer.installed(map, after: before, now: 0)
        let writers = [owner, successor].map {
            WriterProgress(server: $0, sequence: 4, view: 1, hasEnded: true)
        }
        for (link, writer) in [(LinkID(1), owner), (LinkID(2), successor)] {
            let stored = StoredRoom(
                room: code, kind: .final, writer: writer, sequence: 4, lineage: lineage, epoch: 1,
                revision: 5, savedAt: 0, record: [])
            let isOrphan = !servers.contains(writer)
            if isOrphan { restorer.add(stored, on: link) }
            restorer.completeInventory(
                KeeperHeader(lineage: lineage, writers: writers), orphanCount: isOrphan ? 1 : 0,
                view: number, on: link, from: NodeID(name: "keeper \(link)"))
        }
    }

    private mutating func deleted(hasAllOffers: Bool) -> [RoomCode] {
        restorer.review(at: own, in: map, seesMajority: true, hasAllOffers: hasAllOffers, now: 0)
            .map(\.room)
    }

    @Test mutating func `a room stays stored while the view lists a dead server`() {
        #expect(deleted(hasAllOffers: false) == [])
        install(3, servers: [own])
        #expect(deleted(hasAllOffers: true) == [])
        #expect(restorer.orphans[code] != nil && restorer.mayRestore)
    }

    @Test mutating func `a record that a keeper lacks is deleted once all servers have answered`() {
        #expect(deleted(hasAllOffers: false) == [])
        #expect(restorer.orphans.isEmpty && restorer.deadline != nil)
        #expect(deleted(hasAllOffers: true) == [code])
    }
}
