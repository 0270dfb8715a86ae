import ClusterSimulation
import FaultInjection
import Gossip
import Simulation
import Testing

@Suite struct LittleCPUTests {
    @Test func `servers with little CPU join and drain in steps, and keep every invariant`() {
        var run = ClusterRun(seed: 1, minutes: 0.5, isBatching: true)
        #expect(run.simulate().violation == nil)
        let weights = Set(run.views.flatMap(\.servers).map(\.weight))
        #expect(weights.count > 8)
    }
}
