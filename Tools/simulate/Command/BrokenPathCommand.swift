import ArgumentParser
import ClusterSimulation
import Simulation

/// `hokmd-simulate --broken-paths`: simulates clusters with a lasting fault of the network, and
/// prints for each kind of fault how long players waited.
struct BrokenPathCommand {
    let seeds: Range<UInt64>
    let isTraced: Bool

    func run() throws {
        var waits: [BrokenPathRun.Fault: Measurements] = [:]
        var failed = 0
        for seed in seeds {
            var run = BrokenPathRun(
                seed: seed, reader: isTraced ? { print($0) } : nil)
            let outcome = run.simulate()
            waits[outcome.fault, default: Measurements()].add(outcome.wait)
            guard let violation = outcome.violation else { continue }
            failed += 1
            print("seed=\(seed) fault=\(outcome.fault) views=\(outcome.views) FAILED \(violation)")
        }
        for fault in BrokenPathRun.Fault.allCases {
            if let waits = waits[fault] { print("fault=\(fault) longest_wait \(waits.line)") }
        }
        print("seeds=\(seeds.count) first=\(seeds.lowerBound) failed=\(failed)")
        if failed > 0 { throw ExitCode.failure }
    }
}
