import FaultInjection
import Glibc
import TestSupport
import Testing

@testable import Simulation

/// Runs a fixed number of new seeds, and the small clusters among the seeds that ever failed.
/// Tests/System/Simulation/gossip runs all of these.
@Suite struct SeedTests {
    /// The seeds that once found a fault, with the largest cluster and the simulated minutes of
    /// their runs. They are the lines of Tests/Fixtures/FailedSeeds/gossip.
    private static var failed: [(seed: UInt64, nodes: Int, minutes: Double)] {
        guard let file = fopen("\(Checkout.fixtures)/FailedSeeds/gossip", "r") else { return [] }
        defer { fclose(file) }
        var bytes = [UInt8](repeating: 0, count: 1 << 16)
        bytes.removeLast(bytes.count - fread(&bytes, 1, bytes.count, file))
        return String(decoding: bytes, as: UTF8.self).split(separator: "\n").compactMap { line in
            let words = line.split(separator: " ")
            guard words.count > 3, let seed = UInt64(words[0]), let nodes = Int(words[1]),
                let minutes = Double(words[2])
            else { return nil }
            return (seed, nodes, minutes)
        }
    }

    @Test func `the list of seeds that failed is there`() {
        #expect(Self.failed.count >= 3)
    }

    private func outcome(_ seed: UInt64, nodes: Int, minutes: Double) -> SeedRun.Outcome {
        var run = SeedRun(seed: seed, nodesMax: nodes, minutes: minutes)
        return run.run()
    }

    @Test func `fresh seeds keep every invariant`() throws {
        let given = TestSeed.given
        let first = given ?? UInt64.random(in: 1...(1 << 40))
        for seed in first..<(given == nil ? first + 12 : first + 1) {
            let outcome = outcome(seed, nodes: 7, minutes: 0.3)
            #expect(outcome.violation == nil, "SEED=\(seed): \(String(describing: outcome))")
            #expect(outcome.injectedCount > 0)
        }
    }

    @Test(arguments: failed.filter { $0.nodes <= 12 })
    func `a seed that failed once fails no more`(seed: UInt64, nodes: Int, minutes: Double) {
        let outcome = outcome(seed, nodes: nodes, minutes: minutes)
        #expect(outcome.violation == nil, "seed \(seed)")
    }

    @Test func `one seed is one run, and another seed another`() {
        let runs = [77, 77, 78].map { outcome($0, nodes: 5, minutes: 0.1) }
        #expect(runs[0].traceHash == runs[1].traceHash)
        #expect(runs[0].steps == runs[1].steps)
        #expect(runs[0].traceHash != runs[2].traceHash)
    }
}
