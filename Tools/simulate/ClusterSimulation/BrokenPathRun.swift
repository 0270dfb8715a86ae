internal import Core
internal import Gossip
package import Simulation

/// Simulates a cluster with one fault of the network that lasts, from one seed. Unlike `ClusterRun`
/// it checks progress while the fault lasts: players get their answers, and the views come to rest.
package struct BrokenPathRun {
    package enum Fault: String, CaseIterable, Sendable {
        /// All packets from one server to another vanish.
        case betweenServers
        /// The same from a balancer to a server, and from a server to a balancer.
        case balancerToServer, serverToBalancer
        /// One server can't dial another. The link in the other direction and gossip work.
        case oneLink
        /// No node can dial a server that has rooms.
        case closedPort
        /// A server can dial no other.
        case closedEgress
        /// No node can dial a server that joins, or only one balancer can't.
        case newServer, newServerAndBalancer
    }

    package struct Outcome: Sendable {
        package let fault: Fault
        /// The longest time that a player waited for an answer, or in a paused room.
        package let wait: Duration
        /// The number of views while the fault lasted.
        package let views: Int
        package let violation: Violation?
    }

    /// How long a player may wait. A server that joins may delay no player noticeably.
    private static let waitMax = Duration.seconds(5)
    private static let waitMaxAtJoin = Duration.milliseconds(500)
    /// No view may follow later than this after the fault began.
    private static let restAfter = Duration.seconds(8)
    private static let duration = Duration.seconds(20)
    private static let step = Duration.milliseconds(100)
    private static let stepsPerNewTable = 25

    private var world: World
    private var random: Randomness
    private let clients: SimulatedPlayers
    private let fault: Fault
    private var servers: [Int] = []
    private var balancers: [Int] = []

    /// - Parameter hidesLinks: injects a bug: the nodes announce no broken links.
    package init(
        seed: UInt64, hidesLinks: Bool = false,
        reader: ((String) -> Void)? = nil
    ) {
        random = Randomness(seed: seed)
        fault = Fault.allCases[Int(seed % UInt64(Fault.allCases.count))]
        let clients = SimulatedPlayers(seed: random.next(), tables: 4, reader: reader)
        // Slow players would not notice a pause.
        clients.think = 300...900
        self.clients = clients
        world = World(seed: random.next())
        world.trace.reader = reader
        world.announcesBrokenLinks = !hidesLinks
        world.makeActors = { [NodeActor(on: $0, clients: clients)] }
        world.attach(clients)
        clients.store = StoreRun(clients, seed: seed, faults: [])
        clients.store.apply(to: &world)
        // The players of a node in mode `all` that dials no server have to go elsewhere.
        let isCombined = fault != .closedEgress && random.chance(0.3)
        let modes: [Metadata.Modes] =
            isCombined
            ? Array(repeating: .all, count: random.pick(3...5))
            : Array(repeating: .balancer, count: random.pick(1...2))
                + Array(repeating: .server, count: random.pick(2...4))
        for mode in modes {
            let index = world.addNode(founders: modes.count / 2 + 1, modes: mode)
            if mode.contains(.server) { servers.append(index) }
            if mode.contains(.balancer) { balancers.append(index) }
        }
        for index in modes.indices { world.start(index) }
    }

    package mutating func simulate() -> Outcome {
        world.run(for: .milliseconds(random.pick(8_000...12_000)))
        let start = world.now
        let firstView = latestView
        let newcomer = injectFault()
        let waitMax = newcomer == nil ? Self.waitMax : Self.waitMaxAtJoin
        var wait = Duration.zero
        var restingView = firstView
        for count in 0..<Int(Self.duration / Self.step) where world.violation == nil {
            if count % Self.stepsPerNewTable == 0 {
                clients.addTable()
                world.act(clients.wake(now: world.now))
            }
            world.run(for: Self.step)
            wait = max(wait, clients.longestWait(now: world.now))
            if start.duration(to: world.now) <= Self.restAfter { restingView = latestView }
            if wait > waitMax { world.fail((.progress, "a player has waited for \(wait)")) }
            if latestView > restingView { world.fail((.progress, "the views do not come to rest")) }
        }
        // Its disk may be a replica, since the servers relay for it.
        if let id = newcomer.map({ world.nodes[$0].id }), let view = world.installations.last?.view,
            view.server(id) != nil || view.voters.contains(id)
        {
            world.fail((.progress, "the view has the new server"))
        }
        let views = Int(latestView - firstView)
        recover()
        return Outcome(fault: fault, wait: wait, views: views, violation: world.violation)
    }

    private var latestView: UInt64 { world.installations.map(\.view.number).max() ?? 0 }

    /// - Returns: the server that joins, if the fault has one.
    private mutating func injectFault() -> Int? {
        servers.shuffle(using: &random)
        let server = servers[0]
        let other = servers[1]
        let balancer = balancers.shuffled(using: &random).first { $0 != server } ?? other
        switch fault {
        case .betweenServers: _ = world.cut(.path(from: other, to: server))
        case .balancerToServer: _ = world.cut(.path(from: balancer, to: server))
        case .serverToBalancer: _ = world.cut(.path(from: server, to: balancer))
        case .oneLink: _ = world.cut(.links(from: other, to: server))
        case .closedPort: _ = world.cut(.links(from: nil, to: server))
        case .closedEgress: _ = world.cut(.links(from: server, to: nil))
        case .newServer, .newServerAndBalancer:
            let index = world.addNode(founders: 0, modes: .server)
            _ = world.cut(.links(from: fault == .newServer ? nil : balancer, to: index))
            world.start(index)
            return index
        }
        return nil
    }

    /// After the repair, all servers must have rooms again.
    private mutating func recover() {
        world.network.healAll()
        world.act(clients.faultsEnded(now: world.now))
        let agreed = world.run(atMost: .seconds(10), step: .milliseconds(250)) {
            $0.remainingProblem == nil
        }
        if agreed == nil { world.fail((.agreement, world.remainingProblem ?? "it took too long")) }
    }

}
