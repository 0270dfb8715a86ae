internal import ClusterModel
package import Core
internal import StoreMessages

/// A room as a keeper of release 0.3.0 has stored it, with the fields that show which record of the room is newest.
package struct FormerRoom: Equatable, Sendable {
    enum Kind: UInt8 {
        /// Players may have seen later moves of the same hand.
        case checkpoint
        case exact
        /// The server has written it when it stopped.
        case final
    }

    package var code: RoomID
    var kind: Kind
    /// The server that sent the record, and the number of its batch.
    var writer: ServerInstance
    var sequence: UInt64
    var lineage: UInt64
    var epoch: UInt64
    package var revision: UInt64
    /// Seconds since 1970.
    package var savedAt: UInt64
    package var record: [UInt8]

    package var isExact: Bool { kind != .checkpoint }

    /// A successor's final copy wins against its owner's checkpoint of the same revision.
    var rank: (UInt64, UInt64, UInt64, Int, UInt64) {
        (lineage, epoch, revision, kind == .final ? 1 : 0, sequence)
    }
}

/// What a keeper has stored besides the rooms. It shows which rooms of other keepers have ended.
struct KeeperHeader: Equatable, Sendable {
    /// A view in which the cluster ran all its stored rooms.
    struct Horizon: Equatable, Sendable {
        var lineage: UInt64
        var view: UInt64
        var servers: [ServerInstance]
    }

    /// How far the keeper has the changes of one server.
    struct Writer: Equatable, Sendable {
        var server: ServerInstance
        /// The keeper has all batches up to this number.
        var sequence: UInt64
        var view: UInt64
        /// Whether the server runs no room any more.
        var hasEnded: Bool
    }

    /// 0 if the keeper has had no view.
    var lineage: UInt64 = 0
    var horizon: Horizon?
    var writers: [Writer] = []
}

// MARK: The encoding of rooms.db

extension FormerRoom: WireValue {
    package func write(to writer: inout WireWriter) {
        writer.fixed(code.number)
        writer.byte(kind.rawValue)
        self.writer.write(to: &writer)
        writer.varint(sequence)
        writer.fixed(lineage)
        for number in [epoch, revision, savedAt] { writer.varint(number) }
        writer.bytes(record)
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        let code = try RoomID(from: &reader)
        guard let kind = Kind(rawValue: try reader.byte()) else { throw .badValue }
        self.init(
            code: code, kind: kind, writer: try ServerInstance(from: &reader),
            sequence: try reader.counter(), lineage: try reader.fixed(),
            epoch: try reader.counter(), revision: try reader.counter(),
            savedAt: try reader.counter(), record: try reader.bytes(max: SavedRoom.recordBytesMax))
    }
}

extension KeeperHeader: WireValue {
    func write(to writer: inout WireWriter) {
        writer.fixed(lineage)
        writer.bits([horizon != nil])
        if let horizon {
            writer.fixed(horizon.lineage)
            writer.varint(horizon.view)
            writer.count(horizon.servers.count)
            for server in horizon.servers { server.write(to: &writer) }
        }
        writer.count(writers.count)
        for each in writers {
            each.server.write(to: &writer)
            writer.varint(each.sequence)
            writer.varint(each.view)
            writer.bits([each.hasEnded])
        }
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        lineage = try reader.fixed()
        if try reader.bits(count: 1)[0] {
            var horizon = try Horizon(lineage: reader.fixed(), view: reader.counter(), servers: [])
            for _ in 0..<(try reader.count(max: reader.remaining)) {
                horizon.servers.append(try ServerInstance(from: &reader))
            }
            self.horizon = horizon
        }
        for _ in 0..<(try reader.count(max: reader.remaining)) {
            writers.append(
                try Writer(
                    server: ServerInstance(from: &reader), sequence: reader.counter(),
                    view: reader.counter(), hasEnded: reader.bits(count: 1)[0]))
        }
    }
}

extension WireValue {
    init(stored bytes: [UInt8]) throws(StoreProblem) {
        var reader = WireReader(bytes.span.bytes)
        do { self = try Self(from: &reader) } catch { throw .damaged }
    }
}

extension WireReader {
    /// Reads a number that is small enough for later additions.
    @_lifetime(self: copy self)
    fileprivate mutating func counter() throws(WireError) -> UInt64 {
        UInt64(try count(max: .max / 2))
    }
}
