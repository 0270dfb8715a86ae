public import Core
public import Game
public import Link

/// A message from a server to a keeper.
public enum FeedFrame: Equatable, Sendable {
    /// How far the server is with its stop, or with that of the keeper.
    public enum Stage: UInt8, Sendable {
        case running = 0
        /// Answers a keeper that stops: it has what it must store first.
        case flushed = 1
        /// The server runs no room any more.
        case ended = 2
    }

    /// All records of this server follow, up to the next `commit`. They replace its earlier ones.
    case begin(ServerInstance)
    /// This server stores no rooms.
    case abstain(ServerInstance)
    case put(StoredRoom)
    /// Deletes the room's record unless it is newer than this epoch.
    case remove(RoomCode, through: UInt64)
    /// Ends a batch. The keeper answers `stored` when it is on disk.
    case commit(sequence: UInt64, Stage)
    case horizon(Horizon)
}

/// A message from a keeper to a server.
public enum KeeperFrame: Equatable, Sendable {
    /// The first frame on a link, and repeated when it changes.
    case status(KeeperDisk, isStopping: Bool)
    case stored(sequence: UInt64)
    /// An orphan that the receiver owns by the batch's view. An `inventory` ends the list.
    case orphan(StoredRoom)
    /// - Parameter orphans: the number of all orphans, also those of other servers.
    case inventory(KeeperHeader, orphans: Int)
}

public enum KeeperDisk: UInt8, Sendable {
    /// The keeper only remembers the horizon.
    case absent = 0
    case working = 1
    /// The latest write failed. The keeper has the records in memory.
    case failing = 2
}

/// What a keeper stores besides the records.
public struct KeeperHeader: Equatable, Sendable {
    /// 0 until the keeper has a view.
    var lineage: UInt64 = 0
    var horizon: Horizon?
    var writers: [WriterProgress] = []
}

extension KeeperHeader {
    func write(to writer: inout WireWriter) {
        writer.fixed(lineage)
        writer.flags([horizon != nil])
        horizon?.write(to: &writer)
        writer.count(writers.count)
        for each in writers { each.write(to: &writer) }
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        lineage = try reader.fixed()
        if try reader.flags(count: 1)[0] { horizon = try Horizon(from: &reader) }
        for _ in 0..<(try reader.count(max: reader.remaining)) {
            writers.append(try WriterProgress(from: &reader))
        }
    }
}

extension FeedFrame: BatchedFrame {
    public var parts: [FeedFrame]? { nil }

    private enum Kind: UInt8 { case begin, abstain, put, remove, commit, horizon }

    public func write(to writer: inout WireWriter) {
        switch self {
        case .begin(let server):
            writer.byte(Kind.begin.rawValue)
            server.write(to: &writer)
        case .abstain(let server):
            writer.byte(Kind.abstain.rawValue)
            server.write(to: &writer)
        case .put(let stored):
            writer.byte(Kind.put.rawValue)
            stored.write(to: &writer)
        case .remove(let room, let epoch):
            writer.byte(Kind.remove.rawValue)
            writer.fixed(room.number)
            writer.varint(epoch)
        case .commit(let sequence, let stage):
            writer.byte(Kind.commit.rawValue)
            writer.varint(sequence)
            writer.byte(stage.rawValue)
        case .horizon(let horizon):
            writer.byte(Kind.horizon.rawValue)
            horizon.write(to: &writer)
        }
    }

    @_lifetime(reader: copy reader)
    public init(from reader: inout WireReader) throws(WireError) {
        guard let kind = Kind(rawValue: try reader.byte()) else { throw .badValue }
        switch kind {
        case .begin: self = .begin(try ServerInstance(from: &reader))
        case .abstain: self = .abstain(try ServerInstance(from: &reader))
        case .put: self = .put(try StoredRoom(from: &reader))
        case .remove:
            self = .remove(try RoomCode(from: &reader), through: try reader.counter())
        case .commit:
            let sequence = try reader.counter()
            guard let stage = Stage(rawValue: try reader.byte()) else { throw .badValue }
            self = .commit(sequence: sequence, stage)
        case .horizon: self = .horizon(try Horizon(from: &reader))
        }
    }
}

extension KeeperFrame: BatchedFrame {
    public var parts: [KeeperFrame]? { nil }

    private enum Kind: UInt8 { case status, stored, orphan, inventory }

    public func write(to writer: inout WireWriter) {
        switch self {
        case .status(let disk, let isStopping):
            writer.byte(Kind.status.rawValue)
            writer.byte(disk.rawValue)
            writer.flags([isStopping])
        case .stored(let sequence):
            writer.byte(Kind.stored.rawValue)
            writer.varint(sequence)
        case .orphan(let stored):
            writer.byte(Kind.orphan.rawValue)
            stored.write(to: &writer)
        case .inventory(let header, let orphans):
            writer.byte(Kind.inventory.rawValue)
            header.write(to: &writer)
            writer.count(orphans)
        }
    }

    @_lifetime(reader: copy reader)
    public init(from reader: inout WireReader) throws(WireError) {
        guard let kind = Kind(rawValue: try reader.byte()) else { throw .badValue }
        switch kind {
        case .status:
            guard let disk = KeeperDisk(rawValue: try reader.byte()) else { throw .badValue }
            self = .status(disk, isStopping: try reader.flags(count: 1)[0])
        case .stored: self = .stored(sequence: try reader.counter())
        case .orphan: self = .orphan(try StoredRoom(from: &reader))
        case .inventory:
            self = .inventory(try KeeperHeader(from: &reader), orphans: try reader.count(max: .max))
        }
    }
}

extension LinkID {
    /// Stands for the connection between the keeper and the server of one process.
    public static let local = LinkID(0)
}
