import ClusterSimulation
import TestSupport
import Testing

@Suite struct FleetTests {
    /// The last two seeds found a back-off that each handover began anew, and a total of players that never fell.
    @Test(.tier(.check), arguments: Array(1...8) + [2_685_508_084, 2_685_509_681] as [UInt64])
    func `a scaler keeps its promises with a faulty cloud`(seed: UInt64) throws {
        var run = try FleetRun(seed: seed, reader: nil)
        #expect(run.simulate() == nil)
    }
}
