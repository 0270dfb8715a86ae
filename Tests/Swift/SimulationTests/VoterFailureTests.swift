import Core
import Gossip
import Testing

@testable import Simulation

/// Tests of a second failure during the views that remove a failed voter.
@Suite struct VoterFailureTests {
    /// The first nodes have state directories, and vote.
    private func cluster(disks: Int = 3, launched: Int, modes: Metadata.Modes = .all) -> World {
        var world = World(seed: 1)
        world.zoneOfNode = { _ in "" }
        for index in 0..<disks {
            world.start(world.addNode(founders: index == 0 ? 1 : 0, modes: modes))
        }
        for _ in 0..<launched {
            let index = world.addLaunched()
            world.nodes[index].hasStateDirectory = false
            world.start(index)
        }
        world.run(for: .seconds(8))
        #expect(world.viewCheck.latest?.voters.members.count == disks)
        return world
    }

    private func expectRecovery(_ world: inout World) {
        _ = world.run(atMost: SeedRun.recoveryMax, step: .milliseconds(250)) {
            $0.disagreement == nil
        }
        let (disagreement, violation) = (world.disagreement, world.violation)
        #expect(disagreement == nil)
        #expect(violation == nil)
    }

    @Test func `two voters leave although the third one has come back with a new disk`() {
        var world = cluster(launched: 0)
        world.crash(0)
        world.loseDisk(0)
        world.drain(1)
        world.drain(2)
        world.run(for: .seconds(3))
        world.start(0)
        expectRecovery(&world)
        #expect(world.viewCheck.latest?.voters.members.map(\.node) == [world.nodes[0].id])
    }

    /// Node 2 is a voter, and node 3 a launched server.
    @Test(arguments: [2, 3])
    func `a node that was forgotten behind a cut takes part again when the cut heals`(index: Int) {
        var world = cluster(launched: 1)
        let cut = world.network.cut(.isolated(index))
        world.run(for: .seconds(10))
        world.forget(index)
        world.run(for: .seconds(5))
        #expect(world.viewCheck.latest?.nodes.contains(world.nodes[index].id) == false)
        world.network.heal(cut)
        expectRecovery(&world)
        #expect(world.viewCheck.latest?.voters.members.count == 3)
    }

    @Test(arguments: 0..<3, 1...2)
    func `two of three voters continue after a power cut, also if one starts much later`(
        first: Int, offset: Int
    ) {
        // A server would first propose to replace its own instance, with the same voters.
        var world = cluster(launched: 0, modes: .balancer)
        for index in 0..<3 { world.crash(index, isMachineUp: false) }
        world.start(first)
        world.run(for: .seconds(15))
        world.start((first + offset) % 3)
        expectRecovery(&world)
    }

    @Test(arguments: 0..<3, 1...3)
    func `the nodes with disks continue after a power cut during the removal of one`(
        failed: Int, views: Int
    ) {
        var world = cluster(launched: 2)
        let count = world.viewCheck.documents.count + views
        world.crash(failed)
        _ = world.run(until: world.now.advanced(by: .seconds(5))) {
            $0.viewCheck.documents.count >= count
        }
        for index in 3..<5 { world.abandon(index, isMachineUp: false) }
        for index in 0..<3 { world.crash(index, isMachineUp: false) }
        for index in 0..<3 { world.start(index) }
        expectRecovery(&world)
    }

    /// A machine that is down refuses no connection, so its failure is noticed later.
    @Test(arguments: 0..<3, 1...4)
    func `five voters survive two failures of which one is noticed later`(first: Int, offset: Int) {
        var world = cluster(disks: 5, launched: 2)
        world.crash(first)
        world.crash((first + offset) % 5, isMachineUp: false)
        expectRecovery(&world)
        for view in world.viewCheck.documents.values {
            #expect(view.voters.isQuorum { !$0.isVolatile }, "view \(view.number)")
        }
    }
}
