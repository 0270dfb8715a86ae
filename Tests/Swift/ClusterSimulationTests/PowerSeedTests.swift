import ClusterSimulation
import FaultInjection
import Simulation
import Testing

/// Tests of simulated clusters whose nodes lose power or stop. Tests/System/Simulation/clusters runs
/// more seeds, and looks for all injected bugs.
@Suite struct PowerSeedTests {
    @Test func `rooms outlive power cuts and stops`() {
        let first = TestSeed.given ?? 1
        var (restored, dealtAnew) = (0, 0)
        for seed in first + 8..<first + 14 where !(restored > dealtAnew && dealtAnew > 0) {
            var run = PowerRun(seed: seed)
            let outcome = run.simulate()
            #expect(outcome.violation == nil, "--cluster --power --seed \(seed)")
            restored += outcome.players.restored
            dealtAnew += outcome.players.dealtAnew
        }
        #expect(restored > dealtAnew && dealtAnew > 0, "the runs lack a kind of restore")
    }

    /// Each bug has a short seed that finds it.
    @Test(
        arguments: [(.writeNotSynced, 1), (.checkpointPassedAsExact, 13)]
            as [(InjectedClusterBug, UInt64)])
    func `an injected bug of the store is found`(bug: InjectedClusterBug, seed: UInt64) {
        let given = TestSeed.given ?? 1
        let first = given == 1 ? seed : given
        #expect(ClusterRun.search(for: bug, in: first..<first + 100) != nil)
    }
}
