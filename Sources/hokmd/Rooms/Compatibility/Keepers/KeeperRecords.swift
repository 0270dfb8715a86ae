internal import ClusterStore
internal import Core
internal import Game
internal import Gossip
internal import Link

/// One transaction for a keeper's store.
public struct KeeperWrite: Equatable, Sendable {
    /// Whether all earlier contents are deleted first.
    public let replacesAll: Bool
    public let header: [UInt8]
    /// By the number of the room's code.
    public let records: [(key: UInt32, value: [UInt8]?)]

    public static func == (left: KeeperWrite, right: KeeperWrite) -> Bool {
        left.replacesAll == right.replacesAll && left.header == right.header
            && left.records.elementsEqual(right.records, by: ==)
    }
}

/// The contents of a keeper's store in memory, and which of them are not written yet.
struct KeeperRecords {
    private(set) var header = KeeperHeader()
    private(set) var all: [RoomCode: StoredRoom] = [:]
    private(set) var orphans: Set<RoomCode> = []
    /// The keeper's view.
    private var present: Horizon?
    private var unwritten: Set<RoomCode> = []
    private var replacesAll = false
    private(set) var hasChanges = false

    /// The header is rewritten with each write. Writers pile up only while the horizon stands still.
    private static let writersMax = 1_024

    init() {}

    init(header: [UInt8], records: [UInt32: [UInt8]]) throws(WireError) {
        var reader = WireReader(header.span.bytes)
        self.header = try KeeperHeader(from: &reader)
        all.reserveCapacity(records.count)
        for bytes in records.values {
            var reader = WireReader(bytes.span.bytes)
            let stored = try StoredRoom(from: &reader)
            all[stored.room] = stored
        }
    }

    /// Takes what is left of a damaged store.
    ///
    /// The progress of the writers starts again. Otherwise a missing record would count as deleted,
    /// and void the copies of the other keepers.
    init(salvaging header: [UInt8], records: [UInt32: [UInt8]]) {
        var reader = WireReader(header.span.bytes)
        self.header = (try? KeeperHeader(from: &reader)) ?? KeeperHeader()
        for index in self.header.writers.indices { self.header.writers[index].sequence = 0 }
        for bytes in records.values {
            var reader = WireReader(bytes.span.bytes)
            guard let stored = try? StoredRoom(from: &reader) else { continue }
            all[stored.room] = stored
            self.header.lineage = max(self.header.lineage, stored.lineage)
            update(stored.writer, view: stored.epoch) { _ in }
        }
        rewriteAll()
    }

    var isEmpty: Bool { all.isEmpty && header.writers.isEmpty }

    /// - Returns: the number of rooms that were deleted because they belong to another cluster.
    mutating func install(_ view: View) -> Int {
        var foreign = 0
        if !Lineage.areRelated(header.lineage, view.lineage) {
            foreign = all.count
            header = KeeperHeader()
            removeAll()
        }
        header.lineage = max(header.lineage, view.lineage)
        let present = Horizon(view)
        self.present = present
        orphans = Set(all.lazy.filter { present.isOrphan($0.value) }.map(\.key))
        return foreign
    }

    // MARK: Changes

    mutating func put(_ stored: StoredRoom) {
        guard Lineage.areRelated(stored.lineage, header.lineage),
            header.horizon?.isOrphan(stored) != true,
            !(all[stored.room].map(stored.isOlder) ?? wasDeleted(stored))
        else { return }
        replace(stored.room, by: stored)
    }

    private func wasDeleted(_ stored: StoredRoom) -> Bool {
        header.writers.contains { $0.server == stored.writer && $0.sequence >= stored.sequence }
    }

    mutating func remove(_ room: RoomCode, through epoch: UInt64) {
        guard let stored = all[room] else { return }
        // A server that a recovery has fenced may have counted its epochs further.
        if stored.epoch <= epoch || stored.lineage < header.lineage { replace(room, by: nil) }
    }

    mutating func removeAll(where isRemoved: (StoredRoom) -> Bool) {
        for room in all.values.filter(isRemoved).map(\.room) { replace(room, by: nil) }
    }

    mutating func removeOrphans() { for room in orphans { replace(room, by: nil) } }

    /// Keeps only the horizon.
    mutating func removeAll() {
        (all, orphans, header.writers) = ([:], [], [])
        rewriteAll()
    }

    private mutating func replace(_ room: RoomCode, by stored: StoredRoom?) {
        all[room] = stored
        if let stored, present?.isOrphan(stored) == true {
            orphans.insert(room)
        } else if !orphans.isEmpty {
            orphans.remove(room)
        }
        unwritten.insert(room)
        hasChanges = true
    }

    /// - Returns: false if the keeper has this horizon or a newer one.
    mutating func advance(to horizon: Horizon) -> Bool {
        guard Lineage.areRelated(horizon.lineage, header.lineage),
            horizon.isNewer(than: header.horizon)
        else { return false }
        header.horizon = horizon
        header.writers.removeAll(where: horizon.outdates)
        removeAll(where: horizon.isOrphan)
        hasChanges = true
        return true
    }

    mutating func update(
        _ server: ServerInstance, view: UInt64, _ body: (inout WriterProgress) -> Void
    ) {
        if !header.writers.contains(where: { $0.server == server }) {
            header.writers = header.writers.suffix(Self.writersMax - 1)
            header.writers.append(WriterProgress(server: server, view: view))
        }
        for index in header.writers.indices where header.writers[index].server == server {
            header.writers[index].view = max(view, header.writers[index].view)
            body(&header.writers[index])
        }
        hasChanges = true
    }

    /// - Returns: whether this is news about a writer.
    mutating func recordEnd(where hasEnded: (ServerInstance) -> Bool) -> Bool {
        let ended = header.writers.filter { !$0.hasEnded && hasEnded($0.server) }
        for each in ended { update(each.server, view: each.view) { $0.hasEnded = true } }
        return !ended.isEmpty
    }

    // MARK: Writes

    mutating func rewriteAll() { (replacesAll, hasChanges) = (true, true) }

    /// Returns the changes since the last call.
    mutating func takeWrite() -> KeeperWrite {
        var writer = WireWriter()
        header.write(to: &writer)
        let rooms = (replacesAll ? Array(all.keys) : Array(unwritten)).sorted {
            $0.number < $1.number
        }
        let records = rooms.map { room in
            let value = all[room].map { stored in
                var writer = WireWriter(reserving: stored.record.count + 64)
                stored.write(to: &writer)
                return writer.bytes
            }
            return (key: room.number, value: value)
        }
        defer { (unwritten, replacesAll, hasChanges) = ([], false, false) }
        return KeeperWrite(replacesAll: replacesAll, header: writer.bytes, records: records)
    }
}
