import Core
import Game
import JSON
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

@Suite struct ArrivalTests {
    @Test func `the fourth join starts the match in a commit of its own after its joined`() {
        let stage = Stage()
        let ana = stage.connect()
        stage.attach(ana, .create(name: "Ana", options()))
        #expect(stage.received(ana) == ["joined seat 0 at 1"])
        let ben = stage.connect(gateway: 2)
        stage.attach(ben, .join(name: "Ben", nil))
        #expect(stage.received(ben) == ["joined seat 1 at 2"])
        let cleo = stage.connect()
        stage.attach(cleo, .join(name: "Cleo", west))
        #expect(stage.received(cleo) == ["joined seat 3 at 3"])
        let dora = stage.connect()
        stage.attach(dora, .join(name: "Dora", nil))
        let hakem = stage.table.position.hakem
        let start = hakem == north ? "5: hakem deal cards turn" : "5: hakem deal turn"
        #expect(stage.received(dora) == ["joined seat 2 at 4", start])
        #expect(
            stage.received(ana) == [
                "2: seated", "3: seated", "4: seated",
                hakem == south ? "5: hakem deal cards turn" : "5: hakem deal turn",
            ])
    }

    @Test func `joined shows the room, the seat, a token and the whole state`() throws {
        let stage = Stage()
        let ana = stage.connect()
        stage.attach(ana, .create(name: "Ana", options(target: 3)))
        let joined = try #require(stage.messages(ana).first)
        #expect(joined["room"] == "ABC234")
        #expect(joined["re"] == 1)
        let claim = try #require(stage.tokens.open(joined["token"]?.string ?? ""))
        #expect(claim.room == stage.code && claim.seat == south)
        #expect(claim.expires == stage.wallClock + 86_400)
        let state = try #require(joined["state"])
        #expect(state["phase"] == "waiting")
        #expect(state["target"] == 3)
        #expect(
            state["seats"]?[0] == [
                "name": "Ana", "bot": false, "online": true, "picture": 0, "stand_in": false,
                "open": false,
            ])
        #expect(state["seats"]?[1] == .null)
        #expect(state["cards"] == [])
        #expect(state["deadline_ms"] == .null)
    }

    @Test func `a player who gets no seat receives the reason, and nothing changes`() {
        let stage = Stage()
        let lost = stage.connect()
        stage.attach(lost, .join(name: "X", nil))
        #expect(stage.received(lost) == ["refused no_such_room"])
        stage.attach(lost, .watch)
        #expect(stage.received(lost) == ["refused no_such_room"])
        let ana = stage.connect()
        stage.attach(ana, .create(name: "Ana", options()))
        stage.forget()
        let late = stage.connect()
        stage.attach(late, .join(name: "X", south))
        #expect(stage.received(late) == ["refused seat_taken"])
        stage.attach(late, .create(name: "X", options()))
        #expect(stage.received(late) == ["code taken"])
        for number in 1..<4 { stage.attach(stage.connect(), .join(name: "P\(number)", nil)) }
        stage.forget()
        for seat in [nil, south, west] {
            stage.attach(late, .join(name: "X", seat))
            #expect(stage.received(late) == ["refused room_full"])
        }
        #expect(stage.received(ana) == [])
        #expect(stage.table.version == 5)
        #expect(stage.manager.counters[.refusedArrivals] == 6)
    }

    @Test func `bots take the free seats and the match starts after the ok`() {
        let stage = Stage()
        let ana = stage.connect()
        stage.attach(ana, .create(name: "Ana", options()))
        let ben = stage.connect()
        stage.attach(ben, .join(name: "Ben", north))
        stage.forget()
        stage.input(ben, .bots, id: 9)
        let received = stage.received(ben)
        #expect(received.prefix(3) == ["3: seated", "4: seated", "ok at 4"])
        #expect(received[3].hasPrefix("5: hakem deal"))
        #expect(stage.table.position.seats[east.index]?.isBot == true)
        #expect(stage.table.position.seats[west.index]?.isBot == true)
        stage.input(ana, .bots)
        #expect(stage.received(ana).last == "error stale")
        #expect(stage.manager.players == 2)
    }

    @Test func `bots_after fills the table when its time has come`() {
        let stage = Stage()
        let ana = stage.connect()
        stage.attach(ana, .create(name: "Ana", options(botsAfter: 10)))
        stage.forget()
        stage.wait(9_999)
        #expect(stage.received(ana) == [])
        stage.wait(1)
        #expect(
            stage.received(ana).prefix(4).map { $0.prefix(9) }
                == [
                    "2: seated", "3: seated", "4: seated", "5: hakem deal",
                ].map { $0.prefix(9) })
        let never = Stage()
        never.attach(never.connect(), .create(name: "Ana", options()))
        never.wait(3_600_000)
        #expect(never.table.version == 1)
    }

    @Test func `quick opens a public room whose bots come after ten seconds`() {
        let stage = Stage()
        let ana = stage.connect()
        stage.attach(ana, .quick(name: "Ana", isNew: true))
        let ben = stage.connect()
        stage.attach(ben, .quick(name: "Ben", isNew: true))
        #expect(stage.received(ana) == ["joined seat 0 at 1", "2: seated"])
        #expect(stage.received(ben) == ["joined seat 1 at 2"])
        #expect(stage.vacancies == [3, 2])
        stage.wait(10_000)
        #expect(stage.table.position.isRunning)
        #expect(stage.vacancies == [3, 2, 0])
        let late = stage.connect()
        stage.attach(late, .quick(name: "Late", isNew: true))
        #expect(stage.received(late) == ["refused room_full"])
    }

    /// Cluster seed 2000009241: the lobby's server had another view than the room's.
    @Test func `a table that was open elsewhere is not opened a second time`() {
        let stage = Stage()
        let ana = stage.connect()
        stage.attach(ana, .quick(name: "Ana", isNew: false))
        #expect(stage.received(ana) == ["refused room_full"])
        stage.attach(ana, .quick(name: "Ana", isNew: true))
        #expect(stage.received(ana).first == "joined seat 0 at 1")
    }

    @Test func `the lobby sends no player to a deserted table`() {
        let stage = Stage()
        let ana = stage.connect()
        var open = options()
        open.isPublic = true
        stage.attach(ana, .create(name: "Ana", open))
        #expect(stage.vacancies == [3])
        stage.detach(ana)
        stage.wait(RoomSettings.absenceMax)
        #expect(stage.vacancies == [3, 0])
        let again = stage.resume(stage.people[ana].token)
        #expect(stage.received(again).first?.hasPrefix("joined seat 0") == true)
        #expect(stage.vacancies == [3, 0, 3])
    }

    @Test func `a full node refuses players, and takes them again when one has left`() {
        let stage = Stage(capacity: 2)
        let ana = stage.connect()
        stage.attach(ana, .create(name: "Ana", options()))
        let ben = stage.connect()
        stage.attach(ben, .join(name: "Ben", nil))
        #expect(stage.manager.freeCapacity == 0)
        let cleo = stage.connect()
        for attach in [Attach.join(name: "C", nil), .quick(name: "C", isNew: true)] {
            stage.attach(cleo, attach)
            #expect(stage.received(cleo) == ["refused overloaded"])
        }
        stage.attach(cleo, .create(name: "C", options()), to: RoomCode("ZZZZZZ")!)
        #expect(stage.received(cleo) == ["refused overloaded"])
        #expect(stage.manager.roomCount == 1)
        // Spectators and returning players take no free seat.
        stage.attach(cleo, .watch)
        #expect(stage.received(cleo) == ["joined spectator at 2"])
        let again = stage.resume(stage.people[ben].token)
        #expect(stage.received(again) == ["joined seat 1 at 2"])
        stage.input(again, .leave)
        let dora = stage.connect()
        stage.attach(dora, .join(name: "D", nil))
        #expect(stage.received(dora) == ["joined seat 1 at 4"])
    }
}

@Suite struct QuickTests {
    @Test func `quick does not enter a private room`() {
        let stage = Stage()
        stage.attach(stage.connect(), .create(name: "Ana", options()))
        let ben = stage.connect()
        stage.attach(ben, .quick(name: "Ben", isNew: true))
        #expect(stage.received(ben) == ["refused room_full"])
    }

    @Test func `at a table whose manager asked for no bots they come ten seconds after quick`() {
        let stage = Stage()
        stage.attach(stage.connect(), .create(name: "Ana", options(isPublic: true)))
        stage.wait(3_600_000)
        stage.attach(stage.connect(), .quick(name: "Ben", isNew: true))
        stage.wait(5_000)
        stage.attach(stage.connect(), .quick(name: "Cleo", isNew: true))
        stage.wait(4_999)
        #expect(!stage.table.position.isRunning)
        stage.wait(1)
        #expect(stage.table.position.isRunning)
    }

    @Test func `when all players from quick have left, no bots come`() throws {
        let stage = Stage()
        stage.attach(stage.connect(), .create(name: "Ana", options(isPublic: true)))
        let (ben, cleo) = (stage.connect(), stage.connect())
        stage.attach(ben, .quick(name: "Ben", isNew: true))
        stage.attach(cleo, .quick(name: "Cleo", isNew: true))
        stage.input(ben, .leave)
        let promised = try #require(stage.manager.rooms[stage.code]).room
        #expect(promised.bots.fillAt == stage.now + 10_000)
        stage.input(cleo, .leave)
        let kept = try #require(stage.manager.rooms[stage.code]).room
        #expect(kept.bots.fillAt == nil)
        let copy = try Room(
            record: promised.record(at: stage.now), revision: 1, settings: RoomSettings(),
            now: stage.now)
        let awaiting = copy.state.players.seats(where: \.awaitsBots)
        #expect(
            awaiting == promised.state.players.seats(where: \.awaitsBots) && awaiting.count == 1)
        stage.wait(3_600_000)
        #expect(!stage.table.position.isRunning)
    }

    @Test func `a manager who asked for bots at a later time gets them then`() {
        let stage = Stage()
        stage.attach(
            stage.connect(), .create(name: "Ana", options(botsAfter: 60, isPublic: true)))
        stage.attach(stage.connect(), .quick(name: "Ben", isNew: true))
        stage.wait(59_999)
        #expect(!stage.table.position.isRunning)
        stage.wait(1)
        #expect(stage.table.position.isRunning)
    }
}
