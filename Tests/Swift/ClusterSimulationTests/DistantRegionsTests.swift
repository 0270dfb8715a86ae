import Gossip
import Simulation
import Testing

@testable import ClusterSimulation

/// Small versions of `hokmd-simulate --scenario regions`.
@Suite struct DistantRegionsTests {
    private let roundTrip = Duration.milliseconds(250)

    @Test(arguments: NodeLocation.Copies.allCases)
    func `no node is suspected, and only a distant copy costs a round trip`(
        copies: NodeLocation.Copies
    ) {
        var run = RegionRun(
            Regions(roundTrip: roundTrip, copies: copies), seed: 1, tables: 4, hasLocalPlayers: true
        )
        let played = run.play(for: .seconds(40), loss: 0.01)
        #expect(run.world.violation == nil && run.world.disagreement == nil)
        #expect(played.suspicions == 0 && played.views == 0)
        let least = copies == .other ? roundTrip : .microseconds(1)
        #expect((least...least + .milliseconds(20)).contains(played.moves.quantile(0.5)))
    }

    @Test(arguments: RegionRun.Loss.allCases)
    func `rooms with a copy in another region continue`(loss: RegionRun.Loss) {
        var run = RegionRun(Regions(roundTrip: roundTrip), seed: 1, tables: 8)
        let failover = run.fail(loss)
        #expect(run.world.violation == nil && run.world.disagreement == nil)
        #expect(failover.rooms > 0 && failover.roomsLost == 0 && failover.falseDeaths == 0)
        #expect(failover.pause <= .seconds(8))
    }

    @Test func `rooms with both copies in a lost region are lost, and the cluster continues`() {
        var run = RegionRun(Regions(roundTrip: roundTrip, copies: .same), seed: 1, tables: 8)
        let failover = run.fail(.region)
        #expect(run.world.violation == nil && run.world.disagreement == nil)
        #expect(failover.rooms > 0 && failover.roomsLost == failover.rooms)
    }
}
