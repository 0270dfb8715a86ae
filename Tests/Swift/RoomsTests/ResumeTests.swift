import Core
import Game
import JSON
import Link
import PlayerProtocol
import Testing

@testable import Rooms

@Suite struct ResumeTests {
    @Test func `a player who returns with any version receives exactly the later events`()
        throws
    {
        let stage = Stage(seed: testSeed)
        stage.seatFour(options(target: 4))
        stage.input(1, .say("سلام ☺︎"))
        stage.playMatch()
        // A seat whose player was never away, so that all its frames are known.
        let shown = stage.people[2].frames
        let end = stage.table.version
        // No hand is worth four points.
        #expect(end >= 2 * 29)
        var (resumed, token) = (0, stage.people[2].token)
        for version in 0...end + 3 {
            let player = stage.resume(token, version: version)
            token = stage.people[player].token
            #expect(stage.people[player].seat == north)
            let received = stage.messages(player)
            if received.first?["resumed"] == true {
                resumed += 1
                #expect(received[0]["state"] == .null)
                #expect(received[0]["version"] == .int(Int64(version)))
                #expect(received.count == Int(end - version) + 1)
                for frame in received.dropFirst() {
                    let version = UInt64(try #require(frame["version"]?.int))
                    let sent = try #require(shown[version])
                    let original = try JSONValue.parse(sent)
                    #expect(frame.eventsWithoutClock == original.eventsWithoutClock)
                }
            } else {
                #expect(received.map(\.brief) == ["joined seat 2 at \(end)"])
                #expect(received[0]["state"]?["phase"] == "over")
                #expect(version == 0 || version > end || version < stage.table.history.baseVersion)
            }
        }
        // The history has at least the last two hands.
        #expect(resumed >= 2 * 29 - 4)
    }

    @Test func `the running turn is sent with its remaining time`() throws {
        let stage = Stage()
        stage.seatFour(options(turnSeconds: 20))
        stage.play(3)
        let seat = try #require(stage.table.turn?.seat)
        let version = stage.people[seat.index].version
        stage.now += 7_000
        let player = stage.resume(stage.people[seat.index].token, version: version - 2)
        let turns = stage.messages(player).compactMap { $0.event("turn")?["deadline_ms"]?.int }
        #expect(turns == [20_000, 13_000])
        let other = stage.resume(stage.people[player].token)
        #expect(stage.messages(other).first?["state"]?["deadline_ms"] == 13_000)
    }

    @Test func `a version that was never reached gets the state`() {
        let stage = Stage()
        stage.seatFour()
        stage.detach(1)
        #expect(stage.table.version == 6)
        let token = stage.people[1].token
        // The return itself creates version 7, so the player cannot have seen it.
        let player = stage.resume(token, version: 7)
        #expect(stage.received(player) == ["joined seat 1 at 7"])
        let far = stage.resume(token, version: .max)
        #expect(stage.received(far) == ["joined seat 1 at 7"])
        let zero = stage.resume(token, version: 0)
        #expect(stage.received(zero) == ["joined seat 1 at 7"])
        let exact = stage.resume(token, version: 7)
        #expect(stage.received(exact) == ["joined seat 1 at 7 resumed"])
    }

    @Test func `all players see when one leaves and returns, including that one`() {
        let stage = Stage()
        stage.seatFour()
        stage.detach(2)
        #expect(stage.received(0) == ["6: presence"])
        let player = stage.resume(stage.people[2].token, version: 5)
        #expect(
            stage.received(player) == ["joined seat 2 at 5 resumed", "6: presence", "7: presence"])
        let last = stage.messages(0).last?.event("presence")
        #expect(
            last == [
                "type": "presence", "seat": 2, "online": true, "stand_in": false, "open": false,
            ])
        // A second detach changes nothing.
        stage.detach(2)
        #expect(stage.received(0) == [])
    }

    @Test func `a newer connection takes the seat over and the others see nothing`() {
        let stage = Stage()
        stage.seatFour()
        let player = stage.resume(stage.people[1].token, version: 5, gateway: 3)
        #expect(stage.received(1) == ["closed 4001"])
        #expect(stage.received(player) == ["joined seat 1 at 5 resumed"])
        #expect(stage.received(0) == [])
        // The end of the old socket does not affect the seat.
        stage.detach(1)
        #expect(stage.received(0) == [])
        stage.input(1, .say("ghost"), id: 3)
        #expect(stage.received(1) == [] && stage.received(0) == [])
        stage.input(player, .say("me"))
        #expect(stage.received(player) == ["6: said", "ok at 6"])
    }

    @Test func `a token is good until the one after the next was given`() {
        let stage = Stage()
        stage.seatFour()
        let first = stage.people[0].token
        let a = stage.resume(first)
        let second = stage.people[a].token
        #expect(second != first)
        // The newer token may have been lost, so the older one is still valid.
        let b = stage.resume(first)
        #expect(stage.received(b) == ["joined seat 0 at 5"])
        let c = stage.resume(second)
        let third = stage.people[c].token
        #expect(stage.received(c) == ["joined seat 0 at 5"])
        for old in [first] {
            #expect(stage.received(stage.resume(old)) == ["refused bad_token"])
        }
        #expect(stage.received(stage.resume(second)) == ["joined seat 0 at 5"])
        #expect(stage.received(stage.resume(third)) == ["joined seat 0 at 5"])
        #expect(stage.received(stage.resume(second)) == ["refused bad_token"])
    }

    @Test func `an expired token, or one of another room with this code, opens nothing`() throws {
        let stage = Stage()
        stage.seatFour()
        let token = stage.people[0].token
        stage.wallClock += 86_399
        #expect(stage.received(stage.resume(token)) == ["joined seat 0 at 5"])
        stage.wallClock += 1
        #expect(stage.received(stage.resume(token)) == ["refused bad_token"])
        let other = Stage(seed: 2)
        other.seatFour()
        #expect(other.received(other.resume(token)) == ["refused bad_token"])
        let empty = Stage()
        #expect(empty.received(empty.resume(token)) == ["refused bad_token"])
        let sealed = try #require(token)
        var claim = try #require(stage.tokens.open(sealed))
        claim.expires = .max
        claim.seat = west
        claim.generation = 9
        let forger = stage.connect()
        stage.attach(forger, .resume(claim, version: 0))
        #expect(stage.received(forger) == ["refused bad_token"])
    }
}
