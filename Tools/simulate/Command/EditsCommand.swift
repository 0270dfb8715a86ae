import ArgumentParser
import Glibc
import Simulation

/// `hokmd-simulate --edits`: simulates the cluster's configuration under edits, joins, restores and faults.
struct EditsCommand {
    let seeds: Range<UInt64>
    let bug: InjectedConfigurationBug
    let isTraced: Bool

    func run() throws {
        var failed = 0
        var versions = 0
        var lostQuorum = 0
        for seed in seeds {
            var run = ConfigurationRun(seed: seed, bug: bug, reader: isTraced ? { print($0) } : nil)
            let violation = run.run()
            versions += run.versions
            if !run.world.isSurvivable { lostQuorum += 1 }
            guard let violation else { continue }
            failed += 1
            print("seed=\(seed) FAILED \(violation)")
            fflush(nil)
        }
        print(
            "seeds=\(seeds.count) first=\(seeds.lowerBound) failed=\(failed) versions=\(versions) "
                + "lost_quorum=\(lostQuorum)")
        if failed > 0 { throw ExitCode.failure }
    }
}
