import Core
import FaultInjection
import Gossip
import Testing

@testable import Simulation

/// Tests of clusters that are stopped in order and started again.
@Suite struct RestartTests {
    @Test func `a cluster comes back after any order of stopping and starting`() {
        let first = TestSeed.given ?? 1
        for seed in first..<first + 60 {
            var restart = Restart(seed: seed)
            let violation = restart.run()
            #expect(violation == nil, "SEED=\(seed)")
        }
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
        #expect(world.viewCheck.latest?.voters.members.count == 5)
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
