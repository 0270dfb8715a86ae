internal import Core
internal import Gossip
internal import Rooms
internal import Simulation

/// The file in which one node stores rooms. It stands in for the product's `SealedStore`: a
/// transaction takes time and is atomic, and a failed one changes nothing.
final class SimulatedStore {
    /// Names the contents of a store. Whatever loses some of them gives them another name.
    struct Contents: Hashable {
        let node: Int
        let disk: UInt64
        let losses: Int
    }

    /// The world owns the node.
    unowned let node: SimulatedNode
    /// Whether only this file can't be written. `SimulatedDisk.isBroken` concerns the votes too.
    var isFull = false
    /// Added to the time of the node's disk.
    var syncTime: ClosedRange<Duration>
    /// Since when the node's keeper has been running; `never` while it stops or is down.
    var keptSince = Instant.never
    private(set) var file: (header: [UInt8], records: [UInt32: [UInt8]])?
    private var unfinished: [KeeperWrite] = []
    private var disk: UInt64
    private var losses = 0
    /// Whether the file lacks changes, because the latest transaction has failed.
    private var hasFailed = false
    private var random: Randomness

    init(of node: SimulatedNode, syncTime: ClosedRange<Duration>, seed: UInt64) {
        (self.node, self.syncTime, disk) = (node, syncTime, node.disk.id)
        random = Randomness(seed: seed)
    }

    var contents: Contents { Contents(node: node.index, disk: node.disk.id, losses: losses) }
    var isWriting: Bool { !unfinished.isEmpty }

    /// A new disk has no file, and the product refuses the file of a backup.
    func open(now: Instant) {
        if disk != node.disk.id { (disk, file) = (node.disk.id, nil) }
        keptSince = now
    }

    func add(_ write: KeeperWrite) { unfinished.append(write) }

    func drawWriteTime() -> Duration {
        random.duration(in: node.disk.delay) + random.duration(in: syncTime)
    }

    /// Ends the oldest transaction, and returns whether it is on the disk.
    @discardableResult
    func finishWrite() -> Bool {
        let write = unfinished.removeFirst()
        var records = write.replacesAll ? [:] : file?.records
        hasFailed = true
        for (key, value) in write.records { records?[key] = value }
        guard let records, !isFull, !node.disk.isBroken else { return false }
        (file, hasFailed) = ((write.header, records), false)
        return true
    }

    /// Ends the process. The running transaction is lost or kept whole.
    func close() {
        if isWriting, random.chance(0.5) { finishWrite() }
        (unfinished, keptSince) = ([], .never)
        if file == nil || hasFailed { losses += 1 }
    }
}
