import Core
import Game
import Platform
import StoreMessages
import TestSupport
import Testing

@testable import Rooms
@testable import StoreSQLite

@Suite struct ImportedRoomTests {
    private let stage = DiskStage()

    @Test func `a room that release 0_3_0 stored is restored`() throws {
        let node = stage.add()
        stage.seatFour()
        stage.finishHand()
        stage.play(7)
        let before = try #require(stage.table)
        stage.kill(node)
        // The header of a `rooms.db` and its one record, each with its length.
        let path = Checkout.root + "/Tests/Fixtures/Formats/0.3.0/stored-room"
        let bytes = try File.read(path, bytesMax: 1 << 16)
        var reader = WireReader(bytes.span.bytes)
        var file = FormerRooms()
        file.header = try KeeperHeader(stored: reader.bytes(max: bytes.count))
        file.records = [try FormerRoom(stored: reader.bytes(max: bytes.count))]
        let room = try #require(MergedRooms([file], lineage: stage.lineage).rooms.first)
        let saved = SavedRoom(
            record: room.record, revision: room.revision, isExact: room.isExact,
            savedAt: room.savedAt)
        stage.store.replaceRooms(by: [room.code: try #require(saved)])
        stage.restart(node)
        stage.resumeAll()
        #expect(stage.table?.version == before.version)
        for seat in Seat.all {
            #expect(
                stage.table?.position.hand?.visibleCards(of: seat)
                    == before.position.hand?.visibleCards(of: seat)
            )
        }
        #expect(stage.table?.turn?.seat == before.turn?.seat)
        #expect(stage.table?.position.score == before.position.score)
    }

    @Test func `until the import ends, no room is denied or restored, and the site gets nothing`() {
        let node = stage.add()
        stage.store.isSiteDown = true
        stage.agree()
        stage.startOrdered()
        stage.finishHand()
        stage.store.phase = .importing
        stage.store.isSiteDown = false
        stage.restart(node)
        stage.wait(60_000)
        stage.resume(0)
        #expect(stage.players[0].refusal == .unavailable)
        #expect(stage.table == nil && stage.results.isEmpty && stage.ask(.get) == nil)
        stage.store.endImport()
        stage.wait(5_000)
        #expect(stage.table != nil && stage.results.count == 1)
    }
}
