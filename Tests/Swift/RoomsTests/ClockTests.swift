import Core
import Game
import JSON
import Link
import PlayerProtocol
import Testing

@testable import Rooms

@Suite struct ClockTests {
    @Test func `a turn that runs out is played by a bot and the seat stays the player's`() throws {
        let stage = Stage()
        stage.seatFour(options(turnSeconds: 15))
        stage.play(3)
        stage.forget()
        let seat = try #require(stage.table.turn?.seat)
        let version = stage.table.version
        stage.wait(14_999 + TurnTimes.lagAllowanceMax)
        #expect(stage.table.version == version)
        stage.wait(1)
        let delivered = stage.messages(seat.index)
        #expect(delivered.map(\.brief).first?.hasPrefix("\(version + 1): played") == true)
        #expect(delivered[0].event("played")?["seat"] == .int(Int64(seat.index)))
        #expect(stage.table.position.seats[seat.index]?.isBot == false)
        #expect(stage.manager.players == 4)
        stage.wait(15_000 + TurnTimes.lagAllowanceMax)
        #expect(stage.table.version == version + 2)
    }

    @Test func `a trump that is not named in time is named by a bot`() throws {
        let stage = Stage()
        stage.seatFour(options(turnSeconds: 1))
        stage.wait(1_500)  // With the lag allowance.
        #expect(stage.received(0).last == "6: trump cards turn")
    }

    @Test func `a turn that began in a pause has its full time after it, and not more`() throws {
        let stage = Stage(thinking: 500...500)
        stage.seatWithBots(options(turnSeconds: 0))
        while stage.table.turn?.seat == south { stage.playOne() }
        var room = try #require(stage.manager.rooms[stage.code]).room
        let due = try #require(room.bots.moveAt)
        #expect(due >= stage.now + 500)
        room.postpone(by: 60_000, at: stage.now)
        #expect(room.bots.moveAt == due)
        stage.attach(stage.connect(), .create(name: "Ana", options(botsAfter: 20)), to: other)
        room = try #require(stage.manager.rooms[other]).room
        room.postpone(by: 5_000, at: stage.now + 8_000)
        #expect(room.bots.fillAt == stage.now + 25_000)
        room.postpone(by: 60_000, at: stage.now + 8_000)
        #expect(room.bots.fillAt == stage.now + 28_000)
    }

    private let other = RoomCode("ZZZZZZ")!

    @Test func `without a time limit no player's turn is played for him`() {
        let stage = Stage()
        stage.seatFour(options(turnSeconds: 0))
        #expect(stage.manager.nextDeadline == nil)
        stage.wait(24 * 3_600_000)
        #expect(stage.table.version == 5)
    }

    @Test func `a bot takes its time`() throws {
        let stage = Stage(seed: testSeed, thinking: 500...1_400)
        stage.seatWithBots(options(turnSeconds: 0))
        var waits: [Duration] = []
        while waits.count < 60, stage.table.position.isRunning {
            if stage.table.turn?.seat == south {
                stage.playOne()
                continue
            }
            let (start, version) = (stage.now, stage.table.version)
            let due = try #require(stage.manager.nextDeadline)
            let shownAt = max(start, stage.shownAt)
            stage.wait(due - start)
            #expect(stage.table.version == version + 1)
            waits.append(stage.now - shownAt)
        }
        #expect(waits.allSatisfy { (500...1_400).contains($0) }, "seed \(testSeed)")
        #expect(Set(waits).count > 10)
    }

    @Test func `a strong bot is asked for its move and its answer is played when it is due`() throws
    {
        let stage = Stage(bots: .strong, thinking: 500...500)
        stage.seatWithBots(options(turnSeconds: 10))
        while stage.botRequests.isEmpty { stage.playOne() }
        let botRequest = stage.botRequests.removeFirst()
        let (seat, move) = try #require(stage.move())
        #expect(botRequest.view.viewer == .seat(seat))
        let version = stage.table.version
        stage.botMoved(action(move), for: botRequest)
        #expect(stage.table.version == version)
        stage.wait(max(stage.now, stage.shownAt) - stage.now + 499)
        #expect(stage.table.version == version)
        stage.wait(1)
        #expect(stage.table.version == version + 1)
        #expect(stage.stopped == [])
    }

    @Test func `a strong bot whose turn ran out is stopped and its late answer is ignored`() throws
    {
        let stage = Stage(bots: .strong)
        stage.seatWithBots(options(turnSeconds: 1))
        while stage.botRequests.isEmpty { stage.playOne() }
        let botRequest = stage.botRequests[0]
        let (_, move) = try #require(stage.move())
        let version = stage.table.version
        stage.wait(1_000)
        #expect(stage.table.version == version + 1)
        #expect(stage.stopped == [stage.code])
        stage.botMoved(action(move), for: botRequest)
        stage.wait(0)
        #expect(stage.table.version == version + 1)
    }

    /// The trump and the first card of a hand carry the same mark.
    @Test(arguments: 0..<12)
    func `a late trump of a strong bot is not taken for its first card`(seed: Int) throws {
        let stage = Stage(seed: UInt64(seed), bots: .strong)
        stage.seatWithBots(options(turnSeconds: 1))
        guard stage.table.turn?.seat != south else { return }
        let botRequest = try #require(stage.botRequests.first)
        stage.wait(1_000)
        #expect(stage.botRequests.count == 2)
        let version = stage.table.version
        stage.botMoved(.trump(.spades), for: botRequest)
        stage.wait(0)
        #expect(stage.table.version == version)
    }

    @Test func `a strong bot's turn that ends with its room is stopped`() {
        let stage = Stage(bots: .strong)
        stage.seatWithBots(options(turnSeconds: 0))
        while stage.botRequests.isEmpty { stage.playOne() }
        stage.input(0, .leave)
        #expect(stage.stopped == [stage.code])
        #expect(stage.manager.roomCount == 0)
    }

    private func action(_ input: RoomInput) -> Action {
        switch input {
        case .trump(let suit): .trump(suit)
        case .play(let card, _): .play(card)
        default: preconditionFailure("not a move")
        }
    }
}

@Suite struct RoomEndTests {
    @Test func `a deserted room ends after four hours`() {
        let stage = Stage()
        stage.seatFour(options(turnSeconds: 0))
        stage.playFirstHand()
        for player in 0..<4 { stage.detach(player) }
        stage.wait(4 * 3_600_000 - 1)
        #expect(stage.manager.roomCount == 1)
        // A visitor restarts the time.
        let player = stage.resume(stage.people[0].token)
        stage.detach(player)
        stage.wait(4 * 3_600_000 - 1)
        #expect(stage.manager.roomCount == 1)
        stage.wait(1)
        #expect(stage.manager.roomCount == 0)
        #expect(stage.manager.players == 0)
        #expect(stage.received(stage.resume(stage.people[0].token)) == ["refused bad_token"])
    }

    @Test func `a room that never began ends ten minutes after the last one went away`() {
        let stage = Stage()
        let ana = stage.connect()
        stage.attach(ana, .create(name: "Ana", options(isPublic: true)))
        stage.wait(3_600_000)
        stage.detach(ana)
        stage.wait(599_999)
        #expect(stage.manager.roomCount == 1)
        stage.wait(1)
        #expect(stage.manager.roomCount == 0)
        #expect(stage.vacancies == [3, 0])
    }

    @Test func `after its match a room stays while a player is connected`() {
        let stage = Stage()
        stage.seatFour(options(target: 1))
        stage.playMatch()
        stage.forget()
        stage.wait(24 * 3_600_000)
        #expect(stage.received(0) == [] && stage.manager.roomCount == 1)
    }

    @Test func `a room without players and spectators ends at once`() {
        let stage = Stage()
        stage.seatWithBots()
        let spectator = stage.watch()
        stage.input(0, .leave)
        #expect(stage.manager.roomCount == 1)
        stage.detach(spectator)
        #expect(stage.manager.roomCount == 0)
    }

    @Test func `a code can be used again, and old tokens stay shut out`() {
        let stage = Stage()
        let ana = stage.connect()
        stage.attach(ana, .create(name: "Ana", options()))
        let token = stage.people[ana].token
        stage.input(ana, .leave)
        let ben = stage.connect()
        stage.attach(ben, .create(name: "Ben", options()))
        #expect(stage.received(ben) == ["joined seat 0 at 1"])
        #expect(stage.received(stage.resume(token)) == ["refused bad_token"])
        // Timers of the former room do not end the new one.
        stage.wait(5 * 3_600_000)
        #expect(stage.manager.roomCount == 1)
    }
}

@Suite struct TimerQueueTests {
    private let rooms = (0..<3).map { RoomCode(number: $0)! }

    @Test func `rooms come up in the order of their deadlines`() {
        var queue = TimerQueue()
        queue.schedule(rooms[0], at: 30)
        queue.schedule(rooms[1], at: 10)
        queue.schedule(rooms[2], at: nil)
        #expect(queue.nextDeadline == 10)
        #expect(queue.popDue(at: 9) == nil)
        #expect(queue.popDue(at: 40) == rooms[1])
        #expect(queue.popDue(at: 40) == rooms[0])
        #expect(queue.popDue(at: 40) == nil)
        #expect(queue.nextDeadline == nil)
    }

    @Test func `a room's earliest deadline counts, in whatever order they are scheduled`() {
        var queue = TimerQueue()
        queue.schedule(rooms[0], at: 30)
        queue.schedule(rooms[0], at: 10)
        queue.schedule(rooms[0], at: 20)
        #expect(queue.popDue(at: 10) == rooms[0])
        queue.schedule(rooms[0], at: 20)
        #expect(queue.popDue(at: 20) == rooms[0])
    }

    @Test func `a room that is forgotten and comes anew has its own deadline`() {
        var queue = TimerQueue()
        queue.schedule(rooms[0], at: 10)
        queue.forget(rooms[0])
        queue.schedule(rooms[0], at: 50)
        #expect(queue.popDue(at: 10) == rooms[0])
        #expect(queue.popDue(at: 49) == nil)
        #expect(queue.popDue(at: 50) == rooms[0])
    }
}

extension Stage {
    /// When the players' pages have shown all events.
    fileprivate var shownAt: Instant { manager.rooms[code]?.room.state.rhythm.shownAt ?? now }
}
