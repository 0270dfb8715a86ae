import Core
import Game
import PlayerProtocol
import Testing

@testable import Gossip
@testable import Rooms

/// Tests that this release reads what each release stored, and writes the same bytes.
@Suite struct StoredFormatTests {
    @Test(arguments: GoldenFiles.all)
    func `promises keep their format`(files: GoldenFiles) throws {
        for (_, bytes) in try files.entries(of: "promises") {
            let promises = try Promises(decoding: bytes)
            #expect(promises.view?.server(NodeID(name: "s3"))?.state == .serving)
            #expect(promises.encode() == bytes)
        }
    }

    @Test(arguments: GoldenFiles.all.filter(\.storesRooms))
    func `a room continues from each record`(files: GoldenFiles) throws {
        let rooms = try files.entries(of: "records").map { _, bytes in
            let room = try Room(record: bytes, revision: 1, settings: RoomSettings(), now: .origin)
            let again = room.record(at: .origin)
            let next = try Room(record: again, revision: 1, settings: RoomSettings(), now: .origin)
            #expect(next.record(at: .origin) == again)
            if !ConvertedRoom.isConverted(room.state) {
                // Each player has had flags for the level of the protocol.
                #expect(again.count == bytes.count && zip(again, bytes).count(where: !=) <= 4)
            }
            return room.state
        }
        #expect(rooms.contains { $0.table.version > 10 })
        #expect(rooms.contains { !$0.options.houseRules.isStandard })
    }
}
