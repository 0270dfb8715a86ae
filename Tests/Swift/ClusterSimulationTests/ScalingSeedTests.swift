import ClusterSimulation
import FaultInjection
import Glibc
import Simulation
import Testing

/// Tests of simulated clusters whose scalers launch and end servers while players play, under all
/// kinds of faults.
@Suite struct ScalingSeedTests {
    private let first = TestSeed.given ?? 1

    @Test func `scalers keep the desired number of servers, and end no room`() {
        var (launches, spared) = (0, 0)
        for seed in first..<first + 3 where launches <= 6 || spared == 0 {
            var run = ClusterRun(seed: seed, minutes: 0.7, scales: true)
            let outcome = run.simulate()
            #expect(outcome.violation == nil, "SEED=\(seed)")
            launches += outcome.scaling?.launches ?? 0
            spared += outcome.scaling?.spared ?? 0
        }
        #expect(launches > 6 && spared > 0, "the runs had too little scaling to prove anything")
    }
}
