import ClusterSimulation
import FaultInjection
import Glibc
import Simulation
import Testing

/// Tests that the simulator finds injected bugs, each within a few seeds. These are some of them;
/// `hokmd-simulate --find-bugs` looks for all.
@Suite struct InjectedClusterBugTests {
    /// Each bug has the seed that finds it soonest, since a debug build takes seconds for each
    /// seed.
    @Test(
        arguments: [(.acknowledgedAndNotKept, 1), (.answeredAtOnce, 1), (.cardsToAll, 1)]
            as [(InjectedClusterBug, UInt64)])
    func `an injected bug is found`(bug: InjectedClusterBug, seed: UInt64) {
        let given = TestSeed.given ?? 1
        let first = given == 1 ? seed : given
        #expect(ClusterRun.search(for: bug, in: first..<first + 60) != nil)
    }
}
