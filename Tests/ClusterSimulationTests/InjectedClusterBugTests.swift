import ClusterSimulation
import Glibc
import Simulation
import Testing

/// Tests that the simulator finds injected bugs, each within a few seeds. These are some of them;
/// `hokmd-simulate --mistakes` looks for all.
@Suite struct InjectedClusterBugTests {
    /// Each bug has the seed that finds it soonest, since a debug build takes seconds for each
    /// seed.
    @Test(
        arguments: [
            (.acknowledgedAndNotKept, 1), (.answeredAtOnce, 1), (.cardsToAll, 1),
            (.committedAlone, 2), (.inputDroppedAtReattach, 17), (.replayAppliedTwice, 37),
            (.strangersCardInField, 1),
        ] as [(InjectedClusterBug, UInt64)])
    func `an injected bug is found`(bug: InjectedClusterBug, seed: UInt64) {
        let given = getenv("SEED").flatMap { UInt64(String(cString: $0)) } ?? 1
        let first = given == 1 ? seed : given
        for seed in first..<first + 60 {
            var run = ClusterRun(seed: seed, bug: bug)
            if let violation = run.go().violation, isSoundWithout(seed) {
                print("\(bug): found by seed \(seed): \(violation)")
                return
            }
        }
        Issue.record("no seed found \(bug)")
    }

    private func isSoundWithout(_ seed: UInt64) -> Bool {
        var run = ClusterRun(seed: seed)
        return run.go().violation == nil
    }
}
