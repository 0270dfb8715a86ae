import Core
import Game
import Gossip
import Link
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

/// The answers for a room that does not exist, after servers died one after the other.
@Suite struct ReplicatedViewTests {
    private let code = RoomCode("ABC234")!

    private func agree(_ stage: ClusterStage, on instances: [ServerInstance]) {
        stage.agree(on: instances.map { .init(id: $0.id, instance: $0.instance) })
        for instance in stage.instances { stage.install(at: instance) }
        stage.installAtGateway()
    }

    /// The owner's answer to a spectator.
    private func answer(_ stage: ClusterStage) -> [RoomFrame] {
        stage.answers(to: .watch, by: 90, in: code, at: stage.gatewayMap.holders(of: code)[0])
    }

    @Test func `servers that die one after the other lose no room`() {
        let stage = ClusterStage(servers: 4)
        stage.runUntilIdle(100)
        for instance in stage.gatewayMap.holders(of: code) {
            stage.kill(instance)
            agree(stage, on: stage.instances)
            stage.runUntilIdle(200)
        }
        #expect(answer(stage) == [.refused(SessionID(90), .noSuchRoom)])
    }

    @Test func `a room whose servers died together is awaited through the views of several joins`()
    {
        let stage = ClusterStage(servers: 4)
        stage.runUntilIdle(100)
        for instance in stage.gatewayMap.holders(of: code) { stage.kill(instance) }
        for _ in 0..<4 * Int(GossipLimits.rampStepsMax) {
            agree(stage, on: stage.instances)
            stage.runUntilIdle(0)
        }
        #expect(answer(stage) == [.refused(SessionID(90), .unavailable)])
    }

    @Test func `a joining server learns which past views were replicated`() {
        let stage = ClusterStage(servers: 4)
        stage.runUntilIdle(100)
        let pair = stage.gatewayMap.holders(of: code)
        for instance in pair {
            stage.kill(instance)
            agree(stage, on: stage.instances)
            stage.runUntilIdle(200)
        }
        for id: UInt64 in 50...80 {
            stage.add(id)
            agree(stage, on: stage.instances)
            stage.runUntilIdle(200)
            if stage.gatewayMap.holders(of: code)[0].id.rawValue == id { break }
        }
        #expect(stage.gatewayMap.holders(of: code)[0].id.rawValue >= 50)
        #expect(answer(stage) == [.refused(SessionID(90), .noSuchRoom)])
    }

    @Test func `a room may be lost if its second holder died before a new copy existed`() {
        let stage = ClusterStage(servers: 4)
        stage.runUntilIdle(100)
        let pair = stage.gatewayMap.holders(of: code)
        stage.kill(pair[0])
        agree(stage, on: stage.instances)
        // The second server dies before it has announced the view as replicated.
        stage.kill(pair[1])
        agree(stage, on: stage.instances)
        stage.runUntilIdle(200)
        #expect(answer(stage) == [.refused(SessionID(90), .unavailable)])
        stage.now += RoomSettings.newestCopyWaitMax
        #expect(answer(stage) == [.refused(SessionID(90), .noSuchRoom)])
    }

    @Test func `a view counts as replicated only when each room has its successor`() throws {
        let stage = ClusterStage.hosting(code, servers: 4)
        let pair = stage.gatewayMap.holders(of: code)
        stage.kill(pair[0])
        let next = stage.instances
        var map = ServerMap()
        map.learn(
            View(
                number: 9, lineage: GossipLimits.lineageMin,
                servers: next.map { .init(id: $0.id, instance: $0.instance) }, voters: Voters([])))
        let holders = map.holders(of: code)
        // The owner is not connected to its new successor.
        stage.disconnect(holders[0], holders[1])
        agree(stage, on: next)
        stage.runUntilIdle(200)
        let owner = try #require(stage.servers[holders[0]]?.manager)
        #expect(owner.cluster.replicated.replicatedViews.contains(stage.view.number) == false)
        stage.connect(holders[0], holders[1])
        stage.runUntilIdle(200)
        for instance in next {
            #expect(
                stage.servers[instance]?.manager.cluster.replicated.replicatedViews.contains(
                    stage.view.number) == true)
        }
    }
}
