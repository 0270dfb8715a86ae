internal import Core
internal import FaultInjection
internal import Gossip
package import Rooms
package import Simulation

/// Simulates a cluster that begins on the keepers, and changes sides several times while players and a
/// site are active (docs/decisions/migration.md). The store's promise must hold throughout.
///
/// The keepers keep that promise only under milder faults than the store. So no disk fails, nodes that
/// crash together do so in one step, and the cluster recovers before the next fault.
package struct MigrationRun: FaultRun {
    private enum Fault: String, CaseIterable {
        case nothing, powerCut, crashOfSome, crashOfOne, stopOfAll, stopOfOne, split, isolation,
            suspension, linkBreak, changeOfMind
    }

    private var run: PowerRun
    private var wantsStore = false
    private let rounds: Int

    /// The keepers may wait ten minutes for the rooms of a server that is gone, and a lease on top.
    private static let migrationTimeMax = Duration.seconds(900)
    /// Without a fault so far.
    private static let calmMigrationTimeMax = Duration.seconds(20)

    package init(
        seed: UInt64, minutes: Double = 1, durability: Durability? = nil, hasFriends: Bool = false,
        bug: InjectedClusterBug = .none, reader: ((String) -> Void)? = nil
    ) {
        run = PowerRun(
            seed: seed, durability: durability, hasFriends: hasFriends, hasSite: true,
            startsOnKeepers: true, bug: bug, reader: reader)
        rounds = max(2, Int(minutes * Double(run.random.pick(3...4))))
    }

    package var finding: Violation? { run.finding }

    package mutating func simulate() -> ClusterRun.Outcome {
        let start = run.world.now
        execute()
        return run.outcome(since: start)
    }

    package mutating func injectFaults() {
        let start = run.world.now
        run.pass(4_000...6_000)
        for _ in 0..<rounds where finding == nil && run.world.isSurvivable {
            run.pass(0...5_000)
            changeMind()
            approach([nil, .pause, .pause, .vote, .changeOfSides][run.random.pick(0...4)])
            inject(
                run.random.chance(0.2)
                    ? .powerCut : Fault.allCases.randomElement(using: &run.random) ?? .nothing)
            awaitSide()
            // Only a restore shows what the new side has.
            guard run.random.chance(0.3) else { continue }
            inject(.powerCut)
            awaitSide()
        }
        run.faultDuration = start.duration(to: run.world.now)
    }

    package mutating func recover() { run.recover() }

    private mutating func changeMind() {
        wantsStore.toggle()
        let nodes = run.running.filter { run.world.nodes[$0].hasStateDirectory }.shuffled(
            using: &run.random)
        for index in nodes.prefix(wantsStore ? .max : run.random.pick(1...3)) {
            run.world.holdKeepers(!wantsStore, at: index)
        }
    }

    private mutating func approach(_ moment: StorageConditions.Moment?) {
        guard let moment else { return run.pass(0...1_000) }
        let storage = run.clients.storage
        storage.awaited = moment
        run.pass(10_000...10_000) { _ in storage.awaited == nil }
        if storage.awaited == nil { run.clients.store.count("aimed_at_\(moment)") }
        run.pass(stepsMax: [0, 5, 40, 150][run.random.pick(0...3)])
    }

    private mutating func inject(_ fault: Fault) {
        guard finding == nil, fault != .nothing,
            let node = run.running.randomElement(using: &run.random)
        else { return }
        run.done[fault.rawValue, default: 0] += 1
        run.clients.reader?("outage: \(fault)")
        if fault != .stopOfAll, fault != .stopOfOne { run.clients.storage.calmSince = .never }
        switch fault {
        case .nothing: break
        case .powerCut: crash(run.running)
        case .crashOfSome: crash(run.drawNodes())
        case .crashOfOne: crash([node])
        case .stopOfAll:
            // A server that outlasts all keepers plays on without them.
            let nodes = run.running
            for index in nodes where !run.world.nodes[index].hasStateDirectory {
                run.world.terminate(index)
            }
            if nodes.contains(where: { !run.world.nodes[$0].hasStateDirectory }) {
                run.pass(300...300)
            }
            run.stop(nodes)
        case .stopOfOne: run.stop([node])
        case .split: cut(.split(run.world.nodes.indices.map { _ in run.random.chance(0.5) }))
        case .isolation: cut(.isolated(node))
        case .suspension:
            let time = run.random.pick(100...8_000)
            run.world.pause(node, for: .milliseconds(time))
            run.pass(time + 1...time + 1)
        case .linkBreak: for _ in 0..<run.random.pick(1...8) { _ = run.world.breakRandomLink() }
        case .changeOfMind: changeMind()
        }
    }

    private mutating func crash(_ nodes: [Int]) {
        let isKill = run.random.chance(0.3)
        for index in nodes { run.world.crash(index, isMachineUp: isKill) }
        run.pass(10...6_000)
        run.start(nodes)
    }

    private mutating func cut(_ partition: Partition) {
        let cut = run.world.cut(partition)
        run.pass(100...10_000)
        run.world.network.heal(cut)
    }

    /// Waits until the side that the operator wants is in use, and all servers are linked to its disks.
    private mutating func awaitSide() {
        let (clients, wantsStore) = (run.clients, wantsStore)
        func hasArrived(_ world: World) -> Bool {
            guard let view = world.viewCheck.latest, view.usesStore == wantsStore, !view.isMigrating
            else { return false }
            return world.disagreement == nil
                && clients.storageStatuses.allSatisfy {
                    $0.unlinkedKeepers.isEmpty && $0.lateKeepers.isEmpty
                }
        }
        let time = run.done.isEmpty ? Self.calmMigrationTimeMax : Self.migrationTimeMax
        // The matches of a long wait would take most of the run's time.
        var took = run.world.run(
            atMost: Self.calmMigrationTimeMax, step: .milliseconds(250), until: hasArrived)
        if took == nil, run.world.isSurvivable, run.hasMajority {
            clients.store.count("slow_migration")
            clients.startsMatches = false
            took = run.world.run(
                atMost: time - Self.calmMigrationTimeMax, step: .seconds(1), until: hasArrived)
            clients.startsMatches = true
            clients.addTable()
            run.world.act([])
        }
        if took != nil {
            clients.store.count(wantsStore ? "on_store" : "on_keepers")
            run.pass(1_500...3_000)
        } else if run.world.isSurvivable, run.hasMajority {
            let obstacles = clients.storageStatuses.compactMap(\.migrationObstacle).sorted()
            run.world.fail(
                (
                    .progress,
                    "the migration does not end: \(run.world.disagreement ?? "\(obstacles)")"
                ))
        }
    }
}
