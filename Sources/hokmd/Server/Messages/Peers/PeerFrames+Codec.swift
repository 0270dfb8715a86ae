public import Core
package import Game
internal import Gossip
public import Link

extension PeerFrame: BatchedFrame {
    public var parts: [PeerFrame]? { nil }

    /// The size of a room's record in a copy or an offer, in bytes: the largest table and its other
    /// fields.
    public static let recordBytesMax = Table.snapshotBytesMax + (32 << 10)
    /// The number of servers that hold one room.
    public static let holdersMax = 3
    /// The number of views in one answer.
    public static let viewsMax = 16

    fileprivate enum Kind: UInt8 {
        case copy = 0
        case copied = 1
        case refused = 2
        case drop = 3
        case offer = 4
        case offered = 5
        case viewsRequested = 6
        case views = 7
        case vacancy = 8
        case arrived = 9
        case replicated = 10
        case replicatedViews = 11
        case openTable = 12
        case tombstoneRequested = 13
        case tombstone = 14
        case poolMatch = 15
    }

    public func write(to writer: inout WireWriter) {
        switch self {
        case .copy(let copy):
            writer.byte(Kind.copy.rawValue)
            copy.encode(into: &writer)
        case .copied(let room, let epoch, let revision):
            writer.head(.copied, room)
            writer.varint(epoch)
            writer.varint(revision)
        case .refused(let room, let epoch, let revision, let why):
            writer.head(.refused, room)
            writer.varint(epoch)
            writer.varint(revision)
            writer.byte(why.rawValue)
        case .drop(let room, let epoch):
            writer.head(.drop, room)
            writer.varint(epoch)
        case .offer(let offer):
            writer.byte(Kind.offer.rawValue)
            offer.encode(into: &writer)
        case .offered:
            writer.byte(Kind.offered.rawValue)
        case .tombstoneRequested(let room): writer.head(.tombstoneRequested, room)
        case .tombstone(let room, let tombstone):
            writer.head(.tombstone, room)
            writer.varint(tombstone.obsoleteThrough)
            writer.varint(tombstone.forgottenThrough)
        case .viewsRequested(let first, let last):
            writer.byte(Kind.viewsRequested.rawValue)
            writer.varint(first)
            writer.varint(last)
        case .views(let views):
            writer.byte(Kind.views.rawValue)
            writer.count(views.count)
            for view in views { view.encode(into: &writer) }
        case .replicated:
            writer.byte(Kind.replicated.rawValue)
        case .replicatedViews(let numbers):
            writer.byte(Kind.replicatedViews.rawValue)
            writer.count(numbers.count)
            for number in numbers { writer.varint(number) }
        case .vacancy(_, let freeSeats, let table?):
            writer.byte(Kind.openTable.rawValue)
            table.encode(into: &writer)
            writer.count(freeSeats)
        case .vacancy(let room, let freeSeats, nil):
            writer.head(.vacancy, room)
            writer.count(freeSeats)
        case .arrived(let session):
            writer.byte(Kind.arrived.rawValue)
            writer.fixed(session.rawValue)
        case .poolMatch(let room, let users):
            writer.head(.poolMatch, room)
            writer.count(users.count)
            for user in users { writer.fixed(user) }
        }
    }

    /// Reads what `write` wrote.
    @_lifetime(reader: copy reader)
    public init(from reader: inout WireReader) throws(WireError) {
        guard let kind = Kind(rawValue: try reader.byte()) else { throw .badValue }
        switch kind {
        case .copy: self = .copy(try RoomCopy(from: &reader))
        case .copied:
            self = .copied(
                try RoomCode(from: &reader), epoch: try reader.varint(),
                revision: try reader.varint())
        case .refused:
            let room = try RoomCode(from: &reader)
            let epoch = try reader.varint()
            let revision = try reader.varint()
            guard let why = CopyRefusal(rawValue: try reader.byte()) else { throw .badValue }
            self = .refused(room, epoch: epoch, revision: revision, why)
        case .drop: self = .drop(try RoomCode(from: &reader), epoch: try reader.varint())
        case .offer: self = .offer(try RoomOffer(from: &reader))
        case .offered: self = .offered
        case .tombstoneRequested: self = .tombstoneRequested(try RoomCode(from: &reader))
        case .tombstone:
            self = .tombstone(
                try RoomCode(from: &reader),
                Tombstone(
                    obsoleteThrough: try reader.varint(), forgottenThrough: try reader.varint()))
        case .viewsRequested:
            self = .viewsRequested(from: try reader.varint(), through: try reader.varint())
        case .views:
            var views: [View] = []
            for _ in 0..<(try reader.count(max: Self.viewsMax)) {
                views.append(try View(from: &reader))
            }
            self = .views(views)
        case .replicated: self = .replicated
        case .replicatedViews:
            var numbers: [UInt64] = []
            for _ in 0..<(try reader.count(max: Self.viewsMax)) {
                numbers.append(try reader.varint())
            }
            self = .replicatedViews(numbers)
        case .vacancy:
            self = .vacancy(
                try RoomCode(from: &reader), freeSeats: try reader.count(max: Seat.all.count))
        case .openTable:
            let table = try OpenTable(from: &reader)
            self = .vacancy(table.code, freeSeats: try reader.count(max: Seat.all.count), table)
        case .arrived: self = .arrived(SessionID(try reader.fixed()))
        case .poolMatch:
            let room = try RoomCode(from: &reader)
            var users: [UInt64] = []
            for _ in 0..<(try reader.count(max: Seat.all.count)) {
                users.append(try reader.fixed())
            }
            self = .poolMatch(room, users: users)
        }
    }
}

extension WireWriter {
    fileprivate mutating func head(_ kind: PeerFrame.Kind, _ room: RoomCode) {
        byte(kind.rawValue)
        fixed(room.number)
    }
}

extension RoomCode {
    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self.init(try RoomID(from: &reader))
    }
}

extension RoomCopy {
    fileprivate func encode(into writer: inout WireWriter) {
        writer.fixed(room.number)
        writer.varint(epoch)
        writer.varint(revision)
        // The base is only a little older than the revision, so the difference usually takes one
        // byte.
        writer.varint(base.map { revision - $0 } ?? 0)
        writer.count(byteCount)
        writer.bytes(compressed)
    }

    @_lifetime(reader: copy reader)
    fileprivate init(from reader: inout WireReader) throws(WireError) {
        let room = try RoomCode(from: &reader)
        let epoch = try reader.varint()
        let revision = try reader.varint()
        let age = try reader.varint()
        guard age <= revision else { throw .badValue }
        self.init(
            room: room, epoch: epoch, revision: revision, base: age == 0 ? nil : revision - age,
            byteCount: try reader.count(max: PeerFrame.recordBytesMax),
            compressed: try reader.bytes(max: 2 * PeerFrame.recordBytesMax))
    }
}

extension RoomOffer {
    fileprivate func encode(into writer: inout WireWriter) {
        writer.fixed(room.number)
        writer.varint(epoch)
        writer.varint(revision)
        writer.count(pair.count)
        for server in pair { server.write(to: &writer) }
        writer.varint(validated)
        writer.bytes(record)
    }

    @_lifetime(reader: copy reader)
    fileprivate init(from reader: inout WireReader) throws(WireError) {
        let room = try RoomCode(from: &reader)
        let epoch = try reader.varint()
        let revision = try reader.varint()
        var pair: [ServerInstance] = []
        for _ in 0..<(try reader.count(max: PeerFrame.holdersMax)) {
            pair.append(try ServerInstance(from: &reader))
        }
        self.init(
            room: room, epoch: epoch, revision: revision, pair: pair,
            validated: try reader.varint(),
            record: try reader.bytes(max: PeerFrame.recordBytesMax))
    }
}
