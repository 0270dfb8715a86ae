import ClusterSimulation
import FaultInjection
import Glibc
import Simulation
import TestSupport
import Testing

/// Tests of simulated clusters with rooms, gateways and players.
@Suite struct ClusterSeedTests {
    /// The seeds are the same each time. Tests/System/Simulation/clusters runs more.
    @Test func `clusters with players keep every invariant`() {
        let first = TestSeed.given ?? 1
        for seed in first..<first + 2 {
            var run = ClusterRun(seed: seed, minutes: 0.5)
            let outcome = run.simulate()
            #expect(outcome.violation == nil, "SEED=\(seed)")
            #expect(outcome.run.injectedCount > 0)
            #expect(outcome.framesChecked > 0)
        }
    }

    /// The order of sets and dictionaries depends on their sizes and addresses too, so it may
    /// differ between two runs of one process. The script `run` beside this file compares two
    /// processes.
    @Test func `equal seeds give equal runs, and different seeds different ones`() {
        let outcomes = [UInt64(5), 5, 6].map { seed in
            var run = ClusterRun(seed: seed, minutes: 0.2)
            return run.simulate()
        }
        #expect(outcomes[0].run.traceHash == outcomes[1].run.traceHash)
        #expect(outcomes[0].run.steps == outcomes[1].run.steps)
        #expect(outcomes[0].players == outcomes[1].players)
        #expect(outcomes[0].run.traceHash != outcomes[2].run.traceHash)
    }

    @Test(arguments: [false, true])
    func `nothing of a run is left once it is over`(scales: Bool) {
        weak var clients: SimulatedPlayers?
        do {
            var run = ClusterRun(seed: 1, minutes: 0.1, scales: scales)
            clients = run.clients
            _ = run.simulate()
            #expect(clients != nil)
        }
        #expect(clients == nil)
    }

    @Test func `each seed that failed once has a line that can be run again`() {
        guard let file = fopen("\(Checkout.fixtures)/FailedSeeds/clusters", "r") else {
            Issue.record("no list")
            return
        }
        defer { fclose(file) }
        var bytes = [UInt8](repeating: 0, count: 1 << 16)
        bytes.removeLast(bytes.count - fread(&bytes, 1, bytes.count, file))
        let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n")
            .filter { !$0.hasPrefix("#") }
        #expect(lines.count >= 8)
        for line in lines {
            let words = line.split(separator: " ")
            #expect(
                words.count > 3 && UInt64(words[0]) != nil && Double(words[1]) != nil
                    && Double(words[2]) != nil, "\(line)")
        }
    }
}
