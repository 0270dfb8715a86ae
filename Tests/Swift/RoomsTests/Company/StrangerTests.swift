import Game
import JSON
import Link
import PlayerProtocol
import Testing

@testable import Rooms

/// Players whom the lobby sends to a public table.
@Suite struct StrangerTests {
    private func table(_ configure: (inout TableOptions) -> Void = { _ in }) -> TableStage {
        TableStage(players: 1, thinking: 500) {
            ($0.isHosted, $0.isPublic, $0.botsAfterSeconds) = (false, true, 10)
            ($0.target, $0.turnSeconds) = (7, 30)
            configure(&$0)
        }
    }

    private func match(_ configure: (inout TableOptions) -> Void = { _ in }) -> TableStage {
        let stage = table(configure)
        stage.wait(14_000)
        return stage
    }

    @Test func `a newcomer sees no card until the next deal, and then has a seat`() throws {
        let stage = match()
        #expect(stage.quick(late: false).refusal == .roomFull)
        let newcomer = stage.quick()
        #expect(newcomer.reply["type"] == "joined" && newcomer.latest("queued")?["position"] == 1)
        try stage.takeOver()
        stage.play {
            #expect(
                stage.position.handNumber == 2 || (newcomer.cards.isEmpty && newcomer.seat == nil))
            return stage.position.handNumber == 2
        }
        #expect(newcomer.token != nil && stage[0].names == ["P0", "P2", "bot", "bot"])
    }

    @Test func `the line is no longer than the open seats, and a place can be given up`() {
        let stage = match()
        let line = (0..<3).map { _ in stage.quick() }
        #expect(line.map { $0.latest("queued")?["position"]?.int } == [1, 2, 3])
        #expect(stage.quick().refusal == .roomFull && stage.offer == nil)
        // The gateway asks again if the answer was lost.
        stage.attach(line[1], .quick(name: "P2", isNew: false))
        #expect(line[1].refusal == nil && line[1].latest("queued")?["position"] == 2)
        stage.change { Departures.withdraw(line[0].session, in: &stage.room.state) }
        #expect(stage.offer?.seats == 1 && stage[0].latest("spectators")?["count"] == 2)
    }

    @Test func `a player gets no second place in the same match`() {
        let stage = match()
        #expect(stage.quick(key: stage[0].profile.key).refusal == .roomFull)
    }

    @Test func `the line gets its seats when the match ends before another deal`() {
        let stage = match { $0.target = 1 }
        let newcomer = stage.quick()
        stage.playMatch()
        #expect(newcomer.seat != nil && stage.ask(newcomer, .again(isReady: true)) == "ok")
    }

    @Test func `a match is offered with its score, and only while it advances`() {
        let stage = match()
        #expect(stage.offer?.players == [.init(name: "P0", picture: 0)] && stage.offer?.seats == 3)
        stage.play { stage.position.handNumber == 2 }
        #expect(stage.offer?.hand == 2 && stage.offer?.score != [0, 0])
        stage.watch()
        stage.disconnect(stage[0])
        #expect(stage.offer == nil && stage.quick().refusal == .roomFull)
        stage.resume(stage[0])
        #expect(stage.offer != nil)
        #expect(match { $0.turnSeconds = 0 }.offer == nil)
        #expect(match { $0.isPublic = false }.offer == nil)
    }

    @Test func `the list of tables has no name of a signed user`() {
        let stage = table()
        let user = stage.connect(nil) { $0.user = SignedUser(id: "u1") }
        stage.attach(user, .quick(name: "Ana", isNew: false))
        #expect(stage.offer?.players.map(\.name) == ["P0", nil])
    }

    @Test func `each client gets the time until the bots come`() throws {
        let stage = table()
        #expect(stage[0].latest("countdown")?["bots_ms"] == 10_000)
        stage.wait(4_000)
        #expect(stage.quick().latest("countdown")?["bots_ms"] == 6_000)
        try stage.takeOver()
        #expect(stage[0].latest("countdown")?["bots_ms"] == 6_000)
    }

    @Test(arguments: [false, true])
    func `strangers chat as fast as a person types, on any connection`(isPublic: Bool) {
        let stage = TableStage(players: 2) { $0.isPublic = isPublic }
        var pest = stage[1]
        var replies: Set<String> = []
        for line in 0..<150 {
            replies.insert(stage.send(pest, line % 2 == 0 ? .say("insult") : .emote("laugh")))
            stage.wait(73)
            if line == 50 { pest = stage.resume(pest) }
            guard line == 100 else { continue }
            stage.send(pest, .leave)
            pest = stage.join()
        }
        let delivered = stage[0].events("said").count + stage[0].events("emoted").count
        #expect(delivered == (isPublic ? 8 : 150) && replies.contains("rate_limited") == isPublic)
        for _ in 0..<20 {
            #expect(stage.send(stage[0], .say("well played")) == "ok")
            stage.wait(3_000)
        }
    }

    @Test func `a line that was too fast gets the same refusal from the next owner`() throws {
        let stage = TableStage(players: 2) { $0.isPublic = true }
        for _ in 0..<ChatLimit.burst { stage.send(stage[1], .say("hello")) }
        stage.framesLeft = 0
        stage.send(stage[1], .say("hello"))
        try stage.takeOver()
        #expect(stage[1].reply["code"] == "rate_limited")
        #expect(stage[0].events("said").count == ChatLimit.burst)
    }

    @Test func `a countdown ends when the player who caused it leaves`() {
        let stage = table { $0.botsAfterSeconds = nil }
        #expect(stage[0].latest("countdown") == nil)
        let stranger = stage.quick()
        #expect(stage[0].latest("countdown")?["bots_ms"] == 10_000)
        stage.send(stranger, .leave)
        #expect(stage[0].latest("countdown")?["bots_ms"]?.isNull == true)
    }
}

extension TableStage {
    fileprivate func quick(late: Bool = true, key: UInt64? = nil) -> TableClient {
        let name = "P\(clients.count)"
        let client = connect(key) { $0.preferences.acceptsRunning = late }
        return attach(client, .quick(name: name, isNew: false))
    }
}
