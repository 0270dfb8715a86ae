public import Core
internal import Keys

/// The binary encoding: a byte for the kind, then the fields. The reader checks a limit for every
/// length.
extension Message {
    private enum Kind: UInt8 {
        case ping = 1
        case ack, pingRequest, relayedAck, nack, record, suspect, failed, left, challenge, proof
        case leave, leaveAck, announcement, message, digest, entries, pull, tableExchangeNeeded,
            table
        case keys, keyCommand, keyAnswer, nameInUse
    }

    private var kind: Kind {
        switch self {
        case .ping: .ping
        case .ack: .ack
        case .pingRequest: .pingRequest
        case .relayedAck: .relayedAck
        case .nack: .nack
        case .record: .record
        case .suspect: .suspect
        case .failed: .failed
        case .left: .left
        case .challenge: .challenge
        case .proof: .proof
        case .leave: .leave
        case .leaveAck: .leaveAck
        case .announcement: .announcement
        case .message: .message
        case .digest: .digest
        case .entries: .entries
        case .pull: .pull
        case .tableExchangeNeeded: .tableExchangeNeeded
        case .table: .table
        case .keys: .keys
        case .keyCommand: .keyCommand
        case .keyAnswer: .keyAnswer
        case .nameInUse: .nameInUse
        }
    }

    public func encode(into writer: inout WireWriter) {
        writer.byte(kind.rawValue)
        switch self {
        case .ping(let token, let target, let hash, let introduces):
            writer.fixed(token, target?.rawValue ?? 0)
            writer.fixed(hash)
            writer.byte(introduces ? 1 : 0)
        case .ack(let token, let hash):
            writer.fixed(token, hash)
        case .pingRequest(let token, let target):
            writer.fixed(token, target.rawValue)
        case .relayedAck(let token), .nack(let token), .leaveAck(let token):
            writer.fixed(token)
        case .record(let member):
            member.encode(into: &writer)
        case .suspect(let id, let incarnation, let accuser),
            .failed(let id, let incarnation, let accuser):
            writer.fixed(id.rawValue)
            incarnation.encode(into: &writer)
            writer.fixed(accuser.rawValue)
        case .left(let id, let incarnation):
            writer.fixed(id.rawValue)
            incarnation.encode(into: &writer)
        case .challenge(let cookie, let sequence, let knownInstance):
            writer.fixed(cookie, sequence)
            writer.varint(knownInstance)
        case .proof(let cookie):
            writer.fixed(cookie)
        case .leave(let token, let incarnation):
            writer.fixed(token)
            incarnation.encode(into: &writer)
        case .announcement(let announcement):
            writer.fixed(announcement.origin.rawValue, announcement.instance)
            writer.varint(UInt64(announcement.number))
            writer.bytes(announcement.bytes)
        case .message(let bytes):
            writer.bytes(bytes)
        case .digest(let buckets):
            for bucket in buckets { writer.fixed(bucket) }
        case .entries(let bitmap, let entries):
            writer.fixed(bitmap)
            writer.count(entries.count)
            for entry in entries {
                writer.fixed(entry.id.rawValue)
                entry.incarnation.encode(into: &writer)
            }
        case .pull(let ids):
            writer.nodes(ids)
        case .tableExchangeNeeded:
            break
        case .table(let members):
            writer.count(members.count)
            for member in members { member.encode(into: &writer) }
        case .keys(let keys, let generation):
            writer.varint(UInt64(generation))
            writer.count(keys.count)
            for key in keys { writer.raw(key) }
        case .keyCommand(let token, let command):
            writer.fixed(token)
            command.encode(into: &writer)
        case .keyAnswer(let token, let answer):
            writer.fixed(token)
            answer.encode(into: &writer)
        case .nameInUse(let address):
            address.encode(into: &writer)
        }
    }

    @_lifetime(reader: copy reader)
    public init(from reader: inout WireReader) throws(WireError) {
        guard let kind = Kind(rawValue: try reader.byte()) else { throw .badValue }
        switch kind {
        case .ping:
            self = try Self.readPing(from: &reader)
        case .ack:
            self = .ack(token: try reader.fixed(), hash: try reader.fixed())
        case .pingRequest:
            self = .pingRequest(token: try reader.fixed(), target: try NodeID(from: &reader))
        case .relayedAck:
            self = .relayedAck(token: try reader.fixed())
        case .nack:
            self = .nack(token: try reader.fixed())
        case .record:
            self = .record(try Member(from: &reader))
        case .suspect:
            self = .suspect(
                try NodeID(from: &reader), try Incarnation(from: &reader),
                by: try NodeID(from: &reader))
        case .failed:
            self = .failed(
                try NodeID(from: &reader), try Incarnation(from: &reader),
                by: try NodeID(from: &reader))
        case .left:
            self = .left(try NodeID(from: &reader), try Incarnation(from: &reader))
        case .challenge:
            self = .challenge(
                cookie: try reader.fixed(), sequence: try reader.fixed(),
                knownInstance: try reader.varint())
        case .proof:
            self = .proof(cookie: try reader.fixed())
        case .leave:
            self = .leave(token: try reader.fixed(), try Incarnation(from: &reader))
        case .leaveAck:
            self = .leaveAck(token: try reader.fixed())
        case .announcement:
            self = try Self.readAnnouncement(from: &reader)
        case .message:
            self = .message(try reader.bytes(max: GossipLimits.messageBytesMax))
        case .digest:
            var buckets: [UInt32] = []
            buckets.reserveCapacity(MemberTable.bucketsCount)
            for _ in 0..<MemberTable.bucketsCount { buckets.append(try reader.fixed()) }
            self = .digest(buckets)
        case .entries:
            self = try Self.readEntries(from: &reader)
        case .pull:
            self = .pull(try reader.nodes(max: GossipLimits.membersMax))
        case .tableExchangeNeeded:
            self = .tableExchangeNeeded
        case .table:
            var members: [Member] = []
            for _ in 0..<(try reader.count(max: GossipLimits.membersMax)) {
                members.append(try Member(from: &reader))
            }
            self = .table(members)
        case .keys:
            self = try Self.readKeys(from: &reader)
        case .keyCommand:
            self = .keyCommand(token: try reader.fixed(), try KeyCommand(from: &reader))
        case .keyAnswer:
            self = .keyAnswer(token: try reader.fixed(), try KeyAnswer(from: &reader))
        case .nameInUse:
            self = .nameInUse(at: try Address(from: &reader))
        }
    }

    @_lifetime(reader: copy reader)
    private static func readPing(from reader: inout WireReader) throws(WireError) -> Message {
        let token: UInt64 = try reader.fixed()
        let target: UInt64 = try reader.fixed()
        let hash: UInt64 = try reader.fixed()
        let flags = try reader.byte()
        return .ping(
            token: token, target: target == 0 ? nil : NodeID(rawValue: target), hash: hash,
            introduces: flags & 1 != 0)
    }

    @_lifetime(reader: copy reader)
    private static func readAnnouncement(from reader: inout WireReader) throws(WireError) -> Message
    {
        let origin = try NodeID(from: &reader)
        let instance: UInt64 = try reader.fixed()
        guard let number = UInt32(exactly: try reader.varint()) else { throw .tooLong }
        return .announcement(
            Announcement(
                origin: origin, instance: instance, number: number,
                bytes: try reader.bytes(max: GossipLimits.broadcastBytesMax)))
    }

    @_lifetime(reader: copy reader)
    private static func readEntries(from reader: inout WireReader) throws(WireError) -> Message {
        let bitmap: UInt32 = try reader.fixed()
        var entries: [DigestEntry] = []
        for _ in 0..<(try reader.count(max: GossipLimits.membersMax)) {
            entries.append(
                DigestEntry(
                    id: try NodeID(from: &reader), incarnation: try Incarnation(from: &reader)))
        }
        return .entries(bitmap: bitmap, entries)
    }

    @_lifetime(reader: copy reader)
    private static func readKeys(from reader: inout WireReader) throws(WireError) -> Message {
        guard let generation = UInt32(exactly: try reader.varint()) else { throw .tooLong }
        var keys: [[UInt8]] = []
        for _ in 0..<(try reader.count(max: Keyring.keysMax)) {
            keys.append(try reader.take(Key.bytesCount))
        }
        return .keys(keys, generation: generation)
    }
}
