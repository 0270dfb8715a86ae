import Core
import Rooms
import Testing

@testable import ClusterSimulation
@testable import Simulation

@Suite struct RoomPromiseTests {
    enum History: CaseIterable { case stored, storedThenPlayedOn, droppedByItsServer, neverStored }

    @Test(arguments: History.allCases)
    func `a room may vanish only if it was never stored`(history: History) throws {
        let clients = SimulatedPlayers(seed: 1, tables: 1)
        var world = World(seed: 1)
        var actors: [NodeActor] = []
        world.makeActors = {
            actors = [NodeActor(on: $0, clients: clients)]
            return actors
        }
        world.attach(clients)
        clients.store.apply(to: &world)
        world.start(world.addNode(founders: 1))
        world.run(for: .seconds(10))
        let manager = try #require(actors.first?.rooms?.manager)
        var status = try #require(manager.roomStatuses.first)
        let state = TableState(try #require(manager.table(of: status.code)))
        let promise = clients.store.rooms

        if history == .neverStored { status.instance += 1 }
        if history == .droppedByItsServer { promise.ended(status.instance) }
        if history == .neverStored || history == .storedThenPlayedOn {
            promise.shown(state, at: status.version + 1, of: status, isStoreDown: true)
            promise.runs(status, hasShown: true, isStoreDown: true)
        }
        #expect(
            promise.excusesLoss(of: [status.instance], isRunning: false)
                == (history == .neverStored))
    }
}
