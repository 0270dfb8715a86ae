/// Proves that the checks of a `FaultRun` work: they must find a bug that was injected on purpose.
package enum BugSearch {
    /// Returns the first seed that violates an invariant with the bug and none without it. A seed
    /// that fails either way proves nothing about the bug.
    package static func first<Run: FaultRun>(
        in seeds: some Sequence<UInt64>, makeRun: (_ seed: UInt64, _ hasBug: Bool) throws -> Run
    ) rethrows -> (seed: UInt64, finding: Run.Finding)? {
        for seed in seeds {
            var run = try makeRun(seed, true)
            guard let finding = run.execute() else { continue }
            var control = try makeRun(seed, false)
            if control.execute() == nil { return (seed, finding) }
        }
        return nil
    }
}
