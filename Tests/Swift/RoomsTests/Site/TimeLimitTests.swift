import Core
import Game
import JSON
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

/// Each team has 60 s of a match to 25 points.
@Suite struct TimeLimitTests {
    private let stage = DiskStage.single()

    init() {
        stage.startOrdered(
            .ofFour {
                ($0.options.target, $0.options.turnSeconds, $0.onAbsence) = (25, 30, .forfeit)
                $0.terms.timeLimit = .seconds(120)
                $0.terms.timeBank = .seconds(600)
            })
    }

    private var team: Int? { stage.table?.turn.map { $0.seat.index % 2 } }
    private var score: [Int] { stage.room?.table.playedScore ?? [] }

    /// Plays until the next deal. The team `slow` needs 10 s for each move while it has time.
    private func playHand(slow: Set<Int> = []) {
        let hand = stage.table?.position.handNumber
        while let team, stage.table?.position.handNumber == hand {
            if slow.contains(team), spent(team) < .seconds(60) { stage.wait(10_000) }
            stage.move()
        }
        stage.wait(200)
    }

    private func spent(_ team: Int) -> Duration {
        stage.room?.site?.shares[Team(rawValue: UInt8(team))!] ?? .zero
    }

    @Test func `when both teams have used their time, the hand is finished and the leader wins`()
        throws
    {
        playHand(slow: [0, 1])
        let result = try #require(stage.results.first)
        #expect(result["reason"] == "time_limit" && result["hands"]?.array?.count == 1)
        #expect(result["winner"] == result["hands"]?.array?.first?["winner"])
        #expect(stage.players.allSatisfy { $0.notices == ["time_limit"] })
        #expect(try MatchRecord(of: result) != nil)
    }

    @Test func `a leader who stalls gains nothing, and loses once the others are ahead`() throws {
        playHand()
        let leader = score[0] > score[1] ? 0 : 1
        repeat {
            playHand(slow: [leader])
        } while stage.table != nil
            && score[leader] >= score[1 - leader] && stage.table?.position.isRunning == true
        let result = try #require(stage.results.first)
        #expect(spent(leader) >= .seconds(60))
        #expect(result["reason"] == "time_limit" && result["winner"]?.int == 1 - leader)
    }

    @Test func `a turn in which all users were gone costs no team its time`() throws {
        let waiting = try #require(team)
        for player in stage.players.indices { stage.disconnect(player) }
        stage.wait(45_000)
        stage.resumeAll()
        stage.move()
        #expect(spent(waiting) == .zero)
    }

    @Test func `a winner whom the site removes after the end has not forfeited`() throws {
        playHand(slow: [0, 1])
        var revocations = Revocations()
        for user in try #require(stage.room?.site?.users) {
            revocations.add(Revocations.digest(of: user.id), until: .max)
        }
        stage.owner.server?.handle(.change { [revocations] in $0.use(revocations) }, now: stage.now)
        stage.wait(100)
        #expect(Forfeits.all(in: try #require(stage.room)).isEmpty)
    }

    @Test func `a team without time has short turns, also after a restart`() throws {
        let slow = try #require(team)
        while spent(slow) < .seconds(60) {
            if team == slow { stage.wait(25_000) }
            stage.move()
        }
        stage.kill(stage.nodes[0])
        stage.restart(stage.nodes[0])
        stage.resumeAll()
        #expect(spent(slow) >= .seconds(60) && spent(1 - slow) < .seconds(10))
        for _ in 0..<4 {
            stage.move()
            let left = try #require(stage.table?.remaining(at: stage.now.tableTime))
            #expect((left <= 13_000) == (team == slow))
        }
    }
}
