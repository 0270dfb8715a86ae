internal import Core
internal import Game
internal import Gossip
internal import MemoryStore
internal import Simulation
internal import StoreMessages
internal import StoreReplication

/// The file `store.db` of one node, with the faults of its disk. It outlives the node's processes.
final class SimulatedReplica {
    enum Condition {
        case healthy, full, slow
        /// No job ends.
        case hung
        /// Some reads and writes fail. Such a write may have happened.
        case flaky
        /// There is space for commits, but not for a resync.
        case cramped
    }

    /// The world owns the node.
    unowned let node: SimulatedNode
    let machine: String
    var condition = Condition.healthy
    var contents = MemoryStorage.Contents()
    /// An earlier state, to which a fault may roll the file back.
    var backup = MemoryStorage.Contents()
    /// The latest commit of a database that the node has recorded.
    var watermark: StorePosition?
    /// The state directory that has the file.
    var directory: UInt64
    /// Whether the operator has thrown the disk away after its node's clean stop.
    var isDiscarded = false
    /// Whether a fault has ended the node for good.
    var isDestroyed = false
    var openedAt = Instant.origin
    var resyncSteps = 0
    /// The process that has the file open.
    var actor: StoreActor?

    init(on node: SimulatedNode, machine: String) {
        self.node = node
        self.machine = machine
        directory = node.disk.id
    }

    var isRetired: Bool { node.isRetiring && node.hasGone }
}

extension MemoryStorage.Contents {
    /// Orders disks by the commits that they have.
    var rank: (UInt64, UInt64) { (state.position?.view ?? 0, state.position?.number ?? 0) }
}
