import Core
import Game
import JSON
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

/// No user gains by leaving, and none loses by a request that the user has not sent.
@Suite struct FairEndTests {
    let stage = DiskStage.single()

    private func seatInPool(_ users: Int, forfeits: Bool = false) {
        let seats = Array(Seat.all.prefix(users))
        for seat in seats {
            stage.signIn(seat.index, .matched(name: "P", seat, players: seats)) {
                $0.pool = "gold"
                $0.poolSettings.forfeits = forfeits
                $0.poolSettings.options.target = 2
                $0.poolSettings.options.turnSeconds = 20
                $0.poolSettings.options.houseRules = HouseRules(players: 2)
            }
        }
    }

    private func orderAgainstBots() {
        stage.ask(
            .order(.ofFour { $0.seats = [.user("u0"), .bot(.easy), .bot(.easy), .bot(.easy)] }))
        stage.signIn(0)
    }

    private var isPlayedOut: Bool {
        stage.results.map { $0["reason"] } == ["completed"] && stage.results[0]["winner"] != .null
    }

    @Test(arguments: [true, false], [true, false])
    func `bots finish the match of a user who leaves them or stays away`(
        isOrdered: Bool, leaves: Bool
    ) {
        if isOrdered { orderAgainstBots() } else { seatInPool(1) }
        if leaves { stage.input(0, .leave) } else { stage.disconnect(0) }
        stage.wait(leaves ? 5_000 : 620_000)
        #expect(isPlayedOut, "\(stage.results)")
    }

    @Test func `a match that one user has left is not abandoned when the other one vanishes`() {
        seatInPool(2)
        stage.input(0, .leave)
        stage.disconnect(1)
        stage.wait(300_000)
        #expect(stage.results.isEmpty)
        stage.wait(320_000)
        #expect(isPlayedOut, "\(stage.results)")
    }

    @Test func `a rematch at a pool's table waits for each user`() {
        seatInPool(2)
        stage.input(0, .table(.concede(true)))
        stage.input(1, .table(.again(isReady: true)))
        stage.wait(RoomSettings.rematchAfter * 2)
        #expect(stage.table?.position.isOver == true)
        stage.input(0, .table(.again(isReady: true)))
        #expect(stage.table?.position.isRunning == true)
    }

    @Test func `the event of a concession has the score of the result`() throws {
        seatInPool(2)
        stage.input(0, .table(.concede(true)))
        stage.wait(100)
        let table = try #require(stage.table)
        let event = try JSONValue.parse(
            ServerMessage.conceded(to: table.identity.variant.teams[1], at: table))[
                "events"]?[0]
        #expect(event?["score"] == [0, 0] && stage.results.first?["score"] == [0, 0])
    }

    @Test func `a request takes a seat from another session only when it is confirmed`() throws {
        seatInPool(2, forfeits: true)
        let first = stage.players[0].session
        stage.players[0].profile.confirmation = .missing
        stage.attach(0, .quick(name: "P", isNew: false))
        #expect(stage.players[0].isContested && stage.room?.players.seat(of: first) == Seat.all[0])
        stage.players[0].profile.confirmation = .given
        stage.attach(0, .quick(name: "P", isNew: false))
        #expect(stage.room?.players.seat(of: stage.players[0].session) == Seat.all[0])
    }

    @Test func `a sign of life takes no place from a session that has come after the question`() {
        var contests = Contests(countMax: 8)
        let (first, late, latest) = (SessionID(1), SessionID(2), SessionID(3))
        let questions = [
            contests.needsSign(of: late, with: .missing, against: first),
            contests.needsSign(of: latest, with: .missing, against: first),
            contests.needsSign(of: latest, with: .given, against: first),
            contests.needsSign(of: late, with: .given, against: latest),
            contests.needsSign(of: late, with: .given, against: latest),
        ]
        #expect(questions == [true, true, false, true, false])
    }

    @Test func `a user who is offline returns without a confirmation`() {
        seatInPool(2, forfeits: true)
        stage.disconnect(0)
        stage.players[0].profile.confirmation = .missing
        stage.attach(0, .join(name: "P", nil))
        #expect(stage.room?.players.seat(of: stage.players[0].session) == Seat.all[0])
    }

    @Test func `no clock runs if no user returns after a balancer's fault`() {
        seatInPool(2, forfeits: true)
        stage.loseGateway()
        stage.wait(300_000)
        #expect(stage.table?.position.seats[0]?.isOnline == false && stage.results.isEmpty)
        #expect(Seat.all.allSatisfy { stage.room?.site?.attendance[$0].clock == ChessClock() })
    }

    @Test(arguments: [false, true])
    func `a turn gets back the time in which the user's balancer was out of reach`(
        hasGivenUp: Bool
    ) throws {
        seatInPool(2, forfeits: true)
        let seat = try #require(stage.table?.turn?.seat)
        stage.wait(15_000)
        let before = try #require(stage.table?.remaining(at: stage.now.tableTime))
        stage.loseGateway()
        stage.wait(26_000)
        if hasGivenUp { stage.withdraw(seat.index) }
        stage.signIn(seat.index)
        let after = try #require(stage.table?.remaining(at: stage.now.tableTime))
        #expect((before...before + 1_000).contains(after))
        #expect(stage.room?.site?.attendance.isOverdue == false)
        #expect(stage.room?.site?.attendance[seat].clock == ChessClock())
    }
}
