import Game
import JSON
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

@Suite struct PoolTests {
    let stage = DiskStage.single()

    private func seat(
        _ players: Range<Int> = 0..<4,
        _ change: (inout PoolSettings) -> Void = { _ in }
    ) {
        for player in players {
            stage.signIn(
                player,
                .matched(name: "P\(player)", Seat.all[player], players: Seat.all)
            ) {
                ($0.pool, $0.poolSettings.options.target) = ("gold", 1)
                change(&$0.poolSettings)
            }
        }
    }

    @Test func `a rematch has no pool, and no user who has gone`() {
        seat()
        stage.finishHand()
        for player in 1..<4 { stage.disconnect(player) }
        stage.input(0, .table(.again(isReady: true)))
        stage.input(0, .table(.concede(true)))
        stage.wait(100)
        #expect(stage.results.map { $0["pool"] } == ["gold", .null])
        #expect(
            stage.results.last?["seats"]?.array?.map { $0["user"] } == ["u0", .null, .null, .null])
    }

    @Test(arguments: [true, false])
    func `no match begins for a user who has gone`(allowsBots: Bool) {
        seat(0..<3) { $0.allowsBots = allowsBots }
        stage.disconnect(1)
        seat(3..<4) { $0.allowsBots = allowsBots }
        #expect(stage.table?.position.isWaiting == true)
        stage.wait(5_000)
        #expect(stage.table?.position.seats[1]?.isBot == (allowsBots ? true : nil))
        #expect(
            stage.players[0].notices == (allowsBots ? [] : ["no_show"]) && stage.results.isEmpty)
    }

    @Test func `a team that leaves forfeits, if the pool says so`() {
        seat { $0.forfeits = true }
        stage.input(1, .leave)
        stage.wait(100)
        #expect(
            stage.results.map { [$0["reason"], $0["winner"], $0["pool"]] } == [
                ["forfeit", 0, "gold"]
            ])
    }

    @Test func `a pool may allow only the ready-made reactions, also after a failover`() throws {
        seat { $0.terms.allowsChat = false }
        stage.kill(stage.nodes[0])
        stage.restart(stage.nodes[0])
        stage.resumeAll()
        for (input, isAllowed) in [
            (RoomInput.say("I hold the ace"), false), (.emote("ace of spades"), false),
            (.emote("bravo"), true),
        ] {
            let before = stage.table?.version
            stage.input(0, input)
            #expect((stage.table?.version != before) == isAllowed)
        }
    }

    @Test func `a pool's match can be conceded`() {
        seat()
        for player in [1, 3] { stage.input(player, .table(.concede(true))) }
        stage.wait(100)
        #expect(stage.results.map { $0["reason"] } == ["conceded"])
    }

    @Test func `a second device takes the seat over, and the pool may keep watchers out`() {
        seat { $0.allowsWatchers = false }
        stage.signIn(4, as: "other", .watch)
        #expect(stage.players[4].refusal == .notAllowed)
        stage.signIn(4, as: "u2", .quick(name: "P", isNew: false))
        #expect(stage.players[4].refusal == nil && stage.players[4].gotState)
    }

    @Test func `the site finds, reads and cancels a running match`() throws {
        seat()
        let manager = try #require(stage.owner.server?.manager)
        var filter = RunningMatches.Filter(view: manager.map.number)
        filter.user = "other"
        var index = RunningMatches.Index()
        #expect(RunningMatches(filter, in: manager, &index)?.matches.isEmpty == true)
        filter.user = "u3"
        let id = try #require(RunningMatches(filter, in: manager, &index)?.matches.first?.id)
        #expect(MatchRequest(id: id, .get, lineage: 1).room == stage.code)
        #expect(stage.ask(.get, id: id)?.json?["state"] == "playing")
        #expect(stage.ask(.cancel, id: id)?.json?["result"]?["reason"] == "cancelled")
    }
}
