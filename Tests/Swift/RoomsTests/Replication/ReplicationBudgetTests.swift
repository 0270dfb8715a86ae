import Core
import Game
import Gossip
import Link
import PlayerProtocol
import Testing

@testable import Rooms

/// The size of a replicated move on the link, and of a room's record.
@Suite struct ReplicationBudgetTests {
    @Test func `a replicated move is at most 72 bytes in the median, headers included`() throws {
        let stage = ClusterStage(servers: 2)
        let code = RoomCode("ABC234")!
        var options = TableOptions()
        options.target = 3
        options.turnSeconds = 1
        let ana = stage.player(1, in: code, .create(name: "Ana", options))
        stage.runUntilIdle(50)
        for number in 2...4 {
            stage.player(number, in: code, .join(name: "Player \(number)", nil))
            stage.runUntilIdle(20)
        }
        stage.framesOfCopies = []
        stage.runUntilIdle(400_000, step: 250)
        let room = try #require(stage.servers.values.compactMap { $0.manager.rooms[code] }.first)
        #expect(room.room.table.position.handNumber > 4, "a match was played")
        #expect(stage.sessions[ana]?.isClosed == false)
        let sizes = stage.framesOfCopies.map { frame in
            var writer = WireWriter()
            frame.write(to: &writer)
            return writer.bytes.count
        }.sorted()
        let median = sizes[sizes.count / 2]
        print("a replicated move: median \(median) bytes, p99 \(sizes[sizes.count * 99 / 100])")
        #expect(median <= 72)
        let record = room.room.record(at: stage.now)
        print("a room's record: \(record.count) bytes")
        #expect(record.count <= 1_024)
    }
}
