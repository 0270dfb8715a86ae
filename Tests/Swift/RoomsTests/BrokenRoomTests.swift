import Core
import Game
import JSON
import PlayerProtocol
import Synchronization
import Testing

@testable import RoomMessages
@testable import Rooms

@Suite struct BrokenRoomTests {
    /// Runs the body as in production, where a broken rule ends no process.
    private func brokenRules(_ body: () -> Void) -> [String] {
        let rules = Mutex<[String]>([])
        Invariants.$observer.withValue(
            { rule in rules.withLock { $0.append(rule) } }, operation: body)
        return rules.withLock { $0 }
    }

    enum Bug: String, CaseIterable {
        case refusedAction = "the table accepts the actions of its room"
        case lostPlayer = "each human at the table is a player of the room"
        case wrongSeat = "only the session of a seat gets its cards"

        func apply(to room: inout RoomState) {
            switch self {
            case .refusedAction: room.apply(.start)
            case .lostPlayer: room.players[east] = nil
            case .wrongSeat: room.audience.setSeat(east, of: SessionID(1))
            }
        }
    }

    @Test(arguments: Bug.allCases)
    func `a broken room ends alone, and shows nothing of the change`(bug: Bug) {
        let (stage, other) = (Stage(), RoomCode("XYZ234")!)
        stage.seatFour()
        let stranger = stage.connect()
        stage.attach(stranger, .create(name: "Bo", TableOptions()), to: other)
        stage.forget()
        let rules = brokenRules {
            stage.change(stage.code) { room in
                room.state.apply(.say("unseen"))
                bug.apply(to: &room.state)
            }
        }
        #expect(rules == [bug.rawValue])
        for player in 0..<4 { #expect(stage.received(player) == ["notice", "closed 1000"]) }
        let counters = stage.manager.counters
        #expect(counters[.roomsBroken] == 1 && counters[.matchesLost] == 1)
        #expect(counters[.matchesCompleted] == 0 && counters[.matchesAbandoned] == 0)
        stage.input(stranger, .bots)
        #expect(stage.manager.listing.map(\.code) == [other] && stage.manager.listing[0].bots == 3)
    }

    @Test(arguments: [false, true])
    func `a result of the broken change is replaced by lost, also after a failover`(ownerDies: Bool)
    {
        let (stage, voters, _) = DiskStage.cluster()
        stage.startOrdered()
        stage.playToLastCard()
        for voter in voters { voter.isHanging = true }
        stage.owner.server?.manager.rooms[stage.code]?.room.state.players[east] = nil
        #expect(brokenRules { stage.play() }.count == 1)
        if ownerDies { stage.kill(stage.owner) }
        for voter in voters { voter.isHanging = false }
        stage.agree()
        stage.wait(2_000)
        #expect(stage.results.map { $0["reason"] } == ["lost"] && stage.table == nil)
        #expect(voters.allSatisfy { stage.storedRooms(of: $0).isEmpty })
    }

    @Test func `a result from before the broken change reaches the site unchanged`() {
        let results = [false, true].map { breaks in
            let (stage, voters, _) = DiskStage.cluster()
            stage.startOrdered()
            stage.playToLastCard()
            for voter in voters { voter.isHanging = true }
            stage.play()
            if breaks {
                stage.owner.server?.manager.rooms[stage.code]?.room.state.players[east] = nil
                #expect(
                    brokenRules {
                        let now = stage.now
                        stage.owner.server?.handle(
                            .change { $0.announce("hello", now: now) }, now: now)
                    }.count == 1
                )
            }
            stage.wait(100)
            stage.kill(stage.owner)
            for voter in voters { voter.isHanging = false }
            stage.agree()
            stage.wait(2_000)
            return stage.results
        }
        #expect(results[0].map { $0["reason"] } == ["completed"] && results[1] == results[0])
    }
}
