package import ClusterModel
public import Core

/// What the state machine reads: the rows after the latest batch. Every method may block.
public protocol StoreContents: AnyObject {
    /// An empty store has the default header.
    func header() throws(StoreFailure) -> StoreHeader
    func room(_ code: RoomID) throws(StoreFailure) -> SavedRoom?
    /// In ascending order.
    func roomCodes() throws(StoreFailure) -> [RoomID]
    func entry(_ key: String) throws(StoreFailure) -> StoredEntry?
    func revocation(of user: UInt64) throws(StoreFailure) -> Revocation?
    /// The orders that follow this key, in the order of their keys.
    func orders(after key: String, limit: Int) throws(StoreFailure) -> [SiteEntry]
    /// The scheduled entries, by `due` and then by key.
    func schedule(limit: Int) throws(StoreFailure) -> [(key: String, due: ScheduleTime)]
    /// The entries of a stage that were stored before that time, by `storedAt` and then by key.
    func oldest(_ stage: StoredEntry.Stage, before: StoreTime, limit: Int) throws(StoreFailure)
        -> [StoredEntry]
    /// It takes constant time.
    func usage() throws(StoreFailure) -> StoreUsage
}

/// The disk of a replica. Every method may block, and a write returns when it is synced.
///
/// After a failed write, `state` tells whether it has happened. No write happens in part.
public protocol ReplicaStorage: StoreContents {
    func state() throws(StoreFailure) -> DiskState
    /// Applies consecutive batches, of which the first has the present position as its base. That
    /// clears `DiskState.isDamaged`.
    ///
    /// - Parameter keepsLog: whether they are added to the log. Otherwise the log is emptied.
    func write(_ batches: [StoreBatch], keepsLog: Bool) throws(StoreFailure)
    /// The batches that follow an earlier position, up to the first with which they reach `bytesMax`.
    /// Nil if the log, which has only the latest batches, has none with that base.
    func batches(after: StorePosition, bytesMax: Int) throws(StoreFailure) -> [StoreBatch]?
    /// The rows that follow a key, up to the first with which they reach `bytesMax`.
    func rows(after: StoreRow.Key?, bytesMax: Int) throws(StoreFailure) -> [StoreRow]

    /// Writes to the *draft*: a second set of rows, which need not survive a crash.
    ///
    /// - Parameter begins: whether it is emptied first.
    func writeDraft(_ rows: [StoreRow], begins: Bool) throws(StoreFailure)
    /// Replaces all rows with the draft's rows, and empties the log.
    func installDraft(at position: StorePosition) throws(StoreFailure)
}

public struct DiskState: Equatable, Sendable {
    /// Nil if the disk has had no batch.
    public var position: StorePosition?
    /// Whether rows may be missing. The position then has a new stamp, and the log is empty.
    public var isDamaged: Bool

    public init(position: StorePosition? = nil, isDamaged: Bool = false) {
        self.position = position
        self.isDamaged = isDamaged
    }
}

public struct StoreUsage: Equatable, Sendable {
    public var rooms = 0
    /// The entries that are not pruned.
    public var entries = 0
    /// The events that the site has not accepted, and the results with a stake among them.
    public var undelivered = 0
    public var undeliveredStakes = 0
    /// By how much the entries exceed `results-size`; not positive if they fit.
    public var excessBytes = 0

    public init() {}
}

/// Identifies a batch, and so the state of the rows after it. Two disks at the same position have the same rows.
public struct StorePosition: Hashable, Sendable {
    public var lineage: UInt64
    public var view: UInt64
    /// One more than the number of the batch's base position.
    public var number: UInt64
    /// A random number of the primary's process. Views repeat if the voters' disks are rolled back.
    public var stamp: UInt64

    public init(lineage: UInt64, view: UInt64, number: UInt64, stamp: UInt64) {
        self.lineage = lineage
        self.view = view
        self.number = number
        self.stamp = stamp
    }

    package func isNewer(than other: StorePosition?) -> Bool {
        other.map { ($0.lineage, $0.view, $0.number) < (lineage, view, number) } ?? true
    }
}

/// The changes of one transaction.
public struct StoreBatch: Equatable, Sendable {
    /// Nil for the first batch of a store.
    public var base: StorePosition?
    public var position: StorePosition
    public var rows: [StoreRow]

    /// The size at which a batch, or a step of catching up, is closed. Three times as much and a
    /// command still fit into a frame.
    package static let bytesMax = 224 << 10

    public init(base: StorePosition?, position: StorePosition, rows: [StoreRow]) {
        self.base = base
        self.position = position
        self.rows = rows
    }

    /// At least the size of the encoded batch.
    public var byteCount: Int { rows.reduce(80) { $0 + $1.byteCount } }
}

extension StorePosition {
    /// Whether the batch belongs to this cluster, also across recoveries.
    package func isRelated(to other: UInt64) -> Bool { Lineage.areRelated(lineage, other) }

    package func reaches(_ floor: StoreView.Floor, in lineage: UInt64) -> Bool {
        isRelated(to: lineage) && StoreView.Floor(view: view, number: number) >= floor
    }
}

extension StorePosition? {
    /// Keeps the later of two watermarks. A watermark from a cluster that the node has left is always replaced.
    package mutating func advance(to newer: StorePosition) {
        if self?.isRelated(to: newer.lineage) != true || newer.isNewer(than: self) { self = newer }
    }
}

extension StoreUsage {
    /// Adds an entry, or with -1 removes it. `store.db` has the sums, so this is part of its format.
    package mutating func count(_ stored: StoredEntry, times sign: Int) {
        let entry = stored.entry
        // The indexes repeat the key, and about a quarter of each page stays unused.
        excessBytes +=
            sign * (256 + 6 * entry.key.utf8.count + (entry.data.count + entry.ref.count) * 4 / 3)
        guard !entry.isPruned else { return }
        entries += sign
        guard !entry.isOrder, !entry.isDelivered else { return }
        undelivered += sign
        if entry.hasStake { undeliveredStakes += sign }
    }
}

extension DiskState {
    /// Throws unless the batches continue this disk without a gap.
    package func requireBase(of batches: [StoreBatch]) throws(StoreFailure) {
        var last = position
        for batch in batches {
            guard batch.base == last else {
                throw StoreFailure("a batch does not follow the stored ones")
            }
            last = batch.position
        }
    }
}
