import Game
import JSON
import Link
import PlayerProtocol
import Testing

@testable import Rooms

@Suite struct RematchTests {
    @Test func `each rematch starts when all are ready and has new deals`() {
        let stage = TableStage(players: 2)
        #expect(stage.ask(stage[0], .again(isReady: true)) == "not_started")
        let firstToken = stage[1].token
        for _ in 0..<3 {
            stage.playMatch()
            stage.ask(stage[1], .again(isReady: true))
            #expect(
                stage[0].events("ready").last == [
                    "type": "ready", "seats": [1], "starts_ms": 30_000,
                ])
            stage.ask(stage[0], .again(isReady: true))
            #expect(stage.position.isRunning)
        }
        #expect(Set(stage[1].events("deal").map { $0["commitment"]?.string }).count == 4)
        #expect(stage.resume(stage[1], token: firstToken).seat == east)
    }

    @Test func `after 30 seconds bots stand in, and spectators get the free seats in order`() throws
    {
        let stage = TableStage(players: 4)
        stage.ask(stage[0], .start)
        let line = (0..<9).map { _ in stage.watch() }
        #expect(
            line.reversed().map { stage.sit($0) } == Array(repeating: "queued", count: 8) + [
                "room_full"
            ])
        #expect(line[1].reply["position"] == 8)
        stage.disconnect(line[7])
        for player in [2, 3] { stage.send(stage[player], .leave) }
        stage.playMatch()
        stage.ask(stage[0], .again(isReady: true))
        stage.wait(29_999)
        try stage.takeOver()
        #expect(stage.position.isOver)
        stage.wait(1)
        #expect(stage[0].names == ["P0", "P1", "P12", "P10"])
        #expect(line[6].seat == west)
        #expect(stage[0].seats.map { $0["stand_in"] } == [false, true, false, false])
    }

    @Test(arguments: [RoomRequest.again(isReady: false), .arrange(SeatOrder([0, 1, 2, 3])!)])
    func `the countdown can be stopped, and the room lasts while players are connected`(
        request: RoomRequest
    ) {
        let stage = TableStage(players: 2)
        stage.playMatch()
        stage.ask(stage[0], .again(isReady: true))
        stage.ask(stage[0], request)
        stage.wait(3_600_000)
        #expect(!stage.position.isRunning && !stage.room.hasEnded)
        #expect(stage.ask(stage[1], .replay(hand: 1)) == "replay")
        for client in stage.clients { stage.disconnect(client) }
        stage.wait(600_000)
        #expect(stage.room.hasEnded)
    }

    @Test(arguments: [2, 3, 4])
    func `a replay has the events of each hand and opens its commitment`(players: Int) throws {
        let stage = TableStage(players: 1) { ($0.target, $0.houseRules.players) = (4, players) }
        stage.playMatch()
        let earlier = stage[0].messages.count
        stage.ask(stage[0], .again(isReady: true))
        stage.play { stage.position.handNumber == 2 }
        #expect(stage.ask(stage[0], .replay(hand: 1)) == "no_replay")
        stage.playMatch()
        try stage.takeOver()
        let (spectator, hands) = (stage.watch(), stage.position.handNumber)
        var replayed: [JSONValue] = []
        for hand in 1...hands {
            #expect(stage.ask(spectator, .replay(hand: hand)) == "replay")
            let reply = spectator.reply
            #expect(reply["hands"]?.int == hands && reply["match"] == 2)
            #expect(Set(reply.events.filter(\.isCards).map { $0["seat"]?.int }).count == players)
            let seed = Seed(bytes: Hex.decode(reply.event("hand")!["reveal"]!["seed"]!.string!)!)!
            let commitment = Commitment(seed: seed, room: stage.room.state.code, hand: hand)
            #expect(reply.event("deal")?["commitment"]?.string == Hex.encode(commitment.bytes))
            let summary = spectator.state["hands"]?[hand - 1]
            #expect(summary?["trump"] == reply.event("trump")?["suit"])
            #expect(summary?["points"] == reply.event("hand")?["points"])
            replayed += reply.events
        }
        let isCompared = { (event: JSONValue) in
            ["hakem", "deal", "trump", "drew", "played", "trick", "hand"].contains(
                event["type"]!.string!)
        }
        #expect(
            replayed.filter(isCompared)
                == stage[0].messages[earlier...].flatMap(\.events).filter(isCompared))
        for hand in [0, hands + 1] {
            #expect(stage.ask(spectator, .replay(hand: hand)) == "no_replay")
        }
    }
}
