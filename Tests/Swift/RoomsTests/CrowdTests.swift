import Game
import Link
import PlayerProtocol
import Testing

@testable import Rooms

/// A server with hundreds of rooms.
@Suite struct CrowdTests {
    private let stage = Stage()

    private func create(rooms count: Int) {
        for _ in 0..<count {
            let player = stage.connect()
            stage.attach(
                player, .create(name: "P", options()), to: RoomCode(number: UInt32(player))!)
        }
    }

    @Test func `refused players do not all get in when an overload ends`() {
        create(rooms: 500)
        stage.setDelay(.milliseconds(20))
        create(rooms: 1)
        #expect(stage.manager.roomCount == 500)
        stage.wait(300)
        for _ in 0..<50 {
            stage.setDelay(.zero)
            create(rooms: 1)
        }
        #expect(stage.manager.roomCount == 512)
    }

    @Test func `the players of a lost balancer go offline a few rooms at a time`() {
        create(rooms: 100)
        stage.lose(gateway: 1)
        var offline: Int {
            stage.manager.rooms.all.values.count {
                $0.room.table.position.seats[0]?.isOnline == false
            }
        }
        stage.wait(RoomSettings.absenceMax - 1)
        #expect(offline == 0)
        stage.wait(1)
        #expect(offline == 8)
        stage.wait(RoomSettings.absenceSpreadMax)
        #expect(offline == 100)
    }
}
