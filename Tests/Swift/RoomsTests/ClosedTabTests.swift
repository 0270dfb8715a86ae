import Core
import Game
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

extension Stage {
    /// The four players of `seatFour` play until the second deal.
    func playFirstHand() {
        while table.position.handNumber == 1, let turn = table.turn {
            let card = table.view(for: .seat(turn.seat)).legalPlays.lowest
            input(turn.seat.index, card.map { .play($0, nil) } ?? .trump(.spades))
        }
    }

    /// A player starts a match with bots in a room of its own.
    fileprivate func playAlone(in code: String) -> Int {
        let player = connect()
        attach(player, .create(name: "Ana", options(turnSeconds: 0)), to: RoomCode(code))
        input(player, .bots)
        return player
    }

    fileprivate var codes: [String] { manager.rooms.sorted().map(\.code.description) }
}

@Suite struct ClosedTabTests {
    @Test func `a disconnected player counts as present for fifteen seconds`() {
        let stage = Stage()
        stage.seatFour(options(turnSeconds: 0))
        stage.detach(0)
        stage.wait(1_000)
        stage.detach(1)
        stage.wait(13_999)
        #expect(stage.manager.players == 4)
        stage.wait(1)
        #expect(stage.manager.players == 3)
        stage.wait(1_000)
        #expect(stage.manager.players == 2 && stage.manager.heldSeats == 4)
        _ = stage.resume(stage.people[0].token)
        #expect(stage.manager.players == 3)
    }

    @Test func `a player whose socket closed while the link was down goes offline`() {
        let stage = Stage()
        stage.seatFour(options(turnSeconds: 0))
        stage.lose(gateway: 2)
        stage.detach(1)
        stage.wait(RoomSettings.absenceMax)
        #expect(stage.table.position.seats[1]?.isOnline == false)
    }

    @Test func `a player who is sent away for having missed too much goes offline`() {
        let stage = Stage()
        stage.seatFour(options(turnSeconds: 0))
        stage.lose(gateway: 2)
        for _ in 0..<TableHistory.Limits.entriesMax { stage.input(0, .say("hello")) }
        let rejoin = Rejoin(viewer: .seat(east), roomInstance: stage.table.instance, version: 1)
        stage.attach(1, .rejoin(rejoin))
        #expect(stage.table.position.seats[1]?.isOnline == false)
    }

    @Test func `the successor gets a copy in which a closed page no longer counts`() throws {
        let stage = Stage()
        stage.detach(stage.playAlone(in: "ABC234"))
        let revision = stage.manager.rooms[stage.code]?.room.state.audience.revision
        stage.wait(15_000)
        let room = try #require(stage.manager.rooms[stage.code]?.room)
        #expect(room.state.audience.revision != revision)
        var copy = try Room(
            record: room.record(at: stage.now), revision: 1, settings: stage.manager.settings,
            now: 0)
        var (effects, generator) = ([RoomEffect](), SplitMix64(seed: 0))
        copy.finish(reportsResults: false, using: &generator, effects: &effects)
        #expect(copy.occupancy.present == 0)
        #expect(copy.expiry.deadline(of: copy.state) == .origin + .milliseconds(600_000 - 15_000))
    }

    @Test func `a full server ends its longest-deserted room for each new player`() {
        let stage = Stage(capacity: 3)
        let people = ["AAAAAA", "BBBBBB", "CCCCCC"].map(stage.playAlone)
        for player in [people[1], people[0]] {
            stage.detach(player)
            stage.wait(1_000)
        }
        let early = stage.connect()
        stage.attach(early, .create(name: "Bo", options()))
        #expect(stage.received(early) == ["refused overloaded"], "the pages may be reloading")
        stage.wait(15_000)
        stage.attach(early, .join(name: "Bo", nil), to: RoomCode("CCCCCC"))
        #expect(stage.received(early) == ["refused room_full"] && stage.codes.count == 3)
        _ = stage.playAlone(in: "DDDDDD")
        #expect(stage.codes == ["AAAAAA", "CCCCCC", "DDDDDD"])
        _ = stage.playAlone(in: "EEEEEE")
        #expect(stage.codes == ["CCCCCC", "DDDDDD", "EEEEEE"] && stage.manager.freeCapacity == 0)
    }

    @Test func `a spectator does not keep a deserted room on a full server`() {
        let stage = Stage(capacity: 1)
        stage.detach(stage.playAlone(in: "ABC234"))
        let spectator = stage.watch()
        stage.wait(15_000)
        _ = stage.playAlone(in: "BBBBBB")
        #expect(stage.received(spectator).suffix(2) == ["notice", "closed 1000"])
    }

    @Test func `closed pages at a table that still plays keep no player out`() {
        let stage = Stage(capacity: 4)
        stage.seatFour(options(turnSeconds: 0))
        for player in 1..<4 { stage.detach(player) }
        stage.wait(15_000)
        _ = stage.playAlone(in: "BBBBBB")
        #expect(stage.codes == ["ABC234", "BBBBBB"])
    }

    @Test(arguments: [0, 5])
    func `a room that is left in its first hand ends after ten minutes`(turnSeconds: Int) {
        let stage = Stage()
        stage.seatFour(options(target: 25, turnSeconds: turnSeconds))
        for player in 0..<4 { stage.detach(player) }
        stage.wait(599_999)
        #expect((stage.table.position.handNumber > 1) == (turnSeconds > 0))
        stage.wait(1)
        #expect(stage.manager.roomCount == 0)
    }
}
