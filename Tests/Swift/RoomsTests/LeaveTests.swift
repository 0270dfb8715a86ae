import Game
import JSON
import Link
import PlayerProtocol
import Testing

@testable import Rooms

@Suite struct LeaveTests {
    @Test func `a seat that is given up before the match is free again`() {
        let stage = Stage()
        let ana = stage.connect()
        stage.attach(ana, .create(name: "Ana", options(isPublic: true)))
        let ben = stage.connect()
        stage.attach(ben, .join(name: "Ben", nil))
        let token = stage.people[ben].token
        stage.forget()
        stage.input(ben, .leave)
        #expect(stage.received(ben) == ["ok at 3", "closed 1000"])
        #expect(stage.received(ana) == ["3: left"])
        stage.detach(ben)
        #expect(stage.received(ana) == [])
        #expect(stage.received(stage.resume(token)) == ["refused bad_token"])
        let cleo = stage.connect()
        stage.attach(cleo, .join(name: "Cleo", nil))
        #expect(stage.received(cleo) == ["joined seat 1 at 4"])
        #expect(stage.received(stage.resume(token)) == ["refused bad_token"])
        #expect(stage.vacancies == [3, 2, 3, 2])
    }

    @Test func `a seat whose player never received it is free again, and no token resumes it`() {
        let stage = Stage()
        let ana = stage.connect()
        stage.attach(ana, .create(name: "Ana", options(isPublic: true)))
        let ben = stage.connect(gateway: 2)
        stage.attach(ben, .join(name: "Ben", nil))
        let token = stage.people[ben].token
        stage.forget()
        // The connection to the gateway was lost meanwhile, so the seat waits for no session.
        stage.lose(gateway: 2)
        stage.withdraw(ben, by: 3)
        #expect(stage.received(ana) == ["3: left"])
        #expect(stage.received(stage.resume(token)) == ["refused bad_token"])
        stage.wait(RoomSettings.absenceMax + 1)
        #expect(stage.received(ana) == [])
        stage.withdraw(ben, by: 3)
        #expect(stage.received(ana) == [])
        let cleo = stage.connect()
        stage.attach(cleo, .join(name: "Cleo", nil))
        #expect(stage.received(cleo) == ["joined seat 1 at 4"])
        #expect(stage.vacancies == [3, 2, 3, 2])
    }

    @Test func `in a running match a bot takes the seat`() {
        let stage = Stage()
        stage.seatFour()
        stage.play(6)
        let seat = stage.table.turn!.seat
        let (leaver, other) = (seat.index, seat.next.index)
        let (token, version) = (stage.people[leaver].token, stage.table.version)
        stage.forget()
        stage.input(leaver, .leave)
        #expect(stage.received(leaver) == ["ok at \(version + 1)", "closed 1000"])
        let delivered = stage.messages(other)
        #expect(delivered.map(\.brief) == ["\(version + 1): left seated"])
        #expect(delivered[0].event("seated")?["bot"] == true)
        #expect(stage.received(stage.resume(token)) == ["refused bad_token"])
        // It was this seat's turn, so the bot moves.
        stage.wait(0)
        #expect(stage.received(other).first?.hasPrefix("\(version + 2): played") == true)
        let late = stage.connect()
        stage.attach(late, .join(name: "L", seat))
        #expect(stage.received(late) == ["refused room_full"])
        #expect(stage.manager.players == 3)
    }

    @Test func `after the match a seat stays free and the room ends with its last player`() {
        let stage = Stage()
        stage.seatFour(options(target: 1))
        stage.playMatch()
        let version = stage.table.version
        let token = stage.people[3].token
        stage.forget()
        stage.input(3, .leave)
        #expect(stage.received(0) == ["\(version + 1): left"])
        #expect(stage.received(stage.resume(token)) == ["refused bad_token"])
        for player in 0..<3 { stage.input(player, .leave) }
        #expect(stage.manager.roomCount == 0)
        #expect(stage.manager.players == 0)
        #expect(stage.manager.counters[.roomsEnded] == 1)
        #expect(stage.received(2).suffix(2) == ["ok at \(version + 4)", "closed 1000"])
    }

    @Test func `spectators see the table, act on nothing, and go unseen`() {
        let stage = Stage()
        stage.seatFour()
        let spectator = stage.watch()
        let joined = stage.messages(spectator)[0]
        #expect(joined["token"] == .null && joined["seat"] == .null)
        #expect(joined["state"]?["cards"] == [])
        #expect(joined["state"]?["phase"] == "choosing_trump")
        let inputs: [RoomInput] = [
            .bots, .trump(.spades), .play(Card("AS")!, nil), .say("x"), .emote("x"),
        ]
        for input in inputs {
            stage.input(spectator, input)
            #expect(stage.received(spectator) == ["error not_joined"])
        }
        stage.input(spectator, .leave)
        #expect(stage.received(spectator) == ["ok at 5", "closed 1000"])
        #expect(stage.received(0) == [])
        stage.input(0, .say("still here"))
        #expect(stage.received(spectator) == [])
    }

    @Test func `a room has 64 spectators at most`() {
        let stage = Stage()
        stage.seatFour()
        let spectators = (0..<64).map { _ in stage.watch() }
        #expect(stage.received(spectators[63]) == ["joined spectator at 5"])
        #expect(stage.received(stage.watch()) == ["refused overloaded"])
        stage.detach(spectators[0])
        #expect(stage.received(stage.watch()) == ["joined spectator at 5"])
    }
}
