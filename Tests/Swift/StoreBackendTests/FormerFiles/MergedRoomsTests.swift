import ClusterModel
import Core
import Testing

@testable import StoreSQLite

@Suite struct MergedRoomsTests {
    private static let lineage: UInt64 = 1 << 40
    private static let first = ServerInstance(id: NodeID(rawValue: 1), instance: 1)
    private static let second = ServerInstance(id: NodeID(rawValue: 2), instance: 1)

    private func room(
        _ number: UInt32, by writer: ServerInstance = first, batch: UInt64, epoch: UInt64 = 3
    ) -> FormerRoom {
        FormerRoom(
            code: RoomID(number: number)!, kind: .exact, writer: writer, sequence: batch,
            lineage: Self.lineage,
            epoch: epoch, revision: batch, savedAt: 1, record: [])
    }

    private func file(_ rooms: [FormerRoom], batches: [ServerInstance: UInt64]) -> FormerRooms {
        var file = FormerRooms()
        file.records = rooms
        file.header.lineage = Self.lineage
        file.header.writers = batches.map {
            .init(server: $0, sequence: $1, view: 3, hasEnded: false)
        }
        return file
    }

    /// The order of the files must not matter.
    private func merge(_ files: FormerRooms...) -> [FormerRoom] {
        let rooms = MergedRooms(files, lineage: Self.lineage).rooms
        #expect(MergedRooms(files.reversed(), lineage: Self.lineage).rooms == rooms)
        return rooms
    }

    @Test func `each room continues from its newest record, and an older file ends none`() {
        let older = file([room(1, batch: 4)], batches: [Self.first: 4])
        let newer = file([room(1, batch: 9), room(2, batch: 8)], batches: [Self.first: 9])
        #expect(merge(older, newer) == newer.records)
    }

    @Test func `a room that a newer file has deleted does not return`() {
        let older = file([room(1, batch: 4), room(2, batch: 3)], batches: [Self.first: 4])
        let newer = file([room(2, batch: 3)], batches: [Self.first: 5])
        #expect(merge(older, newer) == newer.records)
    }

    @Test func `each file may be ahead for another server`() {
        let one = file(
            [room(1, batch: 6), room(3, by: Self.second, batch: 1)],
            batches: [Self.first: 6, Self.second: 1])
        let other = file(
            [room(2, by: Self.second, batch: 2), room(4, batch: 5)],
            batches: [Self.first: 5, Self.second: 2])
        #expect(merge(one, other).map(\.code.number) == [1, 2])
    }

    @Test
    func `a room that has moved and then ended does not return from its first owner's record`() {
        let oldest = file([room(1, batch: 4)], batches: [Self.first: 4])
        let middle = file([room(1, by: Self.second, batch: 2, epoch: 4)], batches: [Self.second: 2])
        #expect(merge(oldest, middle) == middle.records)
        #expect(merge(oldest, middle, file([], batches: [Self.second: 3])).isEmpty)
    }

    @Test func `a later horizon voids the records of servers that it does not name`() {
        let older = file(
            [room(1, batch: 4), room(2, by: Self.second, batch: 7)],
            batches: [Self.first: 4, Self.second: 7])
        var newer = file([], batches: [:])
        newer.header.horizon = .init(lineage: Self.lineage, view: 5, servers: [Self.second])
        #expect(merge(older, newer).map(\.code.number) == [2])
    }

    @Test func `a file of another cluster neither adds nor ends rooms`() {
        let own = file([room(1, batch: 4)], batches: [Self.first: 4])
        var foreign = file([room(2, batch: 9)], batches: [Self.first: 9])
        foreign.header.lineage = 77 << 50
        foreign.records[0].lineage = foreign.header.lineage
        #expect(merge(own, foreign) == own.records)
    }

    @Test func `a server has ended if any file has recorded that`() {
        let running = file([], batches: [Self.first: 4])
        var ended = running
        ended.header.writers[0].hasEnded = true
        #expect(MergedRooms([running], lineage: Self.lineage).endedServers.isEmpty)
        #expect(MergedRooms([running, ended], lineage: Self.lineage).endedServers == [Self.first])
    }
}
