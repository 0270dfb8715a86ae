import Game
import JSON
import PlayerProtocol
import StoreMessages
import Testing

@testable import RoomMessages
@testable import Rooms

@Suite struct EntryTests {
    private func seat(_ entries: [String], on stage: DiskStage, allowsBots: Bool = true) {
        let seats = Array(Seat.all.prefix(entries.count))
        for (seat, entry) in zip(seats, entries) {
            stage.signIn(seat.index, .matched(name: "P", seat, players: seats)) {
                $0.pool = "gold"
                $0.entry = PoolEntry(id: entry, secondsLeft: 600)
                $0.poolSettings.options.target = 1
                $0.poolSettings.options.houseRules = HouseRules(players: entries.count)
                $0.poolSettings.allowsBots = allowsBots
            }
        }
    }

    private func entries(in result: JSONValue?) -> [JSONValue?]? {
        result?["seats"]?.array?.map { $0["entry"] }
    }

    /// Concedes the match, and lets its room end.
    private func finish(on stage: DiskStage) {
        stage.input(0, .table(.concede(true)))
        for player in 0..<2 { stage.input(player, .leave) }
        stage.wait(100)
    }

    @Test(arguments: [true, false])
    func `an entry buys one match, also after a restart`(allowsBots: Bool) {
        let stage = DiskStage.single()
        seat(["a", "b"], on: stage)
        finish(on: stage)
        #expect(entries(in: stage.results.first) == ["a", "b"])
        stage.kill(stage.nodes[0])
        stage.restart(stage.nodes[0])
        seat(["a", "c"], on: stage, allowsBots: allowsBots)
        stage.wait(100)
        #expect(stage.players[0].notices.last == "bad_entry")
        if !allowsBots {
            #expect(stage.players[1].notices.last == "no_show" && stage.results.count == 1)
            // The honest user has kept the entry.
            seat(["d", "c"], on: stage)
        }
        stage.input(1, .table(.concede(true)))
        stage.wait(100)
        #expect(stage.results.contains { entries(in: $0) == [allowsBots ? .null : "d", "c"] })
    }

    @Test func `two seats can't share an entry`() {
        let stage = DiskStage.single()
        seat(["a", "a"], on: stage)
        stage.wait(100)
        #expect(stage.players.allSatisfy { $0.notices == ["bad_entry"] } && stage.results.isEmpty)
    }

    @Test func `a user who leaves during the commit is in a result without a winner`() {
        let stage = DiskStage.single()
        stage.owner.isHanging = true
        seat(["a", "b"], on: stage)
        stage.input(1, .leave)
        #expect(stage.table?.position.isWaiting == true)
        stage.owner.isHanging = false
        stage.wait(100)
        let result = stage.results.first
        #expect(result?["reason"] == "no_show" && result?["winner"] == .null)
        #expect(entries(in: result) == ["a", "b"] && result?["seats"]?[1]?["user"] == "u1")
    }

    @Test func `the next owner completes a table whose commit has had no answer`() {
        let (stage, voters, _) = DiskStage.cluster()
        for voter in voters { voter.isHanging = true }
        seat(["a", "b"], on: stage)
        stage.kill(stage.owner)
        for voter in voters { voter.isHanging = false }
        stage.agree()
        for player in 0..<2 { stage.signIn(player) }
        #expect(stage.table?.position.isRunning == true)
        finish(on: stage)
        #expect(stage.results.map(entries) == [["a", "b"]])
    }

    @Test func `a match that is lost has a result with its entries`() {
        let stage = DiskStage()
        stage.durability = .off
        stage.add()
        stage.agree()
        seat(["a", "b"], on: stage)
        stage.kill(stage.nodes[0])
        stage.restart(stage.nodes[0])
        for _ in 0..<70 { stage.wait(10_000) }
        #expect(stage.results.map { $0["reason"] } == ["lost"])
        #expect(entries(in: stage.results.first) == ["a", "b"])
    }
}
