import Core
import FaultInjection
import Game
import JSON
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

@Suite struct ForfeitTests {
    let stage = DiskStage.single()

    private static func order(players: Int = 4, turnSeconds: Int = 30) -> MatchOrder {
        .ofFour {
            ($0.onAbsence, $0.options.turnSeconds) = (.forfeit, turnSeconds)
            ($0.seats, $0.options.houseRules) = (
                Array($0.seats.prefix(players)), HouseRules(players: players)
            )
        }
    }

    private func playUntilTurn(of seat: Int) {
        while let turn = stage.table?.turn, turn.seat.index != seat { stage.move() }
        stage.waitForPages()
    }

    private func playToEnd() {
        while let table = stage.table, let turn = table.turn, stage.results.isEmpty {
            if table.position.isPlayedByBot(turn.seat) { stage.wait(500) } else { stage.move() }
        }
        stage.wait(100)
    }

    private func startThree(target: Int = 1) {
        var order = Self.order(players: 3)
        order.options.target = target
        stage.ask(.order(order))
        for player in 0..<3 { stage.signIn(player) }
    }

    /// One user makes no move from some point on, and does anything else that the protocol allows. The
    /// others move in time, and reload their pages.
    @Test(arguments: 0..<24)
    func `a user who stops moving loses within the stated time, and no other one forfeits`(
        round: Int
    ) throws {
        var random = SplitMix64(seed: TestSeed.value &+ UInt64(round))
        let (players, turnSeconds) = (2 + round % 3, [0, 2, 30, 120][round % 4])
        let cheat = Int.random(in: 0..<players, using: &random)
        stage.ask(.order(Self.order(players: players, turnSeconds: turnSeconds)))
        for player in 0..<players { stage.signIn(player) }
        let turnTime = Duration.seconds(turnSeconds == 0 ? 600 : turnSeconds)
        var (waited, fairMoves) = (Duration.milliseconds(0), round % 2)
        while let turn = stage.table?.turn, stage.table?.position.seats[cheat]?.isBot == false {
            guard turn.seat.index == cheat, fairMoves == 0 else {
                if turn.seat.index == cheat { fairMoves -= 1 }
                if Int.random(in: 0..<4, using: &random) == 0 {
                    stage.disconnect(turn.seat.index)
                    stage.wait(1_000)
                    stage.signIn(turn.seat.index)
                }
                stage.move()
                continue
            }
            stage.waitForPages()
            let start = stage.now
            switch Int.random(in: 0..<100, using: &random) {
            case 0: stage.input(cheat, .leave)
            case 1..<20: stage.disconnect(cheat)
            case 20..<40:
                stage.signIn(cheat)
            case 40..<60: stage.input(cheat, .table(.back))
            case 60..<70: stage.input(cheat, .table(.silent))
            case 70..<80: stage.input(cheat, .table(.again(isReady: true)))
            default: stage.input(cheat, .play(Card(rawValue: 0)!, TurnMark(hand: 9, ply: 0)))
            }
            let end =
                stage.now
                + .milliseconds(
                    Int64.random(
                        in: 0...max(12_000, turnTime.wholeMilliseconds / 10), using: &random))
            while stage.now < end, stage.table?.turn == turn,
                stage.table?.position.seats[cheat]?.isBot == false
            { stage.wait(500) }
            waited += stage.now - start
            try #require(waited <= turnTime + TurnTimes.lagAllowanceMax + .seconds(60) + 600)
        }
        playToEnd()
        let result = try #require(stage.results.first)
        #expect(players == 3 || result["reason"] == "forfeit")
        #expect(stage.forfeiters == [cheat])
        #expect(result["winner"] != result["seats"]?[cheat]?["team"])
        #expect(players == 3 || result["winner"] != .null)
        #expect(try MatchRecord(of: result) != nil)
    }

    @Test func `without forfeits, a missed turn halves the next one, until the user moves`() {
        stage.startOrdered(.ofFour { $0.options.turnSeconds = 40 })
        var limits: [Int64] = []
        for isMissed in [true, true, false, false] {
            playUntilTurn(of: 1)
            let left = Duration.milliseconds(stage.table?.remaining(at: stage.now.tableTime) ?? 0)
            limits.append((left.wholeMilliseconds + 500) / 1_000)
            if isMissed {
                stage.wait(left + 1 + (limits.count == 1 ? TurnTimes.lagAllowanceMax : 0))
            } else {
                stage.move()
            }
            stage.input(1, .table(.back))
        }
        #expect(limits == [40, 20, 10, 40])
    }

    @Test func `a user who returns without sending back plays on`() throws {
        stage.startOrdered(Self.order())
        playUntilTurn(of: 0)
        stage.disconnect(1)
        stage.wait(12_000)
        let claim = try #require(stage.tokens.open(stage.players[1].token))
        stage.attach(1, .resume(claim, version: 0))
        while stage.table?.position.isRunning == true {
            stage.wait(4_000)
            stage.move()
        }
        #expect(stage.results.first?["reason"] == "completed")
        #expect(stage.results.first?["seats"]?[1]?["bot_moves"] == 0)
    }

    @Test func `a user who reloads at the end of the wait has come`() {
        stage.ask(.order(Self.order(players: 2)))
        stage.signIn(0)
        stage.wait(58_000)
        stage.disconnect(0)
        stage.signIn(1)
        stage.wait(3_000)
        stage.signIn(0)
        #expect(stage.results.isEmpty && stage.table?.position.isRunning == true)
    }

    @Test func `all players see the countdown, and its end`() throws {
        stage.ask(.order(Self.order(turnSeconds: 0)))
        for player in 0..<4 { stage.signIn(player) }
        playUntilTurn(of: 1)
        stage.disconnect(1)
        stage.wait(10_000)
        func latest(_ player: Int) throws -> JSONValue {
            try JSONValue.parse(stage.players[player].latest)
        }
        #expect(try latest(2)["seats"] == [["seat": 1, "in_ms": 60_000]])
        #expect(try latest(0) == latest(2))
        stage.wait(5_000)
        stage.signIn(1)
        #expect(try latest(2)["seats"] == [])
        #expect(try (54_000...55_000).contains(latest(2)["banks_ms"]?[1]?.int ?? 0))
    }

    private func startTwo(waitingFor seat: Int) {
        stage.ask(.order(Self.order(players: 2)))
        for player in 0..<2 { stage.signIn(player) }
        playUntilTurn(of: seat)
    }

    @Test func `the user who stalls forfeits, and not the one who has lost the network`() {
        startTwo(waitingFor: 0)
        stage.disconnect(1)
        stage.wait(100_000)
        #expect(stage.forfeiters == [0] && stage.results.first?["winner"] == 1)
    }

    @Test func `a quitter forfeits although the opponent goes offline just before`() {
        startTwo(waitingFor: 0)
        stage.disconnect(0)
        stage.wait(10_000 + 15_000)
        stage.disconnect(1)
        stage.wait(46_000)
        #expect(stage.forfeiters == [0] && stage.results.first?["winner"] == 1)
    }

    @Test func `an outage that reaches the users some seconds apart costs no stake`() {
        startTwo(waitingFor: 0)
        stage.disconnect(0)
        stage.wait(8_000)
        stage.disconnect(1)
        stage.wait(620_000)
        #expect(stage.forfeiters == [] && stage.results.first?["reason"] == "abandoned")
    }

    @Test func `the site sets the time bank, and the record shows how it ran out`() throws {
        var order = Self.order(players: 2, turnSeconds: 0)
        order.terms.timeBank = .seconds(5)
        stage.ask(.order(order))
        for player in 0..<2 { stage.signIn(player) }
        stage.move()
        let late = try #require(stage.table?.turn?.seat.index)
        stage.wallClock += 30
        stage.ask(.get)
        stage.disconnect(late)
        stage.wait(15_200)
        let result = try #require(stage.results.first)
        let file = try #require(try MatchRecord(of: result)).file(result: result.bytes)
        let header = try #require(try JSONValue.parse(file, depthMax: 32)[0])
        let times = header["unfinished"]?[0]?["events"]?.array?.compactMap { $0["at"] }
        #expect(times == ["2023-11-14T22:13:20Z"])
        let clocks = try #require(header["clocks"]?.array)
        #expect(clocks.map { [$0["running"], $0["left_ms"]] } == [[true, 5_000], [false, 0]])
        #expect(clocks.allSatisfy { $0["seat"]?.int == late && $0["moves"] == 1 })
        #expect(clocks[0]["at"] == "2023-11-14T22:13:50Z")
    }

    @Test(arguments: [true, false])
    func `a user who returns after the end is told who has forfeited and why`(leaves: Bool) throws {
        let (stage, _, _) = DiskStage.cluster()
        stage.startOrdered(Self.order(turnSeconds: 0))
        while stage.table?.turn?.seat.index != 1 { stage.move() }
        stage.disconnect(0)
        if leaves { stage.input(1, .leave) } else { stage.disconnect(1) }
        stage.wait(71_000)
        stage.kill(stage.owner)
        stage.agree()
        stage.wait(300_000)
        for player in 0..<2 {
            stage.signIn(player)
            let result = try JSONValue.parse(stage.players[player].latest)["result"]
            #expect(result?["winner"] == 0 && result?["match"] == "m1")
            #expect(
                result?["forfeits"] == [
                    ["seat": 1, "name": "P1", "cause": leaves ? "left" : "time"]
                ])
        }
        stage.signIn(4)
        #expect(stage.players[4].refusal == .matchOver)
        stage.wait(400_000)
        #expect(stage.room == nil)
    }

    @Test func `no user's concession decides between another user and a bot`() {
        var order = Self.order(players: 3)
        order.seats[2] = .bot(.easy)
        stage.ask(.order(order))
        for player in 0..<2 { stage.signIn(player) }
        stage.input(0, .table(.concede(true)))
        #expect(stage.table?.position.isRunning == true)
        stage.input(1, .table(.concede(true)))
        stage.wait(100)
        #expect(stage.results.first?["winner"] == 2)
    }

    @Test func `a user who leaves forfeits even while an opponent is away`() {
        stage.startOrdered(Self.order())
        stage.disconnect(1)
        stage.wait(11_000)
        stage.input(0, .leave)
        stage.wait(100)
        #expect(stage.forfeiters == [0] && stage.results.first?["winner"] == 1)
    }

    @Test func `of three players, two play on after a forfeit, and the third can't return`() throws
    {
        startThree(target: 2)
        stage.input(2, .leave)
        stage.signIn(2)
        let told = try JSONValue.parse(stage.players[2].latest)["result"]
        #expect(told?["seat"] == 2 && told?["final"] == false && stage.results.isEmpty)
        #expect(stage.table?.position.seats[2]?.isBot == true)
        playToEnd()
        let result = try #require(stage.results.first)
        #expect(result["reason"] == "completed" && [0, 1].contains(result["winner"]))
        #expect(try stage.forfeiters == [2] && MatchRecord(of: result) != nil)
    }

    @Test func `of three players, one without time is sent away, and the second forfeit decides`() {
        startThree()
        playUntilTurn(of: 0)
        stage.wait(93_000)
        #expect(stage.players[0].notices == ["forfeit"] && stage.results.isEmpty)
        stage.input(1, .leave)
        stage.wait(100)
        #expect(stage.forfeiters == [0, 1] && stage.results.first?["winner"] == 2)
    }

    /// The user leaves when one trick is missing to the win.
    @Test func `a forfeited seat does not win, whatever its cards are`() throws {
        var prevented = 0
        for round in 0..<12 {
            let stage = DiskStage.single()
            stage.ask(.order(Self.order(players: 3)))
            for player in 0..<3 { stage.signIn(player) }
            var generator = SplitMix64(seed: UInt64(round))
            var winner: Int?
            while winner == nil, var next = stage.table, let turn = next.turn {
                let move = Bot(.easy).choose(next.view(for: .seat(turn.seat)), using: &generator)
                try next.apply(try #require(move), by: turn.seat, at: 0)
                if case .over(let team) = next.position.phase { winner = team.index }
                if let winner { stage.input(winner, .leave) }
                if case .play(let card) = move {
                    stage.input(turn.seat.index, .play(card, turn.mark))
                }
                if case .trump(let suit) = move { stage.input(turn.seat.index, .trump(suit)) }
            }
            guard let result = stage.results.first else { continue }
            prevented += 1
            #expect(result["reason"] == "forfeit" && result["winner"] == .null)
            #expect(try stage.forfeiters == [winner] && MatchRecord(of: result) != nil)
            #expect(stage.players.count { $0.notices == ["forfeit"] } == 2)
        }
        #expect(prevented > 0)
    }

    @Test func `no concession makes a forfeited seat the winner`() {
        startThree(target: 7)
        while stage.table?.position.handNumber == 1 { stage.move() }
        let leader =
            (0..<3).first {
                stage.table?.position.score[Variant(HouseRules(players: 3)).teams[$0]] != 0
            } ?? 0
        stage.input(leader, .leave)
        stage.input((leader + 1) % 3, .table(.concede(true)))
        stage.wait(100)
        #expect(stage.results.first?["winner"]?.int == (leader + 2) % 3)
    }

    @Test func `of three players, one who is away does not lose by another one's concession`() {
        stage.ask(.order(Self.order(players: 3)))
        for player in 0..<3 { stage.signIn(player) }
        stage.disconnect(1)
        stage.wait(11_000)
        stage.input(0, .table(.concede(true)))
        #expect(stage.table?.position.isRunning == true)
    }

    @Test func `a failover neither refills a time bank nor uses it up`() {
        let (stage, _, _) = DiskStage.cluster()
        stage.startOrdered(Self.order(turnSeconds: 0))
        while stage.table?.turn?.seat.index != 1 { stage.move() }
        stage.disconnect(1)
        stage.wait(10_000 + 40_000)
        stage.kill(stage.owner)
        stage.wait(100_000)
        stage.agree()
        for player in [0, 2, 3] { stage.signIn(player) }
        stage.wait(19_000)
        #expect(stage.results.isEmpty)
        stage.wait(3_000)
        #expect(stage.forfeiters == [1] && stage.results.first?["record"]?.string != nil)
    }

    @Test func `a user who returns while the room waits for its successor has lost no time`() {
        let (stage, _, servers) = DiskStage.cluster()
        stage.startOrdered(Self.order(turnSeconds: 0))
        while stage.table?.turn?.seat.index != 1 { stage.move() }
        stage.disconnect(1)
        stage.wait(10_000)
        let successor = servers.first { $0 !== stage.owner }!
        stage.kill(successor)
        stage.wait(100_000)
        stage.signIn(1)
        stage.agree()
        stage.disconnect(1)
        stage.wait(10_000 + 55_000)
        #expect(stage.results.isEmpty)
    }

    /// Each arrival needs a commit, which takes 250 ms, and the next one is there before its end.
    @Test func `a user who keeps the room busy does not stop the clock`() {
        stage.startOrdered(Self.order(turnSeconds: 5))
        playUntilTurn(of: 1)
        let node = stage.owner
        var writes = 0
        stage.onRound = {
            node.isHanging = writes == 0
            writes = 0
        }
        stage.signIn(1)
        let end = stage.now + .seconds(5 + 3 + 60 + 2)
        while stage.now < end, stage.players[1].notices.isEmpty {
            stage.signIn(1)
            writes = 1
            stage.wait(100)
            #expect(
                node.server?.manager.rooms[stage.code]?.pendingSince != nil
                    || stage.now > end - 5_000)
        }
        stage.onRound = { node.isHanging = false }
        stage.wait(100)
        #expect(stage.players[1].notices.first == "forfeit" && stage.forfeiters == [1])
    }

    @Test func `no time runs while the server has lost all its gateways`() {
        stage.ask(.order(Self.order()))
        stage.owner.server?.handle(.gatewayDown(GatewayID(1)), now: stage.now)
        for _ in 0..<100 {
            stage.wait(1_000)
            let now = stage.now
            stage.owner.server?.handle(.report(cpuPermille: 0), now: now)
        }
        #expect(stage.results.isEmpty)
        stage.owner.server?.handle(.gatewayUp(GatewayID(1)), now: stage.now)
        stage.wait(60_000)
        #expect(stage.results.first?["reason"] == "no_show")
    }

    @Test func `a user who faces bots can't pause the match for ever`() {
        stage.ask(
            .order(
                .ofFour {
                    ($0.onAbsence, $0.options.turnSeconds) = (.forfeit, 30)
                    $0.seats = [.user("u0"), .bot(.easy), .bot(.easy), .bot(.easy)]
                }))
        for _ in 0..<60 where stage.results.isEmpty {
            stage.signIn(0)
            stage.wait(5_000)
            stage.disconnect(0)
            stage.wait(11_000)
        }
        #expect(stage.forfeiters == [0])
    }
}
