import Core
import Game
import Gossip
import JSON
import Link
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

/// What happens to a room when servers die, join and drain, step by step.
@Suite struct FailoverTests {
    private let code = RoomCode("ABC234")!

    private func table(on stage: ClusterStage, botsAfter: Int? = nil) -> [SessionID] {
        var options = TableOptions()
        options.turnSeconds = 0
        options.botsAfterSeconds = botsAfter
        let ana = stage.player(1, in: code, .create(name: "Ana", options))
        stage.runUntilIdle(50)
        let ben = stage.player(2, in: code, .join(name: "Ben", nil))
        stage.runUntilIdle(50)
        return [ana, ben]
    }

    private func pair(on stage: ClusterStage) -> [ServerInstance] {
        stage.gatewayMap.holders(of: code)
    }

    @Test func `a move is not shown before the successor holds it`() {
        let stage = ClusterStage(servers: 3)
        let people = table(on: stage)
        let pair = pair(on: stage)
        let before = stage.sessions[people[0]]!.version
        stage.say("one", by: people[0])
        stage.deliver(on: .init(source: nil, target: pair[0]))
        #expect(stage.queues[.init(source: pair[0], target: nil)].isEmpty)
        stage.deliver(on: .init(source: pair[0], target: pair[1]))
        #expect(stage.sessions[people[0]]?.version == before)
        stage.deliver(on: .init(source: pair[1], target: pair[0]))
        stage.runUntilIdle(0)
        #expect(stage.sessions[people[0]]?.version == before + 1)
        #expect(stage.sessions[people[0]]?.unanswered.isEmpty == true)
    }

    @Test func `a large takeover takes turns, and a room whose player waits comes first`() {
        let stage = ClusterStage(servers: 2)
        let (dying, next) = (stage.instances[0], stage.instances[1])
        let codes = (1...2_000).compactMap { RoomCode(number: $0) }.filter {
            stage.owner(of: $0) == dying
        }.prefix(150)
        let players = codes.map {
            stage.player(Int($0.number), in: $0, .create(name: "Ana", TableOptions()))
        }
        stage.runUntilIdle(500)
        stage.kill(dying)
        stage.say("one", by: players[149])
        stage.agree(on: [View.Server(id: next.id, instance: next.instance)])
        stage.install(at: next)
        stage.installAtGateway()
        let link = ClusterStage.Connection(source: nil, target: next)
        while !stage.queues[link].isEmpty { stage.deliver(on: link) }
        #expect(stage.servers[next]?.manager.roomCount == Takeovers.perTurnMax + 1)
        #expect(stage.servers[next]?.manager.rooms[codes[149]] != nil)
        stage.runUntilIdle(500, step: 10)
        #expect(stage.servers[next]?.manager.rooms.gauges.unreplicated == 150)
        #expect(stage.sessions.values.allSatisfy { $0.isIn && $0.unanswered.isEmpty })

        // A new successor gets its copies in parts too.
        let new = stage.add(3)
        stage.agree(on: [
            View.Server(id: next.id, instance: 1, weight: 100_000),
            View.Server(id: new.id, instance: 1, weight: 1),
        ])
        stage.framesOfCopies = []
        for server in [new, next] { stage.install(at: server) }
        #expect(stage.framesOfCopies.count == RunningRooms.idleCopiesPerTurnMax)
        stage.runUntilIdle(500)
        #expect(stage.servers[new]?.manager.copyCount == 150)
    }

    @Test func `takeovers that no player waits for pause while other players move`() throws {
        let stage = ClusterStage(servers: 2)
        let (dying, next) = (stage.instances[0], stage.instances[1])
        let codes = (1...2_000).compactMap { RoomCode(number: $0) }
        let staying = try #require(codes.first { stage.owner(of: $0) == next })
        let players = ([staying] + codes.filter { stage.owner(of: $0) == dying }.prefix(150)).map {
            stage.player(Int($0.number), in: $0, .create(name: "Ana", TableOptions()))
        }
        stage.runUntilIdle(500)
        stage.kill(dying)
        stage.say("one", by: players[0])
        stage.deliver(on: .init(source: nil, target: next))
        stage.agree(on: [View.Server(id: next.id, instance: next.instance)])
        stage.install(at: next)
        let batches = [0, 0, 9, 1, 40, 100, 50, 0].map { (pause: Int) in
            stage.tick(.milliseconds(pause))
            return (stage.servers[next]?.manager.roomCount ?? 0) / Takeovers.perTurnMax
        }
        #expect(batches == [2, 2, 2, 3, 4, 4, 5, 6])
    }

    @Test func `when the owner dies, its successor continues with every acknowledged move`() {
        let stage = ClusterStage(servers: 3)
        let people = table(on: stage)
        let pair = pair(on: stage)
        stage.say("one", by: people[0])
        stage.runUntilIdle(50)
        stage.say("two", by: people[1])
        stage.deliver(on: .init(source: nil, target: pair[0]))
        stage.kill(pair[0])
        stage.agree(on: stage.instances.map { .init(id: $0.id, instance: $0.instance) })
        for instance in stage.instances { stage.install(at: instance) }
        stage.installAtGateway()
        stage.runUntilIdle(200)
        #expect(self.pair(on: stage)[0] == pair[1])
        #expect(stage.oracle.wasReceived("two"))
        stage.oracle.checkOnce()
        #expect(stage.oracle.faults == [])
        for id in people {
            #expect(stage.sessions[id]?.unanswered.isEmpty == true)
            #expect(stage.sessions[id]?.isClosed == false)
            #expect(stage.sessions[id]?.answers.values.allSatisfy { $0["type"] == "ok" } == true)
        }
    }

    @Test func `a long chat before a failover disconnects no player after it`() {
        let stage = ClusterStage(servers: 3)
        let people = table(on: stage)
        for number in 10..<30 {
            stage.say("\(number)" + String(repeating: "x", count: 198), by: people[0])
            stage.runUntilIdle(50)
        }
        stage.kill(pair(on: stage)[0])
        stage.say(String(repeating: "y", count: 200), by: people[0])
        stage.agree(on: stage.instances.map { .init(id: $0.id, instance: $0.instance) })
        for instance in stage.instances { stage.install(at: instance) }
        stage.installAtGateway()
        stage.runUntilIdle(200)
        for id in people {
            #expect(stage.sessions[id]?.isClosed == false)
            #expect(stage.sessions[id]?.isIn == true)
        }
        stage.oracle.checkOnce()
        #expect(stage.oracle.faults == [])
    }

    @Test func `a room that ends while its successor is out of reach does not come back`() {
        let stage = ClusterStage(servers: 3)
        let people = table(on: stage)
        let pair = pair(on: stage)
        stage.disconnect(pair[0], pair[1])
        for id in people {
            let leave = GatewayFrame.input(id, id: nil, code, index: 1, .leave)
            stage.act(pair[0]) {
                $0.receive(leave, from: stage.gateway, now: stage.now)
            }
        }
        stage.runUntilIdle(100)
        stage.connect(pair[0], pair[1])
        stage.runUntilIdle(100)
        #expect(stage.servers[pair[0]]?.manager.holdsNothing == true)
        #expect(stage.servers[pair[1]]?.manager.holdsNothing == true)
    }

    @Test func `two servers that are not connected still accept new rooms`() {
        let stage = ClusterStage(servers: 3)
        let pair = pair(on: stage)
        let third = stage.instances.first { !pair.contains($0) }!
        // Each server has completed its offers in this view.
        stage.runUntilIdle(50)
        stage.disconnect(pair[0], third)
        let people = table(on: stage)
        #expect(people.allSatisfy { stage.sessions[$0]?.isIn == true })
    }

    @Test func `a failover is measured from the owner's loss to the first commit after it`() {
        let stage = ClusterStage(servers: 3)
        let people = table(on: stage)
        stage.say("one", by: people[0])
        stage.runUntilIdle(50)
        #expect(stage.failovers == [])
        let owner = pair(on: stage)[0]
        stage.kill(owner)
        let lost = stage.now
        stage.runUntilIdle(150)
        stage.agree(on: stage.instances.map { .init(id: $0.id, instance: $0.instance) })
        for instance in stage.instances { stage.install(at: instance) }
        stage.installAtGateway()
        stage.runUntilIdle(200)
        #expect(stage.failovers.count == 1)
        let length = stage.failovers.first ?? 0
        #expect((150...stage.now - lost).contains(length), "\(length)")

        // A draining server hands its rooms over, which is not a failover.
        let next = pair(on: stage)[0]
        let rest = stage.instances.filter { $0 != next }
        stage.agree(
            on: rest.map { .init(id: $0.id, instance: $0.instance) } + [
                .init(id: next.id, instance: next.instance, state: .draining)
            ])
        for instance in stage.instances { stage.install(at: instance) }
        stage.installAtGateway()
        stage.runUntilIdle(200)
        #expect(pair(on: stage)[0] != next)
        #expect(stage.failovers.count == 1)
    }

    @Test func `an owner that missed its own removal does not get the room back`() {
        let stage = ClusterStage(servers: 3)
        let people = table(on: stage)
        let sleeper = pair(on: stage)[0]
        stage.servers[sleeper]?.isPaused = true
        stage.say("while it sleeps", by: people[0])
        let rest = stage.instances.filter { $0 != sleeper }
        stage.agree(on: rest.map { .init(id: $0.id, instance: $0.instance) })
        for instance in rest { stage.install(at: instance) }
        stage.installAtGateway()
        stage.runUntilIdle(300)
        #expect(stage.oracle.wasReceived("while it sleeps"))
        stage.servers[sleeper]?.isPaused = false
        stage.runUntilIdle(300)
        stage.agree(
            on: (rest + [sleeper]).map { .init(id: $0.id, instance: $0.instance) })
        for instance in stage.instances { stage.install(at: instance) }
        stage.installAtGateway()
        stage.say("it is back", by: people[1])
        stage.runUntilIdle(300)
        #expect(stage.oracle.wasReceived("it is back"))
        stage.oracle.checkOnce()
        #expect(stage.oracle.faults == [])
        #expect(stage.servers.values.count { $0.manager.rooms[code] != nil } == 1)
    }

    @Test func `a room whose holders both died is lost, and the gateway is told`() {
        let stage = ClusterStage(servers: 4)
        let people = table(on: stage)
        for instance in pair(on: stage) { stage.kill(instance) }
        stage.agree(on: stage.instances.map { .init(id: $0.id, instance: $0.instance) })
        for instance in stage.instances { stage.install(at: instance) }
        stage.installAtGateway()
        stage.runUntilIdle(600)
        #expect(people.allSatisfy { stage.sessions[$0]!.isLost })
    }

    @Test func `a room with three holders survives the loss of two at once`() {
        let stage = ClusterStage(servers: 4, replicas: 3)
        let people = table(on: stage)
        let holders = pair(on: stage)
        #expect(holders.count == 3)
        stage.say("one", by: people[0])
        stage.runUntilIdle(50)
        #expect(stage.oracle.wasReceived("one"))
        stage.say("two", by: people[1])
        for instance in holders.prefix(2) { stage.kill(instance) }
        stage.agree(on: stage.instances.map { .init(id: $0.id, instance: $0.instance) })
        for instance in stage.instances { stage.install(at: instance) }
        stage.installAtGateway()
        stage.runUntilIdle(200)
        #expect(stage.servers[holders[2]]?.manager.rooms[code] != nil)
        #expect(stage.oracle.wasReceived("two"))
        stage.oracle.checkOnce()
        #expect(stage.oracle.faults == [])
    }

    @Test func `deadlines are extended by a pause`() {
        let stage = ClusterStage(servers: 3)
        let people = table(on: stage, botsAfter: 20)
        let pair = pair(on: stage)
        func bots() -> Int? { stage.servers[pair[0]]?.manager.listing(of: code)?.bots }
        stage.disconnect(pair[0], pair[1])
        stage.say("held", by: people[0])
        stage.runUntilIdle(60_000, step: 500)
        #expect(bots() == 0)
        stage.connect(pair[0], pair[1])
        stage.runUntilIdle(18_000, step: 500)
        #expect(stage.oracle.wasReceived("held"))
        #expect(bots() == 0, "of the 20 s hardly one had passed before the pause")
        stage.runUntilIdle(3_000, step: 500)
        #expect(bots() == 2)
    }

    @Test
    func
        `without a connection to the successor a room pauses, tells its players, and continues later`()
    {
        let stage = ClusterStage(servers: 3)
        let people = table(on: stage)
        let pair = pair(on: stage)
        stage.disconnect(pair[0], pair[1])
        stage.say("held", by: people[0])
        stage.runUntilIdle(1_200)
        #expect(!stage.oracle.wasReceived("held"))
        #expect(stage.sessions[people[0]]?.pauseNotices == [true])
        stage.connect(pair[0], pair[1])
        stage.runUntilIdle(200)
        #expect(stage.oracle.wasReceived("held"))
        #expect(stage.sessions[people[0]]?.pauseNotices == [true, false])
    }

    @Test func `rooms follow a server that joins and leave one that drains, and nothing is lost`() {
        let stage = ClusterStage(servers: 2)
        var rooms: [RoomCode: [SessionID]] = [:]
        var options = TableOptions()
        options.turnSeconds = 0
        for number in 0..<40 {
            let code = RoomCode(number: UInt32(number * 7_919_111) % RoomCode.bound)!
            rooms[code] = [
                stage.player(number + 1, in: code, .create(name: "P", options))
            ]
        }
        stage.runUntilIdle(100)
        let joined = stage.add(9)
        stage.agree(on: stage.instances.map { .init(id: $0.id, instance: $0.instance) })
        for instance in stage.instances { stage.install(at: instance) }
        stage.installAtGateway()
        stage.runUntilIdle(100)
        let share = stage.servers[joined]!.manager.roomCount
        #expect((5...25).contains(share), "\(share) of 40 rooms moved to one server of three")
        stage.agree(
            on: stage.instances.map {
                .init(
                    id: $0.id, instance: $0.instance, state: $0 == joined ? .draining : .serving)
            })
        for instance in stage.instances { stage.install(at: instance) }
        stage.installAtGateway()
        for (_, people) in rooms { stage.say("after \(people[0].rawValue)", by: people[0]) }
        stage.runUntilIdle(100)
        #expect(stage.servers[joined]!.manager.roomCount == 0)
        #expect(stage.servers[joined]!.manager.copies.isEmpty)
        #expect(stage.servers.values.reduce(0) { $0 + $1.manager.roomCount } == 40)
        #expect(stage.sessions.values.allSatisfy { $0.unanswered.isEmpty && $0.isIn })
        stage.oracle.checkOnce()
        #expect(stage.oracle.faults == [])
    }
}

extension ClusterStage.Envelope: Equatable {
    static func == (one: ClusterStage.Envelope, other: ClusterStage.Envelope) -> Bool {
        switch (one, other) {
        case (.peer(let one, let a), .peer(let other, let b)): one == other && a == b
        case (.toRoom(let one), .toRoom(let other)): one == other
        case (.toGateway(let one), .toGateway(let other)): one == other
        default: false
        }
    }
}
