import Game
import JSON
import Link
import PlayerProtocol
import Testing

@testable import Rooms

/// What operators see of rooms, and their notices to players.
@Suite struct ListingTests {
    @Test func `the listing shows a room's progress and number of people, and nothing else`() {
        let stage = Stage()
        #expect(stage.manager.listing.isEmpty)
        let ana = stage.connect()
        stage.attach(ana, .create(name: "Ana", options()))
        let spectator = stage.connect()
        stage.attach(spectator, .watch)
        #expect(
            stage.manager.listing == [
                RoomListing(
                    code: stage.code, holders: [stage.manager.instance], epoch: 1, awaited: nil,
                    version: stage.table.version, phase: .waiting, players: 1,
                    bots: 0, spectators: 1)
            ])
        stage.input(ana, .bots)
        let listing = stage.manager.listing
        #expect(listing.map(\.bots) == [3] && listing.map(\.players) == [1])
        #expect(listing.map(\.phase) != [.waiting])
    }

    @Test func `rooms are listed by their codes`() throws {
        let stage = Stage()
        for text in ["ZZZZZZ", "000001", "ABC234"] {
            let code = try #require(RoomCode(text))
            stage.attach(stage.connect(), .create(name: "Ana", options()), to: code)
        }
        #expect(stage.manager.listing.map(\.code.description) == ["000001", "ABC234", "ZZZZZZ"])
    }

    @Test func `an announcement reaches each member of each room once`() {
        let stage = Stage()
        let ana = stage.connect()
        stage.attach(ana, .create(name: "Ana", options()))
        let spectator = stage.connect(gateway: 2)
        stage.attach(spectator, .watch)
        let ben = stage.connect()
        stage.attach(ben, .create(name: "Ben", options()), to: RoomCode("ZZZZZZ")!)
        let version = stage.table.version
        stage.forget()
        stage.announce("Tea at five")
        for player in [ana, spectator, ben] {
            #expect(
                stage.messages(player) == [["type": "notice", "text": "Tea at five"]])
        }
        #expect(stage.table.version == version)
    }
}
