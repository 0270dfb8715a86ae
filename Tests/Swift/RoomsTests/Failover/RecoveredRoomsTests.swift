import Core
import Game
import Gossip
import Link
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

/// Tests of rooms in a cluster that `hokmd recover` has continued without some servers.
@Suite struct RecoveredRoomsTests {
    private let code = RoomCode("ABC234")!

    private func recover(_ stage: ClusterStage, without lost: [ServerInstance]) {
        let rest = stage.instances.filter { !lost.contains($0) }
        for instance in lost { stage.kill(instance) }
        stage.agree(
            on: rest.map { .init(id: $0.id, instance: $0.instance) },
            lineage: stage.view.lineage + 1 << 20)
        for instance in rest { stage.install(at: instance) }
        stage.installAtGateway()
        stage.runUntilIdle(200)
    }

    @Test func `a room without a surviving copy is gone at once, and stays gone`() throws {
        let stage = ClusterStage.hosting(code, servers: 4)
        let pair = stage.gatewayMap.holders(of: code)
        let offer = try #require(stage.servers[pair[1]]?.manager.copies[code]?.offer(of: code))
        recover(stage, without: pair)
        let owner = stage.gatewayMap.holders(of: code)[0]
        stage.act(owner) {
            $0.receive(.offer(offer), from: pair[1], view: stage.view.number, now: stage.now)
        }
        #expect(stage.servers[owner]?.manager.roomCount == 0)
        let claim = SeatClaim(
            room: code, seat: south, roomInstance: 1, generation: 1, expires: .max)
        #expect(
            stage.answers(to: .resume(claim, version: 3), by: 90, in: code, at: owner)
                == [.refused(SessionID(90), .badToken)])
    }

    @Test func `a room continues from its copy, which a shut-out server cannot drop`() {
        let stage = ClusterStage.hosting(code, servers: 4)
        let lost = stage.gatewayMap.holders(of: code)[0]
        recover(stage, without: [lost])
        let pair = stage.gatewayMap.holders(of: code)
        stage.act(pair[1]) {
            $0.receive(.drop(code, epoch: 99), from: lost, view: 99, now: stage.now)
        }
        #expect(stage.servers[pair[0]]?.manager.roomCount == 1)
        #expect(stage.servers[pair[1]]?.manager.holdsCopy(of: code) == true)
    }
}
