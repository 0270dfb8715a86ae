internal import Core
internal import Gossip
internal import Simulation

/// Simulates a cluster of mode `all` with a fault that causes many views, or could, from one seed.
package struct ViewChurnRun {
    package enum Fault: String, CaseIterable, Sendable {
        /// A path breaks and heals so often that it is held down. Then the only server of the view stops.
        case flappingPath
        /// A firewall keeps a new node from one server.
        case firewalledNode
        /// A server stands still for three seconds of every six.
        case freezingServer
        /// Two machines of five are cut off, while the others choose many views.
        case missedViews
    }

    private static let waitMax = Duration.seconds(5)
    private static let step = Duration.milliseconds(100)
    /// More than the views that every server has (`ServerMap.requiredCount`).
    private static let missedViews: UInt64 = 80
    /// A healed path is held down for up to 30 s.
    private static let recoveryMax = Duration.seconds(45)

    private var world: World
    private var random: Randomness
    private let clients: SimulatedPlayers
    private let fault: Fault
    /// The founders, in a random order.
    private var machines: [Int] = []
    private var wait = Duration.zero

    package init(seed: UInt64, reader: ((String) -> Void)? = nil) {
        random = Randomness(seed: seed)
        fault = Fault.allCases[Int(seed % UInt64(Fault.allCases.count))]
        let count = fault == .missedViews ? 5 : 3
        let clients = SimulatedPlayers(seed: random.next(), tables: 2 * count, reader: reader)
        clients.think = 300...900
        self.clients = clients
        world = World(seed: random.next())
        world.trace.reader = reader
        world.makeActors = { [NodeActor(on: $0, clients: clients)] }
        world.attach(clients)
        clients.store = StoreRun(clients, seed: seed, faults: [])
        clients.store.apply(to: &world)
        machines = (0..<count).map { _ in world.addNode(founders: count / 2 + 1) }
        for index in machines { world.start(index) }
        machines.shuffle(using: &random)
    }

    package mutating func simulate() -> FaultOutcome<Fault> {
        world.run(for: .milliseconds(random.pick(8_000...12_000)))
        switch fault {
        case .flappingPath: flapAndStop()
        case .firewalledNode: joinBehindFirewall()
        case .freezingServer: freezeRepeatedly()
        case .missedViews: cutWhileViewsChange()
        }
        world.network.healAll()
        world.act(clients.faultsEnded(now: world.now))
        let agreed = world.run(atMost: Self.recoveryMax, step: .milliseconds(250)) {
            $0.remainingProblem == nil
        }
        if agreed == nil { world.fail((.agreement, world.remainingProblem ?? "it took too long")) }
        return FaultOutcome(fault: fault, wait: wait, violation: world.violation)
    }

    private mutating func flapAndStop() {
        // Each lost link doubles the hold-down, so the path may work for longer each time.
        for seconds in [2, 3, 6, 6, 6] {
            let cut = world.cut(.between(machines[0], machines[1]))
            world.run(for: .seconds(3))
            world.network.heal(cut)
            world.run(for: .seconds(seconds) + .milliseconds(random.pick(0...900)))
        }
        world.terminate(machines[2])
        play(for: .seconds(15)) { _ in nil }
        if !world.nodes[machines[2]].isAlive { world.start(machines[2]) }
    }

    private mutating func joinBehindFirewall() {
        let new = world.addNode(founders: 0, modes: random.chance(0.5) ? .all : .balancer)
        _ = world.cut(.between(new, machines[0]))
        clients.unlistedGateway = new
        world.start(new)
        let id = world.nodes[machines[0]].id
        play(for: .seconds(20)) { $0.server(id) == nil ? "a new node has removed a server" : nil }
    }

    private mutating func freezeRepeatedly() {
        let id = world.nodes[machines[0]].id
        for count in 1...5 {
            world.pause(machines[0], for: .seconds(3))
            world.run(for: .seconds(3))
            play(for: .seconds(3)) { view in
                count > 1 && view.server(id) != nil ? "a server that freezes has rooms again" : nil
            }
        }
    }

    /// Rooms with both copies behind the cut must continue from these, which the oracle checks.
    private mutating func cutWhileViewsChange() {
        let visitor = world.addNode(founders: 0, modes: .server)
        let id = world.nodes[visitor].id
        _ = world.cut(.split(world.nodes.indices.map(machines.prefix(2).contains)))
        let goal = (world.viewCheck.latest?.number ?? 0) + Self.missedViews
        let end = world.now.advanced(by: .seconds(100))
        while world.violation == nil, world.viewCheck.latest?.number ?? 0 < goal, world.now < end {
            world.start(visitor)
            _ = world.run(atMost: .seconds(5), step: Self.step) {
                $0.viewCheck.latest?.server(id)?.state == .serving
            }
            world.terminate(visitor)
            _ = world.run(atMost: .seconds(60), step: Self.step) { !$0.nodes[visitor].isAlive }
        }
    }

    /// Runs, and checks that the players get their answers and that the latest view has no `problem`.
    private mutating func play(for time: Duration, problem: (View) -> String?) {
        let start = world.now
        while world.violation == nil, start.duration(to: world.now) < time {
            world.run(for: Self.step)
            let waited = min(clients.longestWait(now: world.now), start.duration(to: world.now))
            wait = max(wait, waited)
            if wait > Self.waitMax { world.fail((.progress, "a player has waited for \(wait)")) }
            if let text = world.viewCheck.latest.flatMap(problem) { world.fail((.viewsRest, text)) }
        }
    }
}
