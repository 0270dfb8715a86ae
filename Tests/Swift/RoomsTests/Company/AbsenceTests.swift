import Game
import JSON
import Link
import PlayerProtocol
import Testing

@testable import Rooms

@Suite struct AbsenceTests {
    /// A match in which the player on seat 1 is on turn.
    private func match(players: Int = 4, turnSeconds: Int = 0) -> TableStage {
        let stage = TableStage(players: 1, thinking: 1_400) { $0.turnSeconds = turnSeconds }
        for _ in 1..<players { stage.join() }
        stage.ask(stage[0], .start)
        stage.play { stage.room.table.turn?.seat == east && stage.room.table.turn?.kind == .play }
        stage.waitForPages()
        return stage
    }

    @Test func `a bot stands in after ten seconds and plays after 800 ms`() throws {
        let stage = match()
        let turn = stage.room.table.turn
        stage.disconnect(stage[1])
        stage.wait(9_999)
        try stage.takeOver()
        #expect(stage[0].seats[1]["stand_in"] == false)
        stage.wait(800)
        #expect(stage[0].seats[1]["stand_in"] == true && stage.room.table.turn == turn)
        stage.wait(1)
        #expect(stage.room.table.turn != turn)
        let back = stage.resume(stage[1])
        stage.play { stage.room.table.turn?.seat == east }
        #expect(back.reply["resumed"] == true && back.seats[1]["stand_in"] == true)
        stage.ask(back, .back)
        #expect(back.seats[1]["stand_in"] == false && stage.room.nextDeadline == nil)
    }

    @Test func `a missed turn brings a stand-in, and a move ends it`() {
        let stage = match(turnSeconds: 30)
        stage.wait(30_000 + TurnTimes.lagAllowanceMax)
        #expect(stage[0].seats[1]["stand_in"] == true)
        stage.play { stage.room.table.turn?.seat == east }
        stage.playOne()
        #expect(stage[0].seats[1]["stand_in"] == false)
    }

    @Test func `a player who resumes without a state gets the time left for the turn`() {
        let stage = match(turnSeconds: 30)
        stage.disconnect(stage[1])
        stage.wait(4_000)
        let reply = stage.resume(stage[1]).reply
        #expect(reply["resumed"] == true && reply["deadline_ms"] == 26_000)
    }

    @Test func `a silent socket brings a stand-in at once, and never an error`() {
        let stage = match()
        for client in [stage[1], stage[1], stage.watch()] {
            #expect(stage.ask(client, .silent) == "ok")
        }
        #expect(stage[0].events("presence").map { $0["stand_in"] } == [true])
    }

    @Test func `a late friend whose answer was lost gets the cards by resuming`() {
        let stage = match(players: 2)
        let friend = stage.watch()
        stage.sit(friend, on: west)
        stage.framesLeft = 1
        stage.admit(friend)
        #expect(friend.token != nil && friend.cards.isEmpty)
        stage.framesLeft = .max
        #expect(stage.resume(friend).cards.count == stage.position.hand?.held[3].count)
    }

    @Test func `a paused match stops at the turn of a connected player, whose move continues it`()
        throws
    {
        let stage = match(players: 2)
        for player in 0..<2 { stage.disconnect(stage[player]) }
        stage.wait(20_000)
        #expect(stage.position.isPaused && stage.room.table.turn?.seat == east)
        let back = stage.resume(stage[0])
        stage.wait(60_000)
        #expect(stage.position.isPaused && stage.room.table.turn?.seat == back.seat)
        stage.playOne()
        #expect(!stage.position.isPaused)
    }

    @Test func `without the option no bot stands in and no spectator sits down`() {
        let stage = TableStage(players: 2) { $0.hasStandIn = false }
        stage.ask(stage[0], .start)
        stage.disconnect(stage[1])
        stage.wait(600_000)
        #expect(stage[0].seats[1]["stand_in"] == false)
        #expect(stage.sit(stage.watch(), on: west) == "seats_locked")
    }

    @Test func `the match pauses while no player is present`() throws {
        let stage = match(players: 2, turnSeconds: 30)
        stage.wait(90_000)
        let turn = stage.room.table.turn
        try stage.takeOver()
        stage.wait(3_600_000)
        #expect(stage[0].state["paused"] == true && stage.room.table.turn == turn)
        stage.ask(stage[1], .back)
        #expect(
            stage[0].events("paused").last == [
                "type": "paused", "paused": false, "deadline_ms": 30_000,
            ])
        stage.wait(30_000)
        #expect(stage.room.table.turn != turn)
    }

    @Test func `a late friend gets a bot's cards, and no second hand`() throws {
        let stage = match(players: 2)
        #expect(stage.join().refusal == .roomFull)
        let friend = stage.watch()
        #expect(stage.sit(friend, on: east) == "seat_taken")
        #expect(stage.sit(friend, on: west) == "queued" && stage.admit(friend) == "ok")
        #expect(friend.cards == Set(stage.position.hand!.held[3].map(\.description)))
        #expect(stage[0].seats[3]["picture"] == 5)
        #expect(stage.sit(friend, on: north) == "seats_locked")
        let secondPage = stage.watch(key: friend.profile.key)
        #expect(stage.sit(secondPage, on: north) == "seats_locked")
        stage.send(friend, .leave)
        try stage.takeOver()
        #expect(stage.sit(secondPage, on: north) == "seats_locked")
        #expect(stage.sit(secondPage) == "joined" && secondPage.seat == west)
    }

    @Test func `an absent player's seat opens after three minutes`() throws {
        let stage = match()
        let friend = stage.watch()
        stage.disconnect(stage[1])
        stage.wait(179_999)
        let idle = stage.resume(stage[1])
        let token = idle.token
        try stage.takeOver()
        #expect(stage.sit(friend, on: east) == "seat_taken")
        stage.wait(1)
        stage.sit(friend, on: east)
        stage.framesLeft = 0
        stage.admit(friend)
        try stage.takeOver()
        #expect(friend.seat == east && friend.cards == stage.cards(of: east))
        #expect(idle.isIn && idle.seat == nil && stage.ask(idle, .back) == "not_joined")
        #expect(stage.resume(idle, token: token).refusal == .badToken)
    }
}
