import Core
import Testing

@testable import ClusterSimulation
@testable import Simulation

@Suite struct RoleChangeTests {
    /// A single server serves in every role, so the view does not show that a change will follow.
    @Test func `a cluster has not recovered before each server has its last role`() {
        let clients = SimulatedPlayers(seed: 1, tables: 0)
        var world = World(seed: 1)
        world.makeActors = { [NodeActor(on: $0, clients: clients, changesRoles: true)] }
        world.attach(clients)
        clients.store.apply(to: &world)
        world.start(world.addNode(founders: 1))
        world.run(for: .seconds(5))
        world.act(clients.faultsEnded(now: world.now))
        let before = world.remainingProblem
        world.run(for: .seconds(11))
        let after = world.remainingProblem
        #expect(before == "n0 still waits for its last role")
        #expect(after == nil)
    }
}
