import Core
import Game
import Gossip
import Link
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

@Suite struct MatchCountTests {
    private let code = RoomCode("ABC234")!

    /// Started, completed, abandoned and lost matches.
    private func counts(_ all: Counts...) -> [Int] { counts(all) }
    private func counts(_ all: [Counts]) -> [Int] {
        [Counter.matchesStarted, .matchesCompleted, .matchesAbandoned, .matchesLost]
            .map { all.reduce(Counts(), +)[$0] }
    }

    /// Starts the match on the owner. The successor has not received it yet.
    private func start(on stage: ClusterStage) {
        stage.act(stage.owner(of: code)!) {
            $0.receive(
                .input(SessionID(1), id: nil, code, index: 1, .bots), from: stage.gateway,
                now: stage.now)
        }
    }

    private func installView(on stage: ClusterStage, draining: ServerInstance? = nil) {
        stage.agree(
            on: stage.instances.map {
                .init(
                    id: $0.id, instance: $0.instance, state: $0 == draining ? .draining : .serving)
            })
        for instance in stage.instances { stage.install(at: instance) }
        stage.installAtGateway()
        stage.runUntilIdle(600)
    }

    @Test func `a match that a team wins is completed, also after its room has ended`() {
        let stage = Stage()
        stage.seatFour(options(target: 1))
        #expect(counts(stage.manager.counters) == [1, 0, 0, 0])
        stage.playMatch()
        for player in 0..<4 { stage.input(player, .leave) }
        #expect(stage.manager.roomCount == 0)
        #expect(counts(stage.manager.counters) == [1, 1, 0, 0])
    }

    @Test func `a match that all players leave is abandoned, and a waiting room is no match`() {
        let stage = Stage()
        stage.seatFour()
        for player in 0..<4 { stage.input(player, .leave) }
        #expect(counts(stage.manager.counters) == [1, 0, 1, 0])
        let waiting = Stage()
        waiting.attach(waiting.connect(), .create(name: "P0", options()))
        waiting.input(0, .leave)
        #expect(counts(waiting.manager.counters) == [0, 0, 0, 0])
    }

    @Test func `each rematch counts as a match`() throws {
        var manager = Stage().manager
        var (now, index): (Instant, UInt64) = (0, 0)
        func send(_ frame: GatewayFrame) {
            manager.receive(frame, from: GatewayID(1), now: now)
            manager.endTurn()
        }
        var options = options(target: 1)
        options.isHosted = true
        send(
            .attach(
                SessionID(1), id: 1, code, .create(name: "Ana", options), ClientProfile()))
        for request in [RoomRequest.start, .again(isReady: true), .again(isReady: true)] {
            index += 1
            send(.input(SessionID(1), id: nil, code, index: index, .table(request)))
            // The turn timer plays the player's cards.
            while manager.rooms[code]?.room.table.position.isRunning == true {
                now = try #require(manager.nextDeadline)
                manager.advance(to: now)
                manager.endTurn()
            }
        }
        #expect(counts(manager.counters) == [3, 3, 0, 0])
    }

    @Test(arguments: [false, true])
    func `a start counts once when the owner dies`(isCommitted: Bool) {
        let stage = ClusterStage.hosting(code, servers: 3)
        let servers = Array(stage.servers.values)
        start(on: stage)
        if isCommitted { stage.runUntilIdle(50) }
        stage.kill(stage.owner(of: code)!)
        installView(on: stage)
        start(on: stage)
        stage.runUntilIdle(50)
        #expect(counts(servers.map(\.manager.counters)) == [1, 0, 0, 0])
    }

    @Test func `a start counts once when the room is handed over before its commit`() {
        let stage = ClusterStage.hosting(code, servers: 3)
        start(on: stage)
        installView(on: stage, draining: stage.owner(of: code))
        let takeovers = stage.servers.values.map(\.manager.counters[.roomsTakenOver]).reduce(0, +)
        #expect(takeovers == 1)
        #expect(counts(stage.servers.values.map(\.manager.counters)) == [1, 0, 0, 0])
    }

    @Test func `a match whose two servers die is lost once, however many players return`() {
        let stage = ClusterStage.hosting(code, servers: 4)
        let servers = Array(stage.servers.values)
        stage.player(2, in: code, .join(name: "Ben", nil))
        stage.runUntilIdle(50)
        start(on: stage)
        stage.runUntilIdle(50)
        for holder in stage.gatewayMap.holders(of: code) { stage.kill(holder) }
        installView(on: stage)
        installView(on: stage, draining: stage.owner(of: code))
        #expect(counts(servers.map(\.manager.counters)) == [1, 0, 0, 1])
        #expect(servers.map(\.manager.counters[.roomsLost]).reduce(0, +) == 1)
    }
}
