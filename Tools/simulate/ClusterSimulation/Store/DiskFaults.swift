internal import Core
internal import Gossip
internal import Simulation

/// Injects faults into the store's disks, in addition to all other faults of a run.
final class DiskFaults {
    enum Kind: String, CaseIterable {
        case full, slow, hung, flaky, cramped
        /// The node restarts with another file. Its votes stay.
        case emptied, damaged, rolledBack = "rolled_back"
        /// All nodes of a machine end for good, and new ones join later.
        case machineLoss = "machine_loss"
        /// New nodes replace all nodes with disks, one after the other.
        case replacement

        static let ofOneDisk = allCases.filter { $0 != .machineLoss && $0 != .replacement }
    }

    private enum Undo {
        case repair(SimulatedReplica)
        case restart(SimulatedNode)
        case replace(SimulatedNode)
    }

    private unowned let run: StoreRun
    private var random: Randomness
    private var kinds: [Kind]
    /// The longest time between two faults, in milliseconds.
    private let pauseMax: Int
    private var nextAt: Instant
    private var undos: [(at: Instant, undo: Undo)] = []
    let replacement: DiskReplacement
    /// When a node last started or ended.
    var nodeChangedAt = Instant.origin
    /// The latest time at which a disk had a fault, or a node with a disk was down after a crash.
    private(set) var lastActiveAt = Instant.origin
    /// The latest time at which all disks were stopped, or some had not returned from that.
    private var allStoppedAt = Instant.origin
    private var isRestarting = true

    /// The store commits again this long after its disks have started.
    private static let restartTimeMax = Duration.seconds(8)
    /// Links, views and replicas are in order this long after a fault.
    private static let calmAfter = Duration.seconds(20)

    /// Each run has a random selection of the kinds.
    init(_ kinds: [Kind], in run: StoreRun) {
        var random = Randomness(seed: run.random.next())
        self.kinds = kinds.filter { _ in random.chance(0.35) }
        pauseMax = [6_000, 15_000, 40_000][random.pick(0...2)]
        nextAt = .origin + .milliseconds(random.pick(1_000...pauseMax))
        self.run = run
        self.random = random
        replacement = DiskReplacement(in: run)
    }

    /// From when on only clean stops and starts have happened.
    var calmSince: Instant {
        let last = max(lastActiveAt, run.clients.storage.lastCrash)
        return max(
            run.clients.storage.calmSince,
            last == .origin ? last : last.advanced(by: Self.calmAfter))
    }

    /// Whether a fault, or a stop of all disks, may keep the store from committing. No other stop or start may.
    func mayStopCommits(at now: Instant) -> Bool {
        now < max(calmSince, allStoppedAt + Self.restartTimeMax) || isEveryDiskStopping
    }

    private var isEveryDiskStopping: Bool {
        !run.files.contains { $0.actor != nil && $0.node.lifecycle == .staying }
    }

    func advance(_ world: inout World) {
        let now = world.now
        let due = undos.filter { $0.at <= now }
        undos.removeAll { $0.at <= now }
        for each in due { apply(each.undo, in: &world) }
        replacement.advance(&world)
        if nextAt <= now, let kind = kinds.randomElement(using: &random) {
            nextAt = now.advanced(by: .milliseconds(random.pick(0...pauseMax)))
            inject(kind, in: &world)
        }
        isRestarting =
            isEveryDiskStopping
            || isRestarting
                && run.files.contains { $0.node.lifecycle != .staying && !$0.isDiscarded }
        if isRestarting { allStoppedAt = now }
        let isActive = run.files.contains {
            $0.condition != .healthy || $0.isDestroyed || !$0.node.isAlive && !$0.node.hasGone
        }
        // After the loss of a file, the store may wait for the operator.
        if isActive || run.disks.hasLostCommits { lastActiveAt = now }
    }

    func end(in world: inout World) {
        kinds = []
        replacement.cancel()
        for each in exchange(&undos, with: []) { apply(each.undo, in: &world) }
    }

    func spoilMost() {
        for file in run.files where random.chance(0.7) {
            file.condition = [.full, .full, .slow, .slow, .hung][random.pick(0...4)]
            run.trace("fault: the disk of n\(file.node.index) is \(file.condition)")
        }
    }

    func repairAll() { for file in run.files { file.condition = .healthy } }

    func inject(_ kind: Kind, in world: inout World) {
        let running = run.files.filter { $0.node.isUp && $0.node.lifecycle == .staying }
        guard let file = running.randomElement(using: &random) else { return }
        switch kind {
        case .full: spoil(file, .full, in: world)
        case .slow: spoil(file, .slow, in: world)
        case .hung: spoil(file, .hung, in: world)
        case .flaky: spoil(file, .flaky, in: world)
        case .cramped: spoil(file, .cramped, in: world)
        case .emptied, .damaged, .rolledBack:
            world.crash(file.node.index, isMachineUp: random.chance(0.5))
            var contents =
                kind == .emptied ? .init() : kind == .damaged ? file.contents : file.backup
            if kind == .damaged {
                contents.damage(stamp: random.next()) { _ in random.chance(0.7) }
            }
            run.disks.replace(file, by: contents)
            after(random.chance(0.3) ? 10...300 : 300...10_000, .restart(file.node), in: world)
        case .machineLoss:
            let lost = world.nodesOnMachine(of: file.node.index)
            // With fewer machines, the next power cut could cost the majority.
            guard Set(running.map(\.machine)).count >= 3, world.canLose(lost, isForGood: true),
                world.disagreement == nil
            else { return }
            for index in lost {
                world.abandon(index, isMachineUp: false)
                world.loseDisk(index)
                if !world.nodes[index].isLaunched || !world.nodes[index].hasStateDirectory {
                    after(1_000...20_000, .replace(world.nodes[index]), in: world)
                }
            }
        case .replacement:
            guard world.viewCheck.latest != nil, !replacement.isRunning else { return }
            replacement.begin(with: running.shuffled(using: &random))
        }
        run.count(kind.rawValue)
        run.trace("fault: \(kind) at n\(file.node.index)")
    }

    private func spoil(
        _ file: SimulatedReplica, _ condition: SimulatedReplica.Condition, in world: World
    ) {
        file.condition = condition
        after(200...20_000, .repair(file), in: world)
    }

    private func after(_ wait: ClosedRange<Int>, _ undo: Undo, in world: World) {
        undos.append((world.now.advanced(by: .milliseconds(random.pick(wait))), undo))
    }

    private func apply(_ undo: Undo, in world: inout World) {
        switch undo {
        case .repair(let file):
            run.trace("fault: the disk of n\(file.node.index) is repaired")
            file.condition = .healthy
        case .restart(let node): if !node.isAlive, !node.hasGone { world.start(node.index) }
        case .replace(let node): world.startNode(like: node)
        }
    }
}

extension World {
    /// Starts a new node with the modes of another one.
    @discardableResult
    mutating func startNode(like other: SimulatedNode) -> SimulatedNode {
        let index = other.isLaunched ? addLaunched() : addNode(founders: 0, modes: other.modes)
        nodes[index].hasStateDirectory = other.hasStateDirectory
        start(index)
        return nodes[index]
    }
}
