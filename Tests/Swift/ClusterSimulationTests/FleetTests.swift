import ClusterSimulation
import TestSupport
import Testing

@Suite struct FleetTests {
    @Test(.tier(.check), arguments: 1...8 as ClosedRange<UInt64>)
    func `a scaler keeps its promises with a faulty cloud`(seed: UInt64) throws {
        var run = try FleetRun(seed: seed, reader: nil)
        #expect(run.simulate() == nil)
    }
}
