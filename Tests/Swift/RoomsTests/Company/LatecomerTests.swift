import Game
import JSON
import Link
import PlayerProtocol
import Testing

@testable import Rooms

extension TableStage {
    /// Sends `admit` for a spectator, by default as the first client.
    @discardableResult
    func admit(_ spectator: TableClient, by host: TableClient? = nil) -> String {
        let ticket = room.state.spectators[spectator.session]?.ticket ?? 0
        return ask(host ?? self[0], .admit(ticket: ticket))
    }

    func cards(of seat: Seat) -> Set<String> {
        Set(room.table.view(for: .seat(seat)).cards.map(\.description))
    }
}

extension TableClient {
    fileprivate var latecomers: JSONValue? { messages.last { $0["type"] == "latecomers" } }

    /// Whether any message had the cards of a seat.
    fileprivate var hasSeenCards: Bool {
        !events("cards").isEmpty || messages.contains { $0["state"]?["cards"]?[0] != nil }
    }
}

@Suite struct LatecomerTests {
    /// A table in the middle of its first hand.
    private func match(players: Int = 2, _ configure: (inout TableOptions) -> Void = { _ in })
        -> TableStage
    {
        let stage = TableStage(players: players) {
            $0.target = 25
            configure(&$0)
        }
        stage.ask(stage[0], .start)
        stage.send(stage[0], .bots)
        stage.play { stage.position.hand?.ply ?? 0 > 0 }
        return stage
    }

    @Test(arguments: [true, false])
    func `a friend continues a match that all have deserted, but a stranger does not`(
        isHosted: Bool
    ) {
        let stage = match { ($0.isHosted, $0.isPublic) = (isHosted, !isHosted) }
        for player in stage.clients { stage.disconnect(player) }
        stage.wait(20_000)
        let visitor = stage.watch()
        #expect(stage.sit(visitor) == "queued" && stage.position.isPaused)
        stage.wait(180_000)
        #expect(visitor.hasSeenCards == isHosted)
        guard isHosted else { return }
        #expect(visitor.seat == Seat(2) && stage.position.hostSeat == Seat(2))
        #expect(stage.resume(stage[0]).latecomers?["seated"]?[0]?["admitted"] == true)
    }

    @Test(arguments: [true, false])
    func `visitors who come and go see no card`(isHosted: Bool) {
        let stage = match { ($0.isHosted, $0.isPublic) = (isHosted, !isHosted) }
        for seat in [north, west, nil, north] {
            let visitor = stage.watch()
            #expect(stage.sit(visitor, on: seat) == "queued")
            stage.playOne()
            stage.send(visitor, .leave)
            #expect(!visitor.hasSeenCards && visitor.token == nil)
        }
        #expect(stage.join().refusal == .roomFull)
    }

    @Test func `a spectator gets the chosen seat at the next deal, also after a failover`() throws {
        let stage = match()
        let friend = stage.watch()
        stage.sit(friend, on: west)
        try stage.takeOver()
        stage.play {
            #expect(stage.position.handNumber == 2 || !friend.hasSeenCards)
            return stage.position.handNumber == 2
        }
        #expect(friend.seat == west && friend.cards == stage.cards(of: west))
        stage.play { stage.position.hand?.trump != nil }
        #expect(friend.cards.count == 13)

        stage.send(friend, .leave)
        try stage.takeOver()
        let line: JSONValue = [["name": "P2", "seat": 3, "hand": 2, "admitted": false]]
        #expect(stage[0].latecomers?["seated"] == line)
        #expect(stage.resume(stage[1]).latecomers?["seated"] == line)
    }

    @Test func `only the host of a private table admits a spectator at once`() throws {
        let stage = match()
        let (friend, stranger) = (stage.watch(), stage.watch())
        #expect(stage.admit(friend) == "stale")
        for spectator in [stranger, friend] { stage.sit(spectator, on: west) }
        try stage.takeOver()
        let ticket = try #require(stage[0].latecomers?["waiting"]?[1]?["ticket"]?.int)
        #expect(stage.ask(stage[1], .admit(ticket: ticket)) == "not_the_host")
        #expect(stage.ask(friend, .admit(ticket: ticket)) == "not_joined")
        #expect(stage.ask(stage[0], .admit(ticket: ticket)) == "ok")
        #expect(friend.cards == stage.cards(of: west) && !stranger.hasSeenCards)
        #expect(stage[1].latecomers?["seated"]?[0]?["admitted"] == true)

        let open = match { $0.isPublic = true }
        let visitor = open.watch()
        open.sit(visitor)
        #expect(open.admit(visitor) == "not_allowed" && !visitor.hasSeenCards)
    }

    @Test func `a host who admits a removed player is not told of a removal`() {
        let stage = match()
        let friend = stage.watch(key: 77)
        stage.sit(friend, on: west)
        stage.room.state.bans.addRemoved(stage.room.state.spectators[friend.session]?.key ?? 0)
        #expect(stage.admit(friend) == "stale" && !friend.hasSeenCards)
    }

    @Test func `a crowd of visitors does not free a former player for another seat`() {
        let stage = match()
        let key = stage[1].profile.key
        stage.send(stage[1], .leave)
        for _ in 0..<SeatBans.entriesMax {
            let visitor = stage.watch()
            stage.sit(visitor, on: west)
            stage.admit(visitor)
            stage.send(visitor, .leave)
        }
        #expect(stage.sit(stage.watch(key: key), on: west) == "seats_locked")
        #expect(stage.sit(stage.watch(), on: west) == "seats_locked")
    }

    @Test func `an admitted spectator gets the top of the stock`() {
        let stage = TableStage(players: 1, thinking: 1_000) { $0.houseRules.players = 2 }
        stage.ask(stage[0], .start)
        stage.play { stage.room.table.turn?.seat == east && stage.room.table.turn?.kind == .draw }
        let friend = stage.watch()
        stage.sit(friend)
        stage.admit(friend)
        let offer = stage.room.table.view(for: .seat(east)).house.offer?.description
        #expect(friend.events("offer").map { $0["card"]?.string } == [offer])
    }

    @Test func `a key returns to its seat at once only in the same hand`() throws {
        let stage = match()
        let key = stage[1].profile.key
        stage.send(stage[1], .leave)
        try stage.takeOver()
        let again = stage.watch(key: key)
        #expect(stage.sit(again) == "joined" && again.seat == east)
        stage.send(again, .leave)
        stage.play { stage.position.handNumber == 2 }
        #expect(stage.sit(stage.watch(key: key), on: east) == "queued")
    }

    @Test func `a seat that opens during a hand waits for the next deal`() {
        let stage = match(players: 4)
        let visitor = stage.watch()
        stage.sit(visitor)
        stage.send(stage[1], .leave)
        stage.disconnect(stage[2])
        stage.wait(180_000)
        #expect(stage[0].seats[2]["open"] == true && !visitor.hasSeenCards)
    }

    @Test func `a table without players, which would never deal again, seats the line`() {
        let stage = match(players: 1)
        let (first, second) = (stage.watch(), stage.watch())
        for spectator in [first, second] { stage.sit(spectator) }
        stage.send(stage[0], .leave)
        #expect(first.seat == south && !second.hasSeenCards)
    }

    @Test func `the record of release 0_2 is the start of today's`() throws {
        let stage = match()
        let friend = stage.watch()
        stage.sit(friend, on: west)
        let record = stage.room.record(at: stage.now)
        stage.room.state.spectators = Spectators(all: stage.room.state.spectators.all)
        let earlier = stage.room.record(at: stage.now)
        #expect(record == earlier + [1, 0, 3, SpectatorRecord.tag, 0])
        // Earlier releases have written a list of sessions, here of one, behind it.
        let listed = record + [Subscribers.tag, 1] + [UInt8](repeating: 7, count: 8)
        let read = try Room(record: listed, revision: 1, settings: RoomSettings(), now: stage.now)
        #expect(read.record(at: stage.now) == record)
        try stage.takeOver()
        #expect(!friend.hasSeenCards && stage.admit(friend) == "ok" && friend.seat == north)
    }

    @Test func `a room's bad_message names its field`() {
        let stage = TableStage(players: 1) { $0.houseRules.players = 2 }
        let spectator = stage.watch()
        let cases: [(TableClient, RoomRequest, JSONValue)] = [
            (spectator, .sit(nil, name: nil, picture: 0), "name"),
            (spectator, .sit(west, name: "a", picture: 0), "seat"),
            (stage[0], .sit(west, name: nil, picture: 0), "seat"),
            (stage[0], .arrange(SeatOrder([0, 1, 2])!), "seats"),
            (stage[0], .remove(south), "seat"), (stage[0], .report(east), "seat"),
        ]
        for (client, request, field) in cases {
            #expect(stage.ask(client, request) == "bad_message" && client.reply["field"] == field)
        }
    }
}
