internal import Core
internal import Delivery
internal import Gossip
internal import Rooms
internal import Simulation

/// The files `rooms.db` and `results.db` of one node. A transaction takes time and is atomic.
final class KeeperFiles {
    typealias Results = (identity: UInt64, contents: MemoryLedger.Contents)

    /// The world owns the node.
    unowned let node: SimulatedNode
    private unowned let run: StoreRun
    private(set) var rooms: (header: [UInt8], records: [UInt32: [UInt8]])?
    private(set) var results: Results
    /// The running transaction of each file.
    var write: KeeperWrite?
    var commit: Results?
    private var putsRoomsAside = false

    init(of node: SimulatedNode, in run: StoreRun) {
        (self.node, self.run, results) = (node, run, (run.random.next() | 1, .init()))
    }

    func drawWriteTime() -> Duration {
        run.random.duration(in: node.disk.delay)
            + run.random.duration(in: run.clients.storage.syncTime)
    }

    func finishWrite() {
        guard let write = write.take() else { return }
        run.clients.expect(
            write.replacesAll || rooms != nil, .stored,
            "a keeper changes a file that it has put aside")
        var records = write.replacesAll ? [:] : rooms?.records ?? [:]
        for (key, value) in write.records { records[key] = value }
        rooms = exchange(&putsRoomsAside, with: false) ? nil : (write.header, records)
    }

    /// Takes effect after the running write.
    func putRoomsAside() { if write == nil { rooms = nil } else { putsRoomsAside = true } }

    func finishCommit() {
        guard let commit = commit.take() else { return }
        let changed = commit.contents.entries.values.filter {
            results.contents.entries[$0.key] != $0
        }
        run.disks.written(changed, on: run.machineOfNode(node.index), byLedger: true)
        results = commit
    }

    /// Ends the process. Each running transaction is lost or kept whole.
    func close() {
        putsRoomsAside = false
        if run.random.chance(0.5) { finishWrite() }
        if run.random.chance(0.5) { finishCommit() }
        (write, commit) = (nil, nil)
    }
}
