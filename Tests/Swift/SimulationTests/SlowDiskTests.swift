import Core
import Gossip
import Testing

@testable import Simulation

/// Tests of failovers while the voters' disks are slow. A write of the promises has two `fsync`s.
@Suite struct SlowDiskTests {
    /// The time from a kill until all other nodes have a view without the server.
    private func failover(of victim: Int, in world: inout World) -> Duration {
        let id = world.nodes[victim].id
        world.crash(victim)
        let time = world.run(atMost: .seconds(60), step: .milliseconds(20)) { world in
            world.nodes.allSatisfy { !$0.isUp || $0.views.installed?.server(id) == nil }
        }
        #expect(world.violation == nil)
        return time ?? .seconds(60)
    }

    private func cluster(of count: Int, seed: Int) -> World {
        var world = Scenario.cluster(of: count, seed: UInt64(seed)) { _ in [LinkHolder()] }
        world.run(for: .seconds(2))
        return world
    }

    @Test(arguments: [3, 5], [500, 2_000])
    func `a failover takes four fsyncs, and the voters are complete again later`(
        count: Int, milliseconds: Int
    ) {
        let fsync = Duration.milliseconds(milliseconds)
        for victim in 0..<count {
            var world = cluster(of: count, seed: victim)
            for node in world.nodes { node.disk.delay = fsync * 1.9...fsync * 2 }
            let time = failover(of: victim, in: &world)
            #expect(time < fsync * 4 + .seconds(1), "n\(victim)")
            // Up to four more views of three writes each.
            let rest = world.run(atMost: fsync * 26, step: .milliseconds(250)) {
                $0.disagreement == nil
            }
            #expect(rest != nil, "n\(victim): \(world.disagreement ?? "")")
        }
    }

    @Test(arguments: 1..<5)
    func `one voter whose disk hangs does not hold up a failover`(slow: Int) {
        var world = cluster(of: 5, seed: slow)
        world.nodes[slow].disk.delay = .seconds(100)...(.seconds(100))
        #expect(failover(of: 0, in: &world) < .seconds(2))
    }
}
