import Core
import Game
import Gossip
import Link
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

/// Bugs that `hokmd-simulate --cluster` found, each as the shortest sequence that shows it.
@Suite struct FoundBySimulationTests {
    private let code = RoomCode("ABC234")!

    private func stage(servers count: Int) -> ClusterStage {
        let stage = ClusterStage.hosting(code, servers: count)
        stage.player(2, in: code, .join(name: "Ben", nil))
        stage.runUntilIdle(50)
        return stage
    }

    private func agree(
        _ stage: ClusterStage, on instances: [ServerInstance], at others: [ServerInstance],
        except sleeper: ServerInstance? = nil
    ) {
        stage.agree(on: instances.map { .init(id: $0.id, instance: $0.instance) })
        for instance in instances + others where instance != sleeper { stage.install(at: instance) }
        stage.installAtGateway()
        stage.runUntilIdle(200)
    }

    @Test func `a server outside of the view drops its copies once other servers hold the rooms`() {
        let stage = stage(servers: 3)
        let pair = stage.gatewayMap.holders(of: code)
        let rest = stage.instances.filter { $0 != pair[1] }
        // The other servers cannot tell it that it was replaced.
        for other in rest { stage.disconnect(pair[1], other) }
        agree(stage, on: rest, at: [])
        for other in rest { stage.connect(pair[1], other) }
        stage.install(at: pair[1])
        stage.runUntilIdle(200)
        #expect(stage.servers[pair[1]]?.manager.holdsNothing == true)
        #expect(stage.servers[pair[0]]?.manager.rooms[code] != nil)
    }

    @Test
    func `a room continues from the copy of a server outside of the view if it is the newest`() {
        let stage = stage(servers: 4)
        let pair = stage.gatewayMap.holders(of: code)
        stage.say("one", by: SessionID(1))
        stage.runUntilIdle(50)
        stage.kill(pair[0])
        let rest = stage.instances.filter { $0 != pair[1] }
        agree(stage, on: rest, at: [pair[1]])
        #expect(rest.contains { stage.servers[$0]?.manager.rooms[code] != nil })
        #expect(stage.servers[pair[1]]?.manager.holdsNothing == true)
        stage.oracle.checkOnce()
        #expect(stage.oracle.faults == [])
    }

    @Test func `a takeover does not wait for a server that never held the room`() throws {
        let stage = stage(servers: 5)
        let pair = stage.gatewayMap.holders(of: code)
        stage.agree(
            on: stage.instances.filter { !pair.contains($0) }.map {
                .init(id: $0.id, instance: $0.instance)
            }
                + pair.map { .init(id: $0.id, instance: $0.instance, state: .draining) })
        stage.installAtGateway()
        let next = stage.gatewayMap.holders(of: code)
        stage.kill(try #require(stage.instances.first { !(pair + next).contains($0) }))
        for instance in stage.instances { stage.install(at: instance) }
        stage.runUntilIdle(200)
        #expect(stage.servers[next[0]]?.manager.rooms[code] != nil)
        #expect(pair.allSatisfy { stage.servers[$0]?.manager.holdsNothing == true })
    }

    @Test func `of two equal copies the one that was validated last counts`() {
        let stage = ClusterStage(servers: 5)
        // The holders in these views are gone later.
        let (stale, fresh) = (stage.view.number, stage.view.number + 3)
        let gone = ServerInstance(id: NodeID(rawValue: 77), instance: 1)
        stage.agree(on: [.init(id: gone.id, instance: 1)])
        for instance in stage.instances { stage.install(at: instance) }
        for _ in 0..<3 { agree(stage, on: stage.instances, at: []) }
        for number in 0..<40 {
            let code = RoomCode(number: UInt32(number * 7_919_111) % RoomCode.bound)!
            let owner = stage.gatewayMap.holders(of: code)[0]
            let donors = stage.instances.filter { $0 != owner }
            let record = record(of: code)
            var manager = stage.servers[owner]!.manager
            var (takeovers, rooms, cluster) = (manager.takeovers, manager.rooms, manager.cluster)
            // The fresh copy is with another server each time, because the order of a dictionary
            // varies.
            for (index, donor) in donors.enumerated() {
                let offer = RoomOffer(
                    room: code, epoch: stale, revision: 5, pair: [donor, gone],
                    validated: index == number % donors.count ? fresh : stale, record: record)
                _ = takeovers.add(
                    offer, from: donor, &rooms, manager.copies, cluster, in: &manager.turn)
            }
            let before = manager.counters[.roomsTakenOver]
            _ = takeovers.decide(code, &rooms, &manager.copies, cluster, in: &manager.turn)
            #expect(manager.counters[.roomsTakenOver] == before + 1, "\(code)")
        }
    }

    @Test func `a successor that missed a view does not pause the room forever`() {
        let stage = stage(servers: 3)
        let pair = stage.gatewayMap.holders(of: code)
        let rest = stage.instances.filter { $0 != pair[1] }
        for _ in 0..<3 { agree(stage, on: rest + [pair[1]], at: [], except: pair[1]) }
        stage.install(at: pair[1])
        stage.runUntilIdle(100)
        stage.say("one", by: SessionID(1))
        stage.runUntilIdle(200)
        #expect(stage.oracle.wasReceived("one"))
        stage.kill(pair[0])
        agree(stage, on: stage.instances, at: [])
        stage.runUntilIdle(300)
        #expect(stage.servers[pair[1]]?.manager.rooms[code] != nil)
        stage.oracle.checkOnce()
        #expect(stage.oracle.faults == [])
    }

    // MARK: Refusals

    private var foreignToken: Attach {
        .resume(
            SeatClaim(
                room: code, seat: south, roomInstance: 1, generation: 1, expires: .max),
            version: 3)
    }

    @Test func `a room that may come back with servers outside of the view is not denied`() {
        let stage = stage(servers: 4)
        let pair = stage.gatewayMap.holders(of: code)
        let rest = stage.instances.filter { !pair.contains($0) }
        for one in pair { for other in rest { stage.disconnect(one, other) } }
        agree(stage, on: rest, at: [])
        let owner = stage.gatewayMap.holders(of: code)[0]
        for attach in [.watch, .join(name: "Eve", nil), foreignToken] as [Attach] {
            let received = stage.answers(to: attach, by: 90, in: code, at: owner)
            #expect(received == [.refused(SessionID(90), .unavailable)], "\(attach)")
        }
        // The wait is limited.
        stage.now += RoomSettings.newestCopyWaitMax
        #expect(
            stage.answers(to: foreignToken, by: 91, in: code, at: owner)
                == [.refused(SessionID(91), .badToken)])
    }

    @Test func `a server that missed its own removal does not deny a newer room`() {
        let stage = ClusterStage(servers: 3)
        stage.runUntilIdle(100)
        let pair = stage.gatewayMap.holders(of: code)
        let rest = stage.instances.filter { $0 != pair[0] }
        // A missing link to a server that does not hold the room changes nothing.
        stage.disconnect(pair[0], rest.first { $0 != pair[1] })
        #expect(
            stage.answers(to: .watch, by: 91, in: code, at: pair[0])
                == [.refused(SessionID(91), .noSuchRoom)])
        stage.disconnect(pair[0], pair[1])
        agree(stage, on: rest, at: [])
        let answers = stage.answers(to: .watch, by: 90, in: code, at: pair[0])
        #expect(answers == [.refused(SessionID(90), .unavailable)])
        // Found by cluster seed 839930121407: the link was up, and the successor had the later view.
        stage.connect(pair[0], pair[1])
        #expect(stage.answers(to: .watch, by: 92, in: code, at: pair[0]) == [])
    }

    /// Cluster seed 2000006435.
    @Test func `two servers that are cut off together do not deny a newer room`() {
        let stage = ClusterStage(servers: 4)
        stage.runUntilIdle(100)
        let pair = stage.gatewayMap.holders(of: code)
        let rest = stage.instances.filter { !pair.contains($0) }
        for one in pair { for other in rest { stage.disconnect(one, other) } }
        agree(stage, on: rest, at: [])
        stage.act(pair[0]) { $0.update(seesMajority: false) }
        #expect(
            stage.answers(to: .watch, by: 90, in: code, at: pair[0])
                == [.refused(SessionID(90), .unavailable)])
    }

    @Test func `an owner that missed its own removal refuses no session`() {
        let stage = stage(servers: 3)
        let pair = stage.gatewayMap.holders(of: code)
        let rest = stage.instances.filter { $0 != pair[0] }
        for other in rest { stage.disconnect(pair[0], other) }
        agree(stage, on: rest, at: [])
        #expect(stage.answers(to: foreignToken, by: 90, in: code, at: pair[0]) == [])
        // When it installs the view, the refused session is sent to the room's new owner.
        stage.queues.removeAll(on: .init(source: pair[0], target: nil))
        stage.install(at: pair[0])
        let delivered = stage.queues[.init(source: pair[0], target: nil)]
        #expect(
            delivered.contains { envelope in
                if case .toGateway(.moved(SessionID(90))) = envelope { true } else { false }
            })
    }

    @Test func `a player whose leave is not committed is sent to the room's new owner`() {
        let stage = stage(servers: 3)
        let pair = stage.gatewayMap.holders(of: code)
        let rest = stage.instances.filter { $0 != pair[0] }
        for other in rest { stage.disconnect(pair[0], other) }
        let leave = GatewayFrame.input(SessionID(2), id: nil, code, index: 1, .leave)
        stage.post(.toRoom(leave), from: nil, to: pair[0])
        stage.runUntilIdle(200)
        stage.agree(on: rest.map { .init(id: $0.id, instance: $0.instance) })
        stage.install(at: pair[0])
        let delivered = stage.queues[.init(source: pair[0], target: nil)]
        #expect(
            delivered.contains { envelope in
                if case .toGateway(.moved(SessionID(2))) = envelope { true } else { false }
            })
    }

    @Test func `an owner that missed its own removal shows its state to no spectator`() {
        let stage = stage(servers: 3)
        let pair = stage.gatewayMap.holders(of: code)
        let rest = stage.instances.filter { $0 != pair[0] }
        for other in rest { stage.disconnect(pair[0], other) }
        agree(stage, on: rest, at: [])
        #expect(stage.answers(to: .watch, by: 90, in: code, at: pair[0]) == [])
    }

    @Test func `a room that its last player leaves sends no events before their commit`() {
        let stage = ClusterStage.hosting(code, servers: 2)
        let pair = stage.gatewayMap.holders(of: code)
        stage.disconnect(pair[0], pair[1])
        stage.say("one", by: SessionID(1))
        stage.post(.toRoom(.withdraw(SessionID(1), code)), from: nil, to: pair[0])
        stage.runUntilIdle(200)
        #expect(!stage.oracle.wasReceived("one"))
        stage.connect(pair[0], pair[1])
        stage.runUntilIdle(1_500)
        #expect(stage.oracle.wasReceived("one"))
        for holder in pair { #expect(stage.servers[holder]?.manager.holdsNothing == true) }
    }

    // MARK: Pauses and vacancies

    @Test func `players are told when a paused room continues without a successor`() throws {
        let stage = stage(servers: 2)
        let pair = stage.gatewayMap.holders(of: code)
        stage.disconnect(pair[0], pair[1])
        stage.say("one", by: SessionID(1))
        stage.runUntilIdle(1_500)
        #expect(stage.sessions[SessionID(1)]?.pauseNotices == [true])
        let since = try #require(
            stage.servers[pair[0]]?.manager.rooms[code]?.replication.pendingSince)
        // The pause continues under the new holders.
        stage.agree(on: stage.instances.map { .init(id: $0.id, instance: $0.instance) })
        stage.install(at: pair[0])
        #expect(stage.servers[pair[0]]?.manager.rooms[code]?.replication.pendingSince == since)
        agree(stage, on: [pair[0]], at: [])
        #expect(stage.oracle.wasReceived("one"))
        #expect(stage.sessions[SessionID(1)]?.pauseNotices == [true, false])
    }

    @Test func `a new owner reports a full room to the lobby`() throws {
        let stage = ClusterStage(servers: 3)
        for number in 1...4 {
            stage.player(number, in: code, .quick(name: "p\(number)", isNew: true))
            stage.runUntilIdle(50)
        }
        let pair = stage.gatewayMap.holders(of: code)
        stage.vacancies = []
        stage.kill(pair[0])
        agree(stage, on: stage.instances, at: [])
        #expect(stage.vacancies.map(\.room) == [code])
        #expect(stage.vacancies.map(\.freeSeats) == [0])
    }

    @Test func `frames of a gateway with a newer view wait for that view`() {
        let stage = stage(servers: 2)
        let owner = stage.gatewayMap.holders(of: code)[0]
        stage.agree(on: stage.instances.map { .init(id: $0.id, instance: $0.instance) })
        let number = stage.view.number
        stage.queues.removeAll(on: .init(source: owner, target: nil))
        stage.act(owner) {
            $0.receive(
                .attach(SessionID(90), id: 1, code, .watch), from: stage.gateway, view: number,
                now: stage.now)
        }
        #expect(
            stage.servers[owner]?.manager.rooms[code]?.room.state.audience.connections.count == 2)
        for instance in stage.instances { stage.install(at: instance) }
        #expect(
            stage.servers[owner]?.manager.rooms[code]?.room.state.audience.connections.count == 3)
    }

    private func record(of code: RoomCode) -> [UInt8] {
        let secret = Seed(bytes: [UInt8](repeating: 3, count: 32))!
        let identity = TableIdentity(room: code, options: TableOptions(), secret: secret)
        return Room(identity, settings: RoomSettings(), now: 0).record(at: 0)
    }
}
