import ArgumentParser
import Simulation

/// `hokmd-simulate --restarts`: simulates clusters that are stopped as planned and started again,
/// and founders that return without their files.
struct RestartCommand {
    let seeds: Range<UInt64>
    let isTraced: Bool

    func run() throws {
        var failed = 0
        for seed in seeds {
            var restart = Restart(seed: seed, reader: isTraced ? { print($0) } : nil)
            var founder = FounderReturn(seed: seed, reader: isTraced ? { print($0) } : nil)
            guard let violation = restart.run() ?? founder.run() else { continue }
            failed += 1
            print("seed=\(seed) FAILED \(violation)")
        }
        print("seeds=\(seeds.count) first=\(seeds.lowerBound) failed=\(failed)")
        if failed > 0 { throw ExitCode.failure }
    }
}
