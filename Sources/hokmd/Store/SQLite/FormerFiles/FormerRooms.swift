package import ClusterModel
package import Core
internal import StoreMessages

/// The contents of one node's `rooms.db`.
package struct FormerRooms: Equatable, Sendable {
    var header = KeeperHeader()
    package internal(set) var records: [FormerRoom] = []

    package init() {}

    /// Call this if records may be missing. They would otherwise count as deleted in the other files too.
    mutating func forgetProgress() {
        for index in header.writers.indices { header.writers[index].sequence = 0 }
    }
}

/// The rooms of a stopped cluster, from the files of all its keepers.
///
/// Each server has sent all keepers the same numbered changes, but a keeper that stopped earlier lacks the
/// last ones. The files have no tombstones. So a room's newest record counts, unless another file shows that
/// the room has ended since:
///
/// - That file has the record's batch, and no record of the room.
/// - That file has a later `Horizon`, which does not name the record's writer.
package struct MergedRooms {
    /// In the order of their codes.
    package let rooms: [FormerRoom]
    /// The servers that run no room any more. Rooms are restored without waiting for their leases.
    package let endedServers: Set<ServerInstance>

    /// - Parameter lineage: the cluster's lineage. Records of other clusters are left out.
    package init(_ files: [FormerRooms], lineage: UInt64) {
        var newest: [RoomID: FormerRoom] = [:]
        for room in files.flatMap(\.records) where Lineage.areRelated(room.lineage, lineage) {
            if let known = newest[room.code], known.rank >= room.rank { continue }
            newest[room.code] = room
        }
        let related = files.filter { Lineage.areRelated($0.header.lineage, lineage) }
        for file in related {
            let codes = Set(file.records.map(\.code))
            newest = newest.filter { code, room in
                !file.header.outdates(room)
                    && (codes.contains(code) || !file.header.hasBatch(of: room))
            }
        }
        rooms = newest.values.sorted { $0.code.number < $1.code.number }
        endedServers = Set(related.flatMap(\.header.writers).filter(\.hasEnded).map(\.server))
    }
}

extension KeeperHeader {
    fileprivate func hasBatch(of room: FormerRoom) -> Bool {
        writers.contains { $0.server == room.writer && $0.sequence >= room.sequence }
    }

    fileprivate func outdates(_ room: FormerRoom) -> Bool {
        guard let horizon else { return false }
        return (room.lineage, room.epoch) < (horizon.lineage, horizon.view)
            && !horizon.servers.contains(room.writer)
    }
}

extension FormerRooms: WireValue {
    package func write(to writer: inout WireWriter) {
        header.write(to: &writer)
        records.write(to: &writer)
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        header = try KeeperHeader(from: &reader)
        records = try [FormerRoom](from: &reader)
    }
}
