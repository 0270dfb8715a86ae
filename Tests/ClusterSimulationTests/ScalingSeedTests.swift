import ClusterSimulation
import Glibc
import Simulation
import Testing

/// Tests of simulated clusters whose scalers launch and end servers while players play, under all
/// kinds of faults.
@Suite struct ScalingSeedTests {
    private let first = getenv("SEED").flatMap { UInt64(String(cString: $0)) } ?? 1

    @Test func `scalers keep as many servers as are wanted, and end nobody's room`() {
        var (launches, spared) = (0, 0)
        for seed in first..<first + 3 {
            var run = ClusterRun(seed: seed, minutes: 0.7, scales: true)
            let outcome = run.go()
            #expect(outcome.violation == nil, "SEED=\(seed)")
            launches += outcome.scaling?.launches ?? 0
            spared += outcome.scaling?.spared ?? 0
        }
        #expect(launches > 6 && spared > 0, "runs in which nothing happens show nothing")
    }

    /// The injected bugs that show soon. Tests/ClusterSimulationTests/run looks for all of them,
    /// with an optimised build.
    @Test(arguments: [InjectedClusterBug.everyScalerActs])
    func `scalers that make a mistake are found out`(bug: InjectedClusterBug) {
        for seed in first..<first + 20 {
            var run = ClusterRun(seed: seed, bug: bug)
            if run.go().violation != nil { return }
        }
        Issue.record("nobody noticed \(bug)")
    }
}
