import Game
import JSON
import Link
import PlayerProtocol
import Testing

@testable import Rooms

@Suite struct SpectatingTests {
    private func names(seenBy client: TableClient) -> [String]? {
        client.latest("spectators")?["named"]?.array?.compactMap { $0["name"]?.string }
    }

    @Test func `the table sees who watches, also after a failover`() throws {
        let stage = TableStage(players: 4)
        #expect(names(seenBy: stage[0]) == nil)
        let (named, unnamed) = (stage.watch(name: "Kian"), stage.watch())
        let third = stage.watch()
        try stage.takeOver()
        #expect(names(seenBy: stage[0]) == ["Kian"] && named.latest("spectators")?["count"] == 3)
        stage.sit(unnamed)
        stage.disconnect(named)
        #expect(names(seenBy: stage[0]) == ["P5"] && names(seenBy: third) == ["P5"])
        stage.send(stage[1], .leave)
        #expect(unnamed.seat != nil && names(seenBy: stage[0]) == [])
    }

    @Test func `a named spectator chats at a private table, and no line comes twice`() throws {
        let stage = TableStage(players: 2)
        let kian = stage.watch(name: "Kian")
        #expect(stage.send(stage.watch(), .say("who am I")) == "not_joined")
        #expect(stage.send(kian, .emote("clap")) == "ok")
        stage.framesLeft = 1
        stage.send(kian, .say("سلام"))
        try stage.takeOver()
        let lines = stage[0].messages.filter { $0["type"] == "spectator_said" }
        #expect(lines.map { $0["text"]?.string } == [nil, "سلام"] && lines[0]["emote"] == "clap")
        #expect(lines[1]["name"] == "Kian" && kian.reply["type"] == "ok")
    }

    @Test func `a client with an empty profile gets every kind of frame`() throws {
        let stage = TableStage(players: 1) { ($0.botsAfterSeconds, $0.target) = (60, 3) }
        let plain = stage.attach(stage.connect(nil) { $0 = ClientProfile() }, .join(name: "B", nil))
        stage.send(stage.watch(name: "Kian"), .say("hello"))
        stage.ask(stage[0], .drawPartners)
        try stage.takeOver()
        stage.playMatch()
        let types = Set(plain.messages.compactMap { $0["type"]?.string })
        #expect(
            types.isSuperset(of: [
                "countdown", "spectators", "spectator_said", "partners", "table", "people",
            ]))
    }

    @Test func `spectators of strangers do not chat`() {
        let (open, matched) = (
            TableStage(players: 2) { $0.isPublic = true }, TableStage(players: 2)
        )
        matched.room.state.site = SiteState(origin: .matchmaker(pool: "rated"))
        for stage in [open, matched] {
            #expect(stage.send(stage.watch(name: "Kian"), .say("play spades")) == "not_joined")
            #expect(stage[0].latest("spectators")?["chat"] == false)
        }
    }

    @Test func `a removed player watches without a name and without chat`() {
        let stage = TableStage(players: 2)
        stage.ask(stage[0], .remove(Seat.all[1]))
        let returned = stage.watch(key: stage[1].profile.key, name: "Again")
        #expect(stage.send(returned, .say("here")) == "removed" && names(seenBy: stage[0]) == [])
    }

    @Test func `a person keeps one number through other names, seats and owners`() throws {
        let stage = TableStage(players: 2)
        let numbers = try #require(stage[0].latest("people")?["seats"]?.array)
        #expect(numbers.map(\.isNull) == [false, false, true, true] && numbers[0] != numbers[1])
        let key = stage[1].profile.key
        stage.send(stage[1], .leave)
        #expect(stage[0].latest("people")?["seats"]?.array?[1].isNull == true)
        try stage.takeOver()
        let (renamed, namesake) = (stage.watch(key: key, name: "Ali"), stage.watch(name: "Ali"))
        for (spectator, isSame) in [(renamed, true), (namesake, false)] {
            stage.send(spectator, .say("hello"))
            #expect((stage[0].latest("spectator_said")?["person"] == numbers[1]) == isSame)
        }
        #expect(stage[0].latest("spectators")?["named"]?.array?[0]["person"] == numbers[1])
        stage.sit(renamed, on: Seat.all[3])
        #expect(stage[0].latest("people")?["seats"]?.array?[3] == numbers[1])
    }

    @Test func `a spectator's name is reported once, also after the spectator has gone`() throws {
        let stage = TableStage(players: 2) { $0.isPublic = true }
        let pest = stage.watch(name: "Insult")
        let ticket = try #require(stage[0].latest("spectators")?["named"]?.array?[0]["ticket"]?.int)
        stage.disconnect(pest)
        for player in [stage[0], stage[1]] {
            #expect(stage.ask(player, .reportSpectator(ticket: ticket)) == "ok")
        }
        #expect(stage.reports == ["Insult"])
        #expect(stage.ask(stage[0], .reportSpectator(ticket: ticket ^ 1)) == "bad_message")
        #expect(stage[0].reply["field"] == "ticket")
    }

    @Test func `a crowd is counted, and its first spectators are named`() throws {
        let stage = TableStage(players: 1)
        for _ in 0..<20 { stage.watch(name: String(repeating: "س", count: 24)) }
        try stage.takeOver()
        #expect(names(seenBy: stage[0])?.count == 16)
        #expect(stage[0].latest("spectators")?["count"] == 20)
    }
}
