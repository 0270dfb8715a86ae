import Gossip
import Testing

@testable import Simulation

/// Tests of a single node with servers that joined it or that its scaler launched. However these
/// servers end, the node must be able to continue.
@Suite struct OutageTests {
    private func cluster(_ bug: InjectedBug, joining add: (inout World) -> Int) -> (World, [Int]) {
        var world = World(seed: 9)
        world.bug = bug
        world.start(world.addNode(founders: 1))
        let others = [add(&world), add(&world)]
        for index in others { world.start(index) }
        return (world, others)
    }

    /// Whether the remaining nodes agree on a view in the end.
    private func recovers(_ world: inout World) -> Bool {
        let time = world.run(atMost: SeedRun.recoveryMax, step: .milliseconds(250)) {
            $0.disagreement == nil
        }
        #expect(world.violation == nil)
        // Otherwise a run of seeds would take the cluster for one that can't recover, and ignore
        // the fault.
        #expect(world.isSurvivable)
        return time != nil
    }

    @Test(arguments: [InjectedBug.none, .hastyVoters])
    func `new servers that crash together take no majority along, unless they vote at once`(
        bug: InjectedBug
    ) {
        var (world, newcomers) = cluster(bug) { $0.addNode(founders: 0, modes: .server) }
        world.run(for: .seconds(2))
        for index in newcomers { world.abandon(index) }
        #expect(recovers(&world) == (bug == .none))
    }

    @Test(arguments: [InjectedBug.none, .launchedVoters])
    func `a node starts alone after a power cut, unless servers that it launched had a vote`(
        bug: InjectedBug
    ) {
        var (world, launched) = cluster(bug) { $0.addLaunched() }
        world.run(for: .seconds(8))
        for index in launched { world.abandon(index, isMachineUp: false) }
        world.crash(0, isMachineUp: false)
        world.start(0)
        #expect(recovers(&world) == (bug == .none))
    }

    @Test(arguments: [InjectedBug.none, .ignoredMachines])
    func `two machines continue without a third that has three nodes`(bug: InjectedBug) {
        var world = World(seed: 1)
        world.bug = bug
        world.zoneOfNode = { _ in "" }
        world.machineOfNode = { "m\($0 < 3 ? $0 : 0)" }
        for index in 0..<3 { world.start(world.addNode(founders: index == 0 ? 1 : 0)) }
        for _ in 0..<2 { world.start(world.addNode(founders: 0)) }
        world.run(for: .seconds(10))
        for index in [0, 3, 4] { world.crash(index, isMachineUp: false) }
        #expect(recovers(&world) == (bug == .none))
    }

    @Test func `a node with a restored state directory comes back as a new voter`() throws {
        var world = Scenario.cluster(of: 3, seed: 10)
        let former = VoterID(node: world.nodes[2].id, disk: world.nodes[2].disk.id)
        world.saveBackup(2)
        world.crash(2)
        world.run(for: .seconds(5))
        world.restoreState(2)
        world.start(2)
        #expect(recovers(&world))
        let voters = try #require(world.viewCheck.latest?.voters)
        #expect(voters.contains(former.node) && !voters.contains(former))
    }
}
