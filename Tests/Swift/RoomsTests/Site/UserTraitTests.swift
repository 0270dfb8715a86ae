import Core
import Game
import JSON
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

/// What a site can say about the users at a table, and what they can say about each other.
@Suite struct UserTraitTests {
    private let stage = DiskStage.single { $0.events = [.matchEnded, .playerReported] }

    private var reports: [JSONValue] {
        stage.store.received.filter { $0.body["type"] == "player.reported" }.compactMap {
            $0.body["data"]
        }
    }

    private func canChat(_ player: Int) -> Bool {
        let version = stage.table?.version
        stage.input(player, .emote("hello"))
        return stage.table?.version != version
    }

    private func restart() {
        stage.kill(stage.nodes[0])
        stage.restart(stage.nodes[0])
        stage.resumeAll()
    }

    @Test func `the title, a badge and a mute survive a restart`() {
        stage.ask(.order(.ofFour { $0.terms.title = "Cup, round 1" }))
        stage.signIn(0) { $0.traits.label = "1480" }
        stage.signIn(1) { $0.traits.isMuted = true }
        for player in 2..<4 { stage.signIn(player) }
        stage.wait(1_000)
        restart()
        #expect(stage.room?.shownTerms?.title == "Cup, round 1")
        #expect(stage.room?.site?.users.map(\.traits.label) == ["1480", nil, nil, nil])
        #expect(canChat(0) && !canChat(1))
    }

    @Test func `a mute covers the earlier tokens, and the user plays on`() {
        stage.startOrdered()
        var revocations = Revocations()
        revocations.add(Revocations.chatDigest(of: "u1"), until: 100)
        stage.nodes[0].server?.handle(.change { $0.use(revocations) }, now: stage.now)
        stage.wait(100)
        #expect(canChat(0) && !canChat(1) && stage.players[1].notices.isEmpty)
        stage.signIn(1) { $0.issuedAt = 100 }
        #expect(!canChat(1))
        stage.signIn(1) { $0.issuedAt = 101 }
        #expect(canChat(1))
        stage.finishHand()
        stage.wait(1_000)
        #expect(stage.results.first?["reason"] == "completed")
    }

    @Test func `a report has its reason`() {
        stage.startOrdered()
        stage.input(0, .table(.complain(Complaint(about: .seat(east), reason: .cheating))))
        stage.input(0, .table(.report(north)))
        stage.wait(1_000)
        #expect(Set(reports.map { $0["reason"]?.string }) == ["cheating", nil])
    }

    @Test func `after a forfeit, each user has a key with which to report the others`() throws {
        stage.startOrdered(.ofFour { $0.onAbsence = .forfeit })
        stage.input(1, .leave)
        stage.wait(1_000)
        let notice = try JSONValue.parse(stage.players[2].latest)
        let text = try #require(notice["result"]?["replay"]?.string)
        #expect(ReplayKey(text, openedBy: stage.tokens) == ReplayKey(match: "m1", seat: north))
        #expect(ReplayKey(text, openedBy: SeatTokens()) == nil && stage.tokens.open(text) == nil)
        let complaint = Complaint(about: .seat(east), reason: .stalling)
        #expect(stage.ask(.report(complaint, by: north), id: "other") == .notFound)
        #expect(stage.ask(.report(complaint, by: north)) == .found([]))
        stage.wait(1_000)
        let report = try #require(reports.first)
        #expect(report["user"] == "u1" && report["reporter"]?["user"] == "u2")
        #expect(report["reason"] == "stalling" && report["match"] == "m1")
    }

    @Test func `a running match shows its score`() {
        stage.startOrdered(.ofFour { $0.options.target = 7 })
        #expect(stage.ask(.get)?.json?["score"] == [0, 0])
        stage.finishHand()
        let score = stage.ask(.get)?.json?["score"]?.array?.compactMap(\.int) ?? []
        #expect(score.count == 2 && score.reduce(0, +) > 0)
    }
}
