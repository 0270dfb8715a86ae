internal import Core
internal import Game
internal import Gossip
package import Simulation

/// Measures a cluster with three nodes in each of several distant regions, while players play.
package struct RegionRun {
    /// What fails. It is always in the first region.
    package enum Loss: String, CaseIterable, Sendable {
        case process, machine, region
    }

    /// How the cluster got over a loss.
    package struct Failover: Sendable {
        /// Until all survivors had a view without the lost servers; nil if that never happened.
        package let view: Duration?
        /// Until the last room that continued had its new copy.
        package let pause: Duration
        /// The rooms that ran on the lost servers.
        package let rooms: Int
        package let roomsLost: Int
        /// How often a survivor considered another one failed.
        package let falseDeaths: Int
    }

    package private(set) var world: World
    private let regions: Regions
    private let clients: SimulatedPlayers

    /// Founds the cluster, and waits until its voters are spread over the regions.
    ///
    /// - Parameter hasLocalPlayers: whether only the first region has balancers.
    package init(_ regions: Regions, seed: UInt64, tables: Int = 12, hasLocalPlayers: Bool = false)
    {
        let clients = SimulatedPlayers(seed: seed, tables: tables, replicas: 2)
        self.regions = regions
        self.clients = clients
        world = World(seed: seed)
        world.keptStatuses = [.suspect, .failed]
        world.makeActors = { [NodeActor(on: $0, clients: clients)] }
        regions.apply(to: &world)
        clients.store.apply(to: &world, sharesMachines: false)
        if !hasLocalPlayers { world.attach(clients) }
        let count = 3 * regions.count
        for index in 0..<count {
            let hasPlayers = !hasLocalPlayers || regions.region(of: index) == 0
            _ = world.addNode(founders: count / 2 + 1, modes: hasPlayers ? .all : .server)
        }
        for index in 0..<count { world.start(index) }
        world.run(for: .seconds(20))
        // A room that is asked for before the first view gets a code of any region.
        if hasLocalPlayers { world.attach(clients) }
    }

    /// Lets the players play while the network loses a share of all packets.
    package mutating func play(for duration: Duration, loss: Double = 0)
        -> (moves: Measurements, suspicions: Int, views: Int)
    {
        world.clearStatusChanges()
        world.network.conditions.loss = loss
        clients.moveTimes = Measurements()
        world.run(for: duration)
        return (
            clients.moveTimes ?? Measurements(), world.statusChanges.count,
            Set(world.installations.map(\.view.number)).count
        )
    }

    package mutating func fail(_ loss: Loss) -> Failover {
        let first = world.nodes.indices.filter { regions.region(of: $0) == 0 }
            .sorted { clients.roomCount(at: $0) > clients.roomCount(at: $1) }
        let lost = loss == .region ? first : [first[0]]
        let ids = lost.map { world.nodes[$0].id }
        let rooms = Set(lost.flatMap(clients.safeRooms))
        world.clearStatusChanges()
        for index in lost { world.crash(index, isMachineUp: loss == .process) }
        let start = world.now
        var waiting = rooms
        var pause = Duration.zero
        var view: Duration?
        _ = world.run(atMost: .seconds(20), step: .milliseconds(20)) { [clients] world in
            let time = start.duration(to: world.now)
            for code in world.nodes.indices.flatMap(clients.safeRooms)
            where waiting.remove(code) != nil { pause = time }
            let isListed = world.nodes.contains { node in
                node.isUp && ids.contains { node.views.installed?.server($0) != nil }
            }
            if view == nil, !isListed { view = time }
            return view != nil && waiting.isEmpty && world.disagreement == nil
        }
        return Failover(
            view: view, pause: pause, rooms: rooms.count, roomsLost: waiting.count,
            falseDeaths: world.statusChanges.count {
                $0.status == .failed && !lost.contains($0.subject)
            })
    }
}
