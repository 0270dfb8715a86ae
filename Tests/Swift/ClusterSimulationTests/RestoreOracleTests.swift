import Core
import Rooms
import Testing

@testable import ClusterSimulation
@testable import Simulation

@Suite struct RestoreOracleTests {
    enum OnlyDisk: CaseIterable { case runs, hasStopped, hasCrashed }

    /// A server's link to a machine without power stays up for seconds.
    @Test(arguments: OnlyDisk.allCases)
    func `clean stops must keep a move, unless the only disk had crashed before it`(
        disk: OnlyDisk
    ) throws {
        let clients = SimulatedPlayers(seed: 1, tables: 1)
        var world = World(seed: 1)
        var actors: [NodeActor] = []
        world.makeActors = {
            actors = [NodeActor(on: $0, clients: clients)]
            return actors
        }
        world.attach(clients)
        clients.storage.calmSince = world.now
        world.start(world.addNode(founders: 1))
        world.run(for: .seconds(10))
        let manager = try #require(actors.first?.rooms?.manager)
        var status = try #require(manager.roomStatuses.first)
        let state = RestoreOracle.State(try #require(manager.table(of: status.code)))
        let store = try #require(clients.storage[manager.instance.id])
        if disk == .hasStopped { world.terminate(0) }
        if disk == .hasCrashed { world.crash(0) }
        world.run(for: .seconds(10))
        // Another room, whose servers had no disks, returns with a new deal.
        status.instance += 1
        clients.now = world.now
        clients.restores.shown(
            state, at: status.version, of: status, isExact: false, storedIn: [store.contents])
        status.version += 1 << 22
        clients.restores.restored(status, as: state, consulting: [store.contents], in: nil)
        let isReported = clients.oracle.fault?.1.hasSuffix("is not exact after clean stops")
        #expect(isReported == (disk == .hasCrashed ? nil : true))
    }
}
