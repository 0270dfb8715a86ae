import Game
import JSON
import Link
import PlayerProtocol
import Testing

@testable import Rooms

@Suite struct HostTests {
    @Test func `only the host starts and arranges, and not during a match`() {
        let stage = TableStage(players: 4)
        #expect(stage[0].reply["level"] == 2 && stage[0].reply["state"]?["host"] == 0)
        let requests: [RoomRequest] = [
            .start, .remove(north), .options(options()), .arrange(SeatOrder([0, 2, 1, 3])!),
        ]
        for request in requests { #expect(stage.ask(stage[1], request) == "not_the_host") }
        #expect(stage.send(stage[1], .bots) == "not_the_host")
        #expect(stage.ask(stage.watch(), .start) == "not_joined")
        #expect(stage.ask(stage[0], .arrange(SeatOrder([1, 0])!)) == "bad_message")
        #expect(stage.ask(stage[0], .remove(south)) == "bad_message")
        #expect(stage.position.isWaiting)
        #expect(stage.ask(stage[0], .start) == "ok" && stage.position.isRunning)
        for request in requests { #expect(stage.ask(stage[0], request) == "seats_locked") }
    }

    @Test func `the role passes on from a host who does nothing, until a player acts`() {
        let stage = TableStage(players: 4)
        stage.send(stage[0], .leave)
        #expect(stage.position.hostSeat == east)
        stage.wait(59_000)
        stage.send(stage[1], .say("I can't start"))
        stage.wait(1_000)
        #expect(stage.position.hostSeat == north)
        for _ in 0..<3 {
            stage.wait(50_000)
            stage.ask(stage[2], .back)
        }
        #expect(stage.position.hostSeat == north)
        stage.wait(600_000)
        #expect(stage.position.hostSeat == west)
        #expect(stage.ask(stage[2], .start) == "ok" && stage.position.isRunning)
    }

    @Test func `a creator who has waited for long can still start`() {
        let stage = TableStage(players: 2)
        stage.wait(30_000)
        stage.ask(stage[1], .back)
        stage.wait(31_000)
        #expect(stage.position.hostSeat == east)
        #expect(stage.ask(stage[0], .start) == "ok" && stage.position.hostSeat == south)
    }

    @Test func `a full table without a host starts by itself`() {
        let stage = TableStage(players: 4) { $0.isHosted = false }
        #expect(stage.position.isRunning && stage.position.hostSeat == nil)
    }

    @Test func `a room with the default options has no host, but replays and rematches`() throws {
        let stage = TableStage(players: 4) { ($0.isHosted, $0.hasStandIn) = (false, false) }
        #expect(stage.position.isRunning && stage.ask(stage[0], .start) == "not_the_host")
        try stage.takeOver()
        #expect(stage.watch().state["options"]?["stand_in"] == false)
        stage.playMatch()
        try stage.takeOver()
        #expect(stage.ask(stage[1], .replay(hand: 1)) == "replay")
        #expect(stage[1].reply["options"]?["stand_in"] == false)
        for player in 0..<4 { stage.ask(stage[player], .again(isReady: true)) }
        #expect(stage.position.isRunning && stage[0].state["match"] == 2)
    }

    @Test(arguments: [false, true])
    func `the player seated longest replaces the host until the creator returns in time`(
        starts: Bool
    ) throws {
        let stage = TableStage(players: 3)
        stage.sit(stage[1], on: west)
        stage.disconnect(stage[0])
        stage.wait(59_999)
        try stage.takeOver()
        #expect(stage[2].state["host"] == 0)
        stage.wait(1)
        #expect(stage[2].state["host"] == 3)
        if starts { stage.ask(stage[1], .start) }
        stage.resume(stage[0])
        #expect(stage[2].state["host"] == (starts ? 3 : 0))
    }

    @Test func `a host who leaves is replaced at once`() {
        let stage = TableStage(players: 2)
        stage.send(stage[0], .leave)
        #expect(stage[1].state["host"] == 1)
    }

    @Test func `a token follows its player to another seat`() {
        let stage = TableStage(players: 4)
        stage.disconnect(stage[1])
        stage.ask(stage[0], .arrange(SeatOrder([0, 2, 3, 1])!))
        #expect(stage[2].seat == east && stage[2].names == ["P0", "P2", "P3", "P1"])
        let back = stage.resume(stage[1])
        #expect(back.seat == west && back.reply["resumed"] == false && stage[2].isIn)
        stage.resume(back)
        #expect(stage.resume(stage[1]).refusal == .badToken)
    }

    @Test func `no number of resumes reaches the tokens of the next player`() {
        let stage = TableStage(players: 2)
        for serial in UInt32(1)...3_986 {
            _ = stage.room.state.players.connect(stage[0].session, to: south, tokenSerial: serial)
        }
        var client = stage.resume(stage[0], token: stage.room.state.token(for: south))
        for _ in 0..<120 { client = stage.resume(client) }
        #expect(client.seat == south && stage[1].isIn)
    }

    @Test func `a removed player can only watch`() throws {
        let stage = TableStage(players: 2)
        stage.ask(stage[0], .remove(east))
        #expect(stage[1].messages.last?["code"] == "removed" && stage[1].closeCode == .left)
        try stage.takeOver()
        #expect(stage.join().seat == east)
        #expect(stage.resume(stage[1]).refusal == .badToken)
        #expect(stage.join(key: stage[1].profile.key).refusal == .removed)
        #expect(stage.sit(stage.watch(key: stage[1].profile.key)) == "removed")
    }

    @Test(arguments: [false, true])
    func `a seat lapses after two minutes and returns if it is free`(isTaken: Bool) throws {
        let stage = TableStage(players: 1)
        stage.disconnect(stage[0])
        stage.wait(119_999)
        #expect(stage.room.state.players.count == 1)
        stage.wait(1)
        try stage.takeOver()
        #expect(stage.room.state.players.count == 0 && !stage.room.hasEnded)
        if isTaken { stage.join() }
        let back = stage.resume(stage[0])
        #expect(isTaken ? back.refusal == .badToken : back.seat == south && back.state["host"] == 0)
    }

    @Test func `a smaller table keeps its players if they fit`() {
        let stage = TableStage(players: 3)
        stage.sit(stage[1], on: west)
        stage.send(stage[0], .bots)
        var small = options(target: 3)
        small.houseRules.players = 2
        #expect(stage.ask(stage[0], .options(small)) == "room_full")
        small.houseRules.players = 3
        #expect(!Table.hasHouseRules(snapshot: stage.room.table.snapshot(at: 0)))
        #expect(stage.ask(stage[0], .options(small)) == "ok")
        #expect(stage[1].names == ["P0", "P1", "P2"])
        #expect(
            stage[1].state["options"]?["target"] == 3
                && stage[1].state["options"]?["hosted"] == true)
        #expect(Table.hasHouseRules(snapshot: stage.room.table.snapshot(at: 0)))
    }

    @Test func `house rules or a removal take a table out of the lobby`() {
        var small = options()
        small.houseRules.players = 3
        for request in [RoomRequest.options(small), .remove(east)] {
            let stage = TableStage(players: 2) { $0.isPublic = true }
            #expect(stage.room.announcedVacancy?.freeSeats == 2)
            stage.ask(stage[0], request)
            #expect(stage.room.announcedVacancy?.freeSeats == 0)
        }
    }

    @Test func `a name is reported once`() throws {
        let stage = TableStage(players: 2)
        #expect(stage.ask(stage.watch(), .report(east)) == "ok")
        try stage.takeOver()
        #expect(stage.ask(stage[0], .report(east)) == "ok")
        #expect(stage.ask(stage[0], .report(west)) == "bad_message")
        #expect(stage.reports == ["P1"])
    }
}
