internal import Core
internal import Gossip
internal import Simulation
internal import StoreMessages

/// Simulates three machines with one fault that never heals, from one seed. Nodes restart and join as planned
/// meanwhile. It checks progress all the time: moves, commits and deliveries go on, without an operator.
package struct LastingFaultRun {
    package enum Fault: String, CaseIterable, Sendable {
        /// A second and a third machine join the first, whose store is large.
        case growth
        /// No disk has the space for a resync.
        case cramped
        /// One machine's disk hangs, is full or slow, or fails at times.
        case hung, full, slow, flaky
        /// One machine restarts with an empty disk, or is switched off.
        case emptied, off
        /// The primary's requests to the site are dropped.
        case siteUnreachable
    }

    private enum Change: CaseIterable {
        case restartOfOne, restartOfAll, join
    }

    private static let waitMax = Duration.seconds(5)
    private static let deliveryTimeMax = Duration.seconds(60)
    /// The time in which nodes that have all been stopped find each other.
    private static let startTimeMax = Duration.seconds(5)
    private static let step = Duration.milliseconds(250)
    private static let forever = Duration.seconds(86_400)

    private var world: World
    private var random: Randomness
    private let clients: SimulatedPlayers
    private let site: SimulatedSite
    private let fault: Fault
    private let modes: Metadata.Modes
    /// The nodes with a disk and without the fault.
    private var healthy: [Int] = []
    /// Nothing is expected before this time.
    private var checkedFrom = Instant.never
    private var wait = Duration.zero

    private var store: StoreRun { clients.store }

    package init(seed: UInt64, reader: ((String) -> Void)? = nil) {
        random = Randomness(seed: seed)
        fault = Fault.allCases[Int(seed % UInt64(Fault.allCases.count))]
        let clients = SimulatedPlayers(
            seed: random.next(), tables: 1, hasSite: true, reader: reader)
        clients.think = 300...900
        let syncTime = Duration.milliseconds([1, 10, 50][random.pick(0...2)])
        clients.storage.syncTime = syncTime / 4...syncTime
        self.clients = clients
        world = World(seed: random.next())
        world.trace.reader = reader
        world.makeActors = { [NodeActor(on: $0, clients: clients)] }
        clients.store = StoreRun(clients, seed: seed, faults: [])
        clients.store.sizes = (log: StoreRun.plentyBytes, entries: StoreRun.plentyBytes)
        clients.store.resyncStepMax = .milliseconds(800)
        clients.store.addBallast(steps: 12)
        modes = random.chance(0.3) ? .balancer : .all
        let nodesPerMachine = modes == .all ? 1 : 2
        world.machineOfNode = { "m\($0 / nodesPerMachine)" }
        clients.store.apply(to: &world, sharesMachines: false)
        site = SimulatedSite(beside: clients, seed: random.next())
        site.endpoint.faultShare = 0
        world.attach(clients, site: site)
        addMachines(fault == .growth ? 1 : 3, founders: fault == .growth ? 1 : 2)
    }

    /// Each has a node with a disk, and a server without one unless that node is one.
    private mutating func addMachines(_ count: Int, founders: Int = 0) {
        let first = world.nodes.count
        for _ in 0..<count {
            healthy.append(world.addNode(founders: founders, modes: modes))
            guard modes != .all else { continue }
            let server = world.addLaunched()
            world.nodes[server].hasStateDirectory = false
        }
        for index in first..<world.nodes.count { world.start(index) }
    }

    package mutating func simulate() -> FaultOutcome<Fault> {
        pass(8_000...12_000)
        checkedFrom = world.now
        injectFault()
        for _ in 0..<random.pick(1...2) {
            pass(random.chance(0.3) ? 0...500 : 3_000...15_000)
            carryOut(Change.allCases[random.pick(0...Change.allCases.count - 1)])
        }
        pass(fault == .siteUnreachable ? 65_000...65_000 : 10_000...10_000)
        return FaultOutcome(fault: fault, wait: wait, violation: world.violation)
    }

    private mutating func injectFault() {
        let primary = store.files.first { $0.actor?.status.isPrimary == true }?.node.index ?? 0
        let victim = fault == .siteUnreachable || random.chance(0.4) ? primary : drawHealthy()
        let file = store.file(of: victim)
        clients.reader?("fault: \(fault) at n\(victim)")
        if ![.growth, .cramped, .siteUnreachable].contains(fault) {
            healthy.removeAll { $0 == victim }
        }
        switch fault {
        case .growth:
            addMachines(2)
            pass(15_000...15_000)
        case .cramped: for file in store.files { file.condition = .cramped }
        case .hung:
            file?.condition = .hung
            world.nodes[victim].disk.delay = Self.forever...Self.forever
        case .full:
            file?.condition = .full
            world.nodes[victim].disk.isBroken = random.chance(0.5)
        case .slow:
            file?.condition = .slow
            if random.chance(0.5) { world.nodes[victim].disk.delay = .seconds(2)...(.seconds(6)) }
        case .flaky: file?.condition = .flaky
        case .emptied:
            world.crash(victim)
            if let file { store.disks.replace(file, by: .init()) }
            pass(100...3_000)
            world.start(victim)
        case .off:
            for index in world.nodesOnMachine(of: victim) {
                world.abandon(index, isMachineUp: false)
            }
            // A stop before the voters have noticed this would be a second fault.
            pass(5_000...5_000)
        case .siteUnreachable: site.endpoint.blocked = [victim]
        }
    }

    private mutating func carryOut(_ change: Change) {
        guard world.violation == nil else { return }
        clients.reader?("change: \(change)")
        switch change {
        case .join: addMachines(1)
        case .restartOfAll where healthy.count == store.files.count:
            restart(healthy.shuffled(using: &random))
        case .restartOfOne, .restartOfAll: restart([drawHealthy()])
        }
    }

    private mutating func drawHealthy() -> Int { healthy[random.pick(0...healthy.count - 1)] }

    /// Stops the nodes one by one, and starts them again. That needs no resync.
    private mutating func restart(_ nodes: [Int]) {
        let files = nodes.compactMap(store.file(of:)).filter { $0.actor?.status.isListed == true }
        let steps = files.map(\.resyncSteps)
        for index in nodes {
            // If two machines of three are missing, the third one waits.
            let others = healthy.filter { $0 != index && world.nodes[$0].isAlive }
            if Set(others.map(world.machineOfNode)).count < 2 { checkedFrom = .never }
            world.terminate(index)
            pass(75_000...75_000) { !$0.nodes[index].isAlive }
            pass(0...3_000)
        }
        for index in nodes.shuffled(using: &random) where !world.nodes[index].isAlive {
            world.start(index)
            pass(0...2_000)
        }
        if checkedFrom == .never { checkedFrom = world.now + Self.startTimeMax }
        pass(6_000...6_000)
        // When all stop, the store moves to a disk that was no replica, whose log begins only then.
        if files.count == nodes.count, files.map(\.resyncSteps) != steps {
            world.fail((.progress, "a planned restart has needed a resync"))
        }
    }

    /// Runs for a random number of milliseconds, or until the condition holds.
    private mutating func pass(
        _ time: ClosedRange<Int>, until isReached: (World) -> Bool = { _ in false }
    ) {
        let end = world.now + .milliseconds(random.pick(time))
        while world.now < end, world.violation == nil, !isReached(world) {
            let seconds = (world.now - .origin).components.seconds
            store.probe(.revoke(Revocation(user: 1, time: UInt64(seconds))))
            world.run(until: min(end, world.now + Self.step))
            if checkedFrom < world.now { checkProgress() }
        }
    }

    private mutating func checkProgress() {
        let now = world.now
        let stall = now - max(checkedFrom, store.committedAt)
        let pause = min(now - checkedFrom, clients.longestWait(now: now))
        wait = max(wait, stall, pause)
        if stall > Self.waitMax { world.fail((.progress, "no commit for \(stall)")) }
        if pause > Self.waitMax { world.fail((.progress, "a player has waited for \(pause)")) }
        if let since = store.results.undeliveredSince,
            now - max(checkedFrom, since) > Self.deliveryTimeMax
        {
            world.fail((.progress, "the site has lacked a result for a minute"))
        }
    }
}
