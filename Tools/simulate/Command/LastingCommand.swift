import ArgumentParser
import ClusterSimulation
import Simulation

/// `hokmd-simulate --broken-paths`, `--view-churn` and `--lasting-faults`: simulates clusters with a fault that lasts,
/// and prints for each kind of fault how long players waited.
struct LastingCommand {
    let seeds: Range<UInt64>
    let isTraced: Bool

    private var reader: ((String) -> Void)? { isTraced ? { print($0) } : nil }

    func runBrokenPaths() throws {
        try run(BrokenPathRun.Fault.self) { seed in
            var run = BrokenPathRun(seed: seed, reader: reader)
            let outcome = run.simulate()
            return (outcome.fault, outcome.wait, outcome.violation)
        }
    }

    func runViewChurn() throws {
        try run(ViewChurnRun.Fault.self) { seed in
            var run = ViewChurnRun(seed: seed, reader: reader)
            let outcome = run.simulate()
            return (outcome.fault, outcome.wait, outcome.violation)
        }
    }

    func runLastingFaults() throws {
        try run(LastingFaultRun.Fault.self) { seed in
            var run = LastingFaultRun(seed: seed, reader: reader)
            let outcome = run.simulate()
            return (outcome.fault, outcome.wait, outcome.violation)
        }
    }

    private func run<Fault: CaseIterable & Hashable>(
        _: Fault.Type, simulate: (UInt64) -> (Fault, wait: Duration, Violation?)
    ) throws {
        var waits: [Fault: Measurements] = [:]
        var failed = 0
        for seed in seeds {
            let (fault, wait, violation) = simulate(seed)
            waits[fault, default: Measurements()].add(wait)
            guard let violation else { continue }
            failed += 1
            print("seed=\(seed) fault=\(fault) FAILED \(violation)")
        }
        for fault in Fault.allCases {
            if let waits = waits[fault] { print("fault=\(fault) longest_wait \(waits.line)") }
        }
        print("seeds=\(seeds.count) first=\(seeds.lowerBound) failed=\(failed)")
        if failed > 0 { throw ExitCode.failure }
    }
}
