import Core
import Game
import JSON
import Link
import PlayerProtocol
import Testing

@testable import Rooms

@Suite struct TurnTimeTests {
    private func match(players: Int = 4, seconds: Int = 30, isPublic: Bool = true) -> TableStage {
        // With such fast bots, no turn waits for the page. `RhythmTests` adds that wait.
        let stage = TableStage(players: players, thinking: 200) {
            ($0.target, $0.turnSeconds, $0.isPublic) = (7, seconds, isPublic)
        }
        stage.ask(stage[0], .start)
        return stage
    }

    /// Plays until the first player is on turn, and returns the time that the client was given.
    @discardableResult
    private func ownTurn(_ stage: TableStage) -> Int? {
        stage.play { stage.room.table.turn?.seat == stage[0].seat }
        return stage[0].events("turn").last?["deadline_ms"]?.int
    }

    /// Whether the player still has the turn this long after its deadline.
    private func keepsTurn(_ stage: TableStage, for lag: Duration) throws -> Bool {
        let turn = stage.room.table.turn
        stage.wait(
            .milliseconds(try #require(stage.room.table.remaining(at: stage.now.tableTime))) + lag)
        return stage.room.table.turn == turn
    }

    @Test(arguments: [false, true])
    func `late moves count until they have used up the reserve`(isPublic: Bool) throws {
        let stage = match(isPublic: isPublic)
        for lag: Duration in [1_500, 1_000, 499] {
            #expect(ownTurn(stage) == 30_000)
            #expect(try keepsTurn(stage, for: lag))
            stage.playOne()
            #expect(stage[0].reply["type"] == "ok" && stage[0].seats[0]["stand_in"] == false)
            try stage.takeOver()
        }
        ownTurn(stage)
        #expect(try !keepsTurn(stage, for: 1))
    }

    @Test func `a missed turn empties the reserve, and moves in time restore it slowly`() throws {
        let stage = match()
        ownTurn(stage)
        #expect(try !keepsTurn(stage, for: 3_000))
        stage.ask(stage[0], .back)
        for _ in 0..<4 {
            ownTurn(stage)
            stage.playOne()
        }
        ownTurn(stage)
        #expect(try keepsTurn(stage, for: 999) && !keepsTurn(stage, for: 1))
    }

    @Test func `the reserve is at most half a turn, however many moves came in time`() throws {
        let stage = match(seconds: 2)
        stage.play { stage.position.handNumber == 2 }
        ownTurn(stage)
        #expect(try keepsTurn(stage, for: 999) && !keepsTurn(stage, for: 1))
    }

    @Test func `a move that comes too late still ends the stand-in`() throws {
        let stage = match()
        stage.play { stage.room.table.turn?.seat == stage[0].seat && stage[0].cards.count == 12 }
        let mark = stage.room.table.turn?.mark
        #expect(try !keepsTurn(stage, for: 3_000) && stage[0].seats[0]["stand_in"] == true)
        let card = try #require(stage[0].cards.first.flatMap { Card($0) })
        #expect(stage.send(stage[0], .play(card, mark)) == "stale")
        #expect(stage[0].seats[0]["stand_in"] == false)
    }

    @Test(arguments: [false, true])
    func `among strangers, each missed turn halves the next despite back`(isPublic: Bool) throws {
        let stage = match(isPublic: isPublic)
        var times: [Int?] = []
        for round in 0..<5 {
            times.append(ownTurn(stage))
            #expect(try !keepsTurn(stage, for: round == 0 ? 3_000 : 0))
            stage.ask(stage[0], .back)
            try stage.takeOver()
        }
        let halved = [30_000, 15_000, 7_500, 5_000, 5_000]
        #expect(times == (isPublic ? halved : halved.map { _ in 30_000 }))
        ownTurn(stage)
        stage.playOne()
        #expect(ownTurn(stage) == 30_000)
    }

    @Test(arguments: [false, true])
    func `a short turn follows the staller back to the seat, and no newcomer`(isSame: Bool) throws {
        let stage = match(players: 2)
        ownTurn(stage)
        #expect(try !keepsTurn(stage, for: 3_000))
        stage.send(stage[0], .leave)
        let next = stage.watch(key: isSame ? stage[0].profile.key : nil)
        stage.sit(next, on: Seat.all[0])
        stage.play { next.seat != nil && stage.room.table.turn?.seat == next.seat }
        let time = stage.room.table.remaining(at: stage.now.tableTime)
        #expect(time == (isSame ? 15_000 : 30_000))
    }
}
