import Core
import FaultInjection
import Gossip
import Testing

@testable import Simulation

/// Tests of clusters that are stopped in order and started again.
@Suite struct RestartTests {
    /// `hokmd-simulate --restarts` runs more seeds.
    @Test func `a cluster comes back after any order of stopping and starting`() {
        let first = TestSeed.given ?? 1
        for seed in [363, 7_631, 21_176, 25_747, 617_714_768_557] + Array(first..<first + 4) {
            var restart = Restart(seed: seed)
            let violation = restart.run()
            #expect(violation == nil, "SEED=\(seed)\n\(history(seed))")
        }
    }

    @Test func `a founder that returns without its files joins its cluster`() {
        let first = TestSeed.given ?? 1
        // In seed 17, another node has taken the stopped founder's vote.
        for seed in [17] + Array(first..<first + 6) {
            var founder = FounderReturn(seed: seed)
            #expect(founder.run() == nil, "SEED=\(seed)")
        }
    }

    /// The starts, stops and views of a run.
    private func history(_ seed: UInt64) -> String {
        var lines: [String] = []
        var restart = Restart(seed: seed) { line in
            let words = ["starts instance", "told to stop", "installs", "→ left", "→ failed"]
            if words.contains(where: { line.contains($0) }) { lines.append(line) }
        }
        _ = restart.run()
        return lines.joined(separator: "\n")
    }

    /// Two balancers and a scaler with state directories, and two servers without.
    private func cluster(seed: UInt64) -> World {
        var world = World(seed: seed)
        for modes in [Metadata.Modes.balancer, .balancer, .scaler] {
            world.start(world.addNode(founders: world.nodes.isEmpty ? 1 : 0, modes: modes))
        }
        for _ in 0..<2 {
            let index = world.addLaunched()
            world.nodes[index].hasStateDirectory = false
            world.start(index)
        }
        world.run(for: .seconds(8))
        #expect(world.viewCheck.latest?.voters.members.count == 3)
        return world
    }

    @Test(arguments: [0, 2, 5, 10, 20, 40, 1_500])
    func `the nodes with a disk are a quorum of every view of a stop`(gap: Int) {
        var world = cluster(seed: UInt64(gap))
        for index in 0..<3 {
            world.terminate(index)
            world.run(for: .milliseconds(gap))
        }
        world.run(for: .seconds(5))
        #expect(world.nodes.count(where: \.isAlive) == 2)
        for view in world.viewCheck.documents.values {
            #expect(view.voters.isQuorum { !$0.isVolatile }, "view \(view.number)")
        }
    }

    @Test func `the only node with a disk keeps its vote when all stop`() {
        var world = World(seed: 1)
        world.start(world.addNode(founders: 1, modes: .scaler))
        for index in 1...2 {
            _ = world.addNode(founders: 0, modes: .balancer)
            world.nodes[index].hasStateDirectory = false
            world.start(index)
        }
        world.run(for: .seconds(5))
        for index in 0..<3 {
            world.terminate(index)
            world.run(for: .milliseconds(300))
        }
        world.run(for: .seconds(2))
        #expect(world.nodes.allSatisfy { !$0.isAlive })
        #expect(world.nodes[0].disk.stored?.view?.voters.members.map(\.node) == [world.nodes[0].id])
    }

    @Test(arguments: 0..<3)
    func `after a stop of all at once, any two of three bring the cluster back`(absent: Int) {
        var world = cluster(seed: 1)
        for index in 0..<3 { world.terminate(index) }
        world.run(for: .seconds(2))
        for index in 3..<5 { world.abandon(index) }
        for index in 0..<3 where index != absent { world.start(index) }
        let time = world.run(atMost: .seconds(20), step: .milliseconds(250)) {
            $0.disagreement == nil
        }
        #expect(time != nil, "\(world.disagreement ?? "")")
    }
}
