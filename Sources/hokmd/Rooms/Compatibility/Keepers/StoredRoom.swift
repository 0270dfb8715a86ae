internal import Core
public import Game
internal import Gossip
public import Link

/// A room's record for the disks of keepers, with what orders it among other records of that room.
public struct StoredRoom: Equatable, Sendable {
    public enum Kind: UInt8, Sendable {
        /// Players may have seen later moves of the same hand.
        case checkpoint = 0
        /// The writer shows no later state before it is stored, unless its keepers fail.
        case exact = 1
        /// The writer has stopped.
        case final = 2
    }

    public var room: RoomCode
    public var kind: Kind
    public var writer: ServerInstance
    /// The number of the writer's batch of changes that had this record.
    public var sequence: UInt64
    public var lineage: UInt64
    public var epoch: UInt64
    public var revision: UInt64
    /// Seconds since 1970.
    public var savedAt: UInt64
    public var record: [UInt8]

    /// A successor's final copy wins against its owner's checkpoint of the same revision.
    func isOlder(than other: StoredRoom) -> Bool {
        (lineage, epoch, revision, kind == .final ? 1 : 0, sequence)
            < (
                other.lineage, other.epoch, other.revision, other.kind == .final ? 1 : 0,
                other.sequence
            )
    }
}

/// The servers of one view. A record that another server wrote before that view is an *orphan*.
///
/// A view becomes the cluster's *horizon* when all its orphans are restored or deleted. Orphans that
/// turn up later come from old files.
public struct Horizon: Equatable, Sendable {
    let lineage: UInt64
    let view: UInt64
    let servers: Set<ServerInstance>

    func isOrphan(_ stored: StoredRoom) -> Bool {
        (stored.lineage, stored.epoch) < (lineage, view) && !servers.contains(stored.writer)
    }

    func outdates(_ progress: WriterProgress) -> Bool {
        progress.view < view && !servers.contains(progress.server)
    }

    func isNewer(than other: Horizon?) -> Bool {
        other.map { ($0.lineage, $0.view) < (lineage, view) } ?? true
    }
}

/// How far a keeper has the changes of one server.
public struct WriterProgress: Equatable, Sendable {
    let server: ServerInstance
    /// The keeper has all batches up to this number; 0 until it has the first.
    var sequence: UInt64 = 0
    /// The server's view when it sent the latest batch.
    var view: UInt64
    /// Whether the server is known to run no room any more.
    var hasEnded = false
}

// MARK: Encoding, the same on links and in the store

extension StoredRoom {
    func write(to writer: inout WireWriter) {
        writer.fixed(room.number)
        writer.byte(kind.rawValue)
        self.writer.write(to: &writer)
        writer.varint(sequence)
        writer.fixed(lineage)
        writer.varint(epoch)
        writer.varint(revision)
        writer.varint(savedAt)
        writer.bytes(record)
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        let room = try RoomCode(from: &reader)
        guard let kind = Kind(rawValue: try reader.byte()) else { throw .badValue }
        self.init(
            room: room, kind: kind, writer: try ServerInstance(from: &reader),
            sequence: try reader.counter(), lineage: try reader.fixed(),
            epoch: try reader.counter(), revision: try reader.counter(),
            savedAt: try reader.counter(), record: try reader.bytes(max: PeerFrame.recordBytesMax))
    }
}

extension Horizon {
    init(_ view: View) {
        self.init(
            lineage: view.lineage, view: view.number,
            servers: Set(view.servers.map(\.serverInstance)))
    }

    func write(to writer: inout WireWriter) {
        writer.fixed(lineage)
        writer.varint(view)
        writer.count(servers.count)
        for server in servers.sorted() { server.write(to: &writer) }
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        (lineage, view) = (try reader.fixed(), try reader.counter())
        var servers: [ServerInstance] = []
        for _ in 0..<(try reader.count(max: reader.remaining)) {
            servers.append(try ServerInstance(from: &reader))
        }
        guard zip(servers, servers.dropFirst()).allSatisfy(<) else { throw .badValue }
        self.servers = Set(servers)
    }
}

extension WriterProgress {
    func write(to writer: inout WireWriter) {
        server.write(to: &writer)
        writer.varint(sequence)
        writer.varint(view)
        writer.flags([hasEnded])
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        self.init(
            server: try ServerInstance(from: &reader), sequence: try reader.counter(),
            view: try reader.counter(), hasEnded: try reader.flags(count: 1)[0])
    }
}

extension WireReader {
    /// Reads a number that is small enough for later additions.
    @_lifetime(self: copy self)
    mutating func counter() throws(WireError) -> UInt64 { UInt64(try count(max: .max / 2)) }
}
