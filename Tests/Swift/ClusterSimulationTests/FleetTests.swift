import ClusterSimulation
import TestSupport
import Testing

@Suite struct FleetTests {
    /// The last three seeds found a balancer that was rented because another cluster had one, a dead balancer that
    /// no alarm named, and an oracle that forgot a hanging launch.
    @Test(.tier(.check), arguments: [1, 2, 3, 4, 5, 21, 7_100_178, 8_500_005] as [UInt64])
    func `a scaler keeps its promises with a faulty cloud`(seed: UInt64) throws {
        var run = try FleetRun(seed: seed, reader: nil)
        #expect(try run.simulate() == nil)
    }
}
