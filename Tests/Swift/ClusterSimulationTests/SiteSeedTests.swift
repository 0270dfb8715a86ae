import ClusterSimulation
import FaultInjection
import Simulation
import Testing

/// Tests of simulated clusters behind a game site. Tests/System/Simulation/clusters runs more seeds,
/// and looks for the injected bugs.
@Suite struct SiteSeedTests {
    @Test func `the site gets the results that its users saw`() {
        let seed = TestSeed.given ?? 1
        var run = ClusterRun(seed: seed, minutes: 0.3, hasSite: true)
        let outcome = run.simulate()
        #expect(
            outcome.violation == nil, "--cluster --site --interval 0 --minutes 0.3 --seed \(seed)")
        #expect(outcome.site["seen_completed"] != nil && outcome.site["completed"] != nil)
    }
}
