public import Core
public import Link
internal import PlayerProtocol

extension RoomFrame: BatchedFrame {
    private enum Kind: UInt8 {
        case attached, refused, moved, lost, paused, codeTaken, output, acknowledged, close, queued
        case matched, echoed, assigned
        /// `drawn` if the first flag is set, and otherwise `contested`.
        case signWanted
        case entryUsed, missing

        var flags: UInt8 {
            switch self {
            case .attached: FrameHead.first | FrameHead.second
            case .paused, .output, .acknowledged, .queued, .matched, .echoed, .signWanted:
                FrameHead.first
            case .refused, .moved, .lost, .codeTaken, .close, .assigned, .entryUsed, .missing: 0
            }
        }
    }

    public var parts: [RoomFrame]? {
        switch self {
        case .output(let sessions, let version, let message)
        where sessions.count > SessionLimits.audienceMax:
            sessions.batches(of: SessionLimits.audienceMax).map {
                .output($0, version: version, message: message)
            }
        case .paused(let sessions, let isPaused) where sessions.count > SessionLimits.audienceMax:
            sessions.batches(of: SessionLimits.audienceMax).map { .paused($0, isPaused) }
        default: nil
        }
    }

    public func write(to writer: inout WireWriter) {
        switch self {
        case .attached(let session, let attached, let message):
            // The second flag has no meaning, and is always set.
            writer.byte(FrameHead(Kind.attached.rawValue, message != nil, true).byte)
            writer.session(session)
            writer.room(attached.room)
            writer.seat(attached.seat)
            writer.fixed(attached.roomInstance)
            writer.varint(attached.version)
            if let message { writer.bytes(message) }
        case .refused(let session, let code):
            writer.byte(FrameHead(Kind.refused.rawValue).byte)
            writer.session(session)
            writer.error(code)
        case .moved(let session): writer.bare(Kind.moved.rawValue, session)
        case .lost(let session): writer.bare(Kind.lost.rawValue, session)
        case .codeTaken(let session): writer.bare(Kind.codeTaken.rawValue, session)
        case .paused(let sessions, let isPaused):
            writer.byte(FrameHead(Kind.paused.rawValue, isPaused).byte)
            writer.audience(sessions)
        case .output(let sessions, let version, let message):
            writer.byte(FrameHead(Kind.output.rawValue, version != nil).byte)
            writer.audience(sessions)
            if let version { writer.varint(version) }
            writer.bytes(message)
        case .acknowledged(let session, let index, let message):
            writer.byte(FrameHead(Kind.acknowledged.rawValue, message != nil).byte)
            writer.session(session)
            writer.varint(index)
            if let message { writer.bytes(message) }
        case .close(let session, let code):
            writer.bare(Kind.close.rawValue, session)
            writer.fixed(code.rawValue)
        case .queued(let session, let id, let position):
            writer.byte(FrameHead(Kind.queued.rawValue, id != nil).byte)
            writer.session(session)
            writer.id(id)
            writer.count(position)
        case .matched(let session, let room, let isNew):
            writer.byte(FrameHead(Kind.matched.rawValue, isNew).byte)
            writer.session(session)
            writer.room(room)
        case .assigned(let session, let room, let seat, let players):
            writer.bare(Kind.assigned.rawValue, session)
            writer.room(room)
            writer.seat(seat, among: players)
        case .contested(let session): writer.bare(Kind.signWanted.rawValue, session)
        case .drawn(let session):
            writer.byte(FrameHead(Kind.signWanted.rawValue, true).byte)
            writer.session(session)
        case .entryUsed(let session, let room, let match):
            writer.bare(Kind.entryUsed.rawValue, session)
            writer.room(room)
            writer.text(match)
        case .missing(let session, let count):
            writer.bare(Kind.missing.rawValue, session)
            writer.count(count)
        case .echoed(let session, let isBinary, let payload):
            writer.byte(FrameHead(Kind.echoed.rawValue, isBinary).byte)
            writer.session(session)
            writer.bytes(payload)
        }
    }

    @_lifetime(reader: copy reader)
    public init(from reader: inout WireReader) throws(WireError) {
        let byte = try reader.byte()
        guard let kind = Kind(rawValue: byte & 0x0F) else { throw .badValue }
        let head = try FrameHead(byte: byte, flags: kind.flags)
        switch kind {
        case .paused:
            self = .paused(try reader.audience(), head.hasFirst)
        case .output:
            self = .output(
                try reader.audience(), version: head.hasFirst ? try reader.varint() : nil,
                message: try reader.message())
        default:
            try self.init(kind, head, of: try reader.session(), from: &reader)
        }
    }

    /// Reads a frame that is addressed to one session.
    @_lifetime(reader: copy reader)
    private init(
        _ kind: Kind, _ head: FrameHead, of session: SessionID, from reader: inout WireReader
    ) throws(WireError) {
        switch kind {
        case .attached:
            guard head.hasSecond else { throw .badValue }
            let attached = Attached(
                room: try reader.room(), seat: try reader.seat(),
                roomInstance: try reader.fixed(), version: try reader.varint())
            self = .attached(
                session, attached, message: head.hasFirst ? try reader.message() : nil)
        case .refused: self = .refused(session, try reader.error())
        case .moved: self = .moved(session)
        case .lost: self = .lost(session)
        case .codeTaken: self = .codeTaken(session)
        case .acknowledged:
            self = .acknowledged(
                session, index: try reader.varint(),
                message: head.hasFirst ? try reader.message() : nil)
        case .close:
            guard let code = CloseCode(rawValue: try reader.fixed()) else { throw .badValue }
            self = .close(session, code)
        case .queued:
            self = .queued(
                session, id: try reader.id(if: head.hasFirst),
                position: try reader.count(max: Int(Int32.max)))
        case .matched: self = .matched(session, try reader.room(), isNew: head.hasFirst)
        case .assigned:
            let room = try reader.room()
            let (seat, players) = try reader.seatAmongPlayers()
            self = .assigned(session, room, seat, players: players)
        case .signWanted: self = head.hasFirst ? .drawn(session) : .contested(session)
        case .entryUsed:
            let room = try reader.room()
            let match = try reader.text(maxBytes: SessionLimits.messageBytesMax)
            self = .entryUsed(session, room, match: match)
        case .missing: self = .missing(session, count: try reader.count(max: Int(UInt8.max)))
        case .echoed: self = .echoed(session, isBinary: head.hasFirst, try reader.message())
        case .paused, .output: throw .badValue
        }
    }
}

extension WireWriter {
    /// Writes a frame that consists only of its kind and a session.
    fileprivate mutating func bare(_ kind: UInt8, _ session: SessionID) {
        byte(FrameHead(kind).byte)
        self.session(session)
    }
}
