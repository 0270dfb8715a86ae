import Simulation
import Testing

@testable import ClusterSimulation

@Suite struct BrokenPathTests {
    @Test(arguments: [0, 1, 6] as [UInt64])
    func `games continue while a path is broken`(seed: UInt64) {
        var run = BrokenPathRun(seed: seed)
        #expect(run.simulate().violation == nil)
    }

    @Test func `the check of progress finds nodes that announce no broken links`() {
        var run = BrokenPathRun(seed: 0, hidesLinks: true)
        #expect(run.simulate().violation?.invariant == .progress)
    }
}
