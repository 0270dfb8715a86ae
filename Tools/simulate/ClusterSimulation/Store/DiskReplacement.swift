internal import Core
internal import Gossip
internal import Simulation

/// Replaces nodes with disks in turn: a new node starts, and when it is ready the old one leaves.
final class DiskReplacement {
    private enum Step {
        case idle
        case starting(SimulatedNode, for: SimulatedReplica)
        case stopping(SimulatedReplica)
    }

    private unowned let run: StoreRun
    private var step = Step.idle
    private var waiting: [SimulatedReplica] = []

    init(in run: StoreRun) { self.run = run }

    var isRunning: Bool { if case .idle = step { !waiting.isEmpty } else { true } }

    func begin(with files: [SimulatedReplica]) { waiting = files }
    func cancel() {
        waiting = []
        step = .idle
    }

    func advance(_ world: inout World) {
        // The loss of votes that were only in memory lasts until the operator steps in.
        let isCalm =
            run.faults.calmSince <= world.now
            && world.nodes.contains { $0.isUp && $0.views.seesMajority }
        switch step {
        case .idle:
            guard let old = waiting.popLast(), old.node.lifecycle == .staying else { return }
            step = .starting(world.startNode(like: old.node), for: old)
        case .starting(let new, let old):
            guard new.lifecycle == .staying, old.node.lifecycle == .staying else {
                step = .idle
                return
            }
            guard new.isUp, new.swim.own.metadata.state == .ready, old.node.isUp,
                world.disagreement == nil || isCalm
            else { return }
            world.drain(old.node.index)
            step = .stopping(old)
        case .stopping(let old):
            guard !old.node.isAlive || old.node.lifecycle == .staying else { return }
            // A stop that other faults have disturbed raises an alarm, and the operator keeps the disk.
            old.isDiscarded = isCalm && old.isRetired
            step = .idle
            if old.isRetired { run.count("replaced") }
        }
    }
}
