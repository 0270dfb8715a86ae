import Gossip
import Testing

@testable import Simulation

/// Tests of nodes that leave, and of what the other nodes store about them.
@Suite struct FarewellTests {
    /// A node announces only once that it leaves. A node that restarts after that has lost the
    /// announcement, and another one may tell it that the leaver had failed. So the check must
    /// distinguish the instances that got the announcement.
    @Test func `a good-bye is not held against the next life of one that heard it`() {
        // Chance decides which node the restarted one asks first, and so which status it gets.
        let told = (20..<40).count { leaveDuringRestart(seed: $0) == .failed }
        #expect(told > 0)
    }

    /// The status that a restarted node has for a member that had told its former instance that it
    /// leaves.
    private func leaveDuringRestart(seed: UInt64) -> MemberStatus? {
        var world = Scenario.cluster(of: 5, seed: seed)
        let leaver = world.nodes[3].id
        let cut = world.network.cut(.split([true, false, false, false, true]))
        world.run(for: .seconds(8))
        #expect(world.nodes[0].swim.table[leaver]?.member.status == .failed)
        // One node does not answer, so that the leave takes some time.
        world.pause(2, for: .seconds(3))
        world.leave(3)
        world.run(for: .milliseconds(50))
        #expect(world.nodes[1].swim.table[leaver]?.member.status == .left)
        world.crash(1)
        world.network.heal(cut)
        for other in [0, 1, 4] { _ = world.network.cut(.between(other, 3)) }
        world.start(1)
        world.run(for: .seconds(2))
        #expect(world.nodes[3].lifecycle == .departed)
        let status = world.nodes[1].swim.table[leaver]?.member.status
        world.run(for: .seconds(4))
        #expect(world.violation == nil)
        return status
    }

    /// Regression: a voter with a broken disk stops voting, but the other nodes did not know that.
    /// So the cluster could survive fewer failures than it assumed.
    @Test func `a voter whose disk fails is replaced`() throws {
        var world = Scenario.cluster(of: 4, seed: 22)
        let before = try #require(world.viewCheck.latest)
        let voter = try #require(before.voters.members.last)
        let index = try #require(world.index(of: voter.node))
        world.nodes[index].disk.isBroken = true
        // The view that lists the restarted server makes the voter write.
        let spare = try #require((0..<4).first { !before.voters.contains(world.nodes[$0].id) })
        world.crash(spare)
        world.start(spare)
        world.run(for: .seconds(10))
        let after = try #require(world.viewCheck.latest)
        #expect(after.number > before.number)
        #expect(!after.voters.contains(voter.node))
        #expect(world.violation == nil)
    }
}
