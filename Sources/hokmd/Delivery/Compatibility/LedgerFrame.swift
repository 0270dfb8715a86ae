public import Core
public import Game
public import Link

/// What a ledger announces to the servers, which pass it on to the other ledgers.
public struct LedgerStatus: Equatable, Sendable {
    public var node: NodeID
    /// Those of its `LedgerStorage`.
    public var identity: UInt64
    public var head: UInt64
    /// False for a former keeper, which only answers.
    public var isKeeper = false
    /// False after a failed read or write.
    public var isWorking = true
    /// Whether it has copied what the other ledgers had when it started.
    public var isCurrent = false
    public var hasWebhook = false
    /// Whether the site has accepted none of its requests for a while.
    public var isRejected = false

    /// Whether servers send it their entries.
    public var takesEntries: Bool { isKeeper && isWorking }

    /// The ledger with the lowest rank is the sender.
    var rank: (Int, NodeID) { (hasWebhook ? isRejected ? 1 : 0 : 2, node) }
}

/// A place in the changes of the `LedgerStorage` with this identity.
public struct LedgerCursor: Equatable, Sendable {
    public var identity: UInt64
    public var change: UInt64

    public init(identity: UInt64 = 0, change: UInt64 = 0) {
        (self.identity, self.change) = (identity, change)
    }
}

/// A message between a server and a ledger.
public enum LedgerFrame: Equatable, Sendable {
    // From a server.
    case lookUp(ticket: UInt64, key: String)
    case store(ticket: UInt64, SiteEntry)
    /// All ledgers that are linked to the server.
    case peers([LedgerStatus])

    // From a ledger.
    /// The first frame on a link, and repeated when it changes.
    case status(LedgerStatus)
    /// The entry that was looked up, or the one that contradicts the entry that was to be stored.
    case answer(ticket: UInt64, SiteEntry?)
    /// Asks the owner of an order's room to store a result if the room is lost.
    case check(id: String, RoomCode)

    // Between two ledgers. The server in the middle replaces the receiver by the sender.
    case pull(peer: NodeID, identity: UInt64, after: UInt64)
    /// The entries up to a change. There are none if the receiver has all.
    case changes(peer: NodeID, identity: UInt64, through: UInt64, [SiteEntry])

    // For the import into the store. Release 0.3.0 lacks these.

    case read(ticket: UInt64, after: LedgerCursor)
    case page(ticket: UInt64, [SiteEntry], through: LedgerCursor, isLast: Bool)
    /// The store is in use, and has all entries up to here.
    case imported(LedgerCursor)

    /// The receiver of a frame between ledgers, and the frame as that receiver gets it.
    public func relayed(from sender: NodeID) -> (to: NodeID, LedgerFrame)? {
        switch self {
        case .pull(let peer, let identity, let after):
            (peer, .pull(peer: sender, identity: identity, after: after))
        case .changes(let peer, let identity, let through, let entries):
            (peer, .changes(peer: sender, identity: identity, through: through, entries))
        case .lookUp, .store, .peers, .status, .answer, .check, .read, .page, .imported: nil
        }
    }
}

extension LedgerFrame: BatchedFrame {
    public var parts: [LedgerFrame]? { nil }

    private enum Kind: UInt8 {
        case lookUp, store, peers, status, answer, check, pull, changes, read, page, imported
    }

    public func write(to writer: inout WireWriter) {
        switch self {
        case .lookUp(let ticket, let key):
            writer.byte(Kind.lookUp.rawValue)
            writer.varint(ticket)
            writer.text(key)
        case .store(let ticket, let entry):
            writer.byte(Kind.store.rawValue)
            writer.varint(ticket)
            entry.write(to: &writer)
        case .peers(let all):
            writer.byte(Kind.peers.rawValue)
            writer.count(all.count)
            for status in all { status.write(to: &writer) }
        case .status(let status):
            writer.byte(Kind.status.rawValue)
            status.write(to: &writer)
        case .answer(let ticket, let entry):
            writer.byte(Kind.answer.rawValue)
            writer.varint(ticket)
            writer.flags([entry != nil])
            entry?.write(to: &writer)
        case .check(let id, let room):
            writer.byte(Kind.check.rawValue)
            writer.text(id)
            writer.fixed(room.number)
        case .pull(let peer, let identity, let after):
            writer.byte(Kind.pull.rawValue)
            writer.fixed(peer.rawValue, identity)
            writer.varint(after)
        case .changes(let peer, let identity, let through, let entries):
            writer.byte(Kind.changes.rawValue)
            writer.fixed(peer.rawValue, identity)
            writer.varint(through)
            writer.count(entries.count)
            for entry in entries { entry.write(to: &writer) }
        case .read(let ticket, let after):
            writer.byte(Kind.read.rawValue)
            writer.fixed(ticket)
            writer.fixed(after.identity, after.change)
        case .page(let ticket, let entries, let through, let isLast):
            writer.byte(Kind.page.rawValue)
            writer.fixed(ticket)
            writer.count(entries.count)
            for entry in entries { entry.write(to: &writer) }
            writer.fixed(through.identity, through.change)
            writer.flags([isLast])
        case .imported(let through):
            writer.byte(Kind.imported.rawValue)
            writer.fixed(through.identity, through.change)
        }
    }

    @_lifetime(reader: copy reader)
    public init(from reader: inout WireReader) throws(WireError) {
        guard let kind = Kind(rawValue: try reader.byte()) else { throw .badValue }
        switch kind {
        case .lookUp:
            self = .lookUp(
                ticket: try reader.varint(), key: try reader.text(maxBytes: SiteEntry.keyBytesMax)
            )
        case .store: self = .store(ticket: try reader.varint(), try SiteEntry(from: &reader))
        case .peers:
            var all: [LedgerStatus] = []
            for _ in 0..<(try reader.count(max: reader.remaining)) {
                all.append(try LedgerStatus(from: &reader))
            }
            self = .peers(all)
        case .status: self = .status(try LedgerStatus(from: &reader))
        case .answer:
            let ticket = try reader.varint()
            let hasEntry = try reader.flags(count: 1)[0]
            self = .answer(ticket: ticket, hasEntry ? try SiteEntry(from: &reader) : nil)
        case .check:
            self = .check(
                id: try reader.text(maxBytes: SiteEntry.keyBytesMax), try RoomCode(from: &reader))
        case .pull:
            self = .pull(
                peer: NodeID(rawValue: try reader.fixed()), identity: try reader.fixed(),
                after: try reader.varint())
        case .changes:
            let (peer, identity) = (try reader.fixed(UInt64.self), try reader.fixed(UInt64.self))
            self = try .changes(
                peer: NodeID(rawValue: peer), identity: identity, through: reader.varint(),
                reader.entries())
        case .read: self = try .read(ticket: reader.fixed(), after: reader.cursor())
        case .page:
            self = try .page(
                ticket: reader.fixed(), reader.entries(), through: reader.cursor(),
                isLast: reader.flags(count: 1)[0])
        case .imported: self = try .imported(reader.cursor())
        }
    }
}

extension LedgerStatus {
    fileprivate func write(to writer: inout WireWriter) {
        writer.fixed(node.rawValue, identity)
        writer.varint(head)
        writer.flags([isKeeper, isWorking, isCurrent, hasWebhook, isRejected])
    }

    @_lifetime(reader: copy reader)
    fileprivate init(from reader: inout WireReader) throws(WireError) {
        node = NodeID(rawValue: try reader.fixed())
        (identity, head) = (try reader.fixed(), try reader.varint())
        let flags = try reader.flags(count: 5)
        (isKeeper, isWorking, isCurrent) = (flags[0], flags[1], flags[2])
        (hasWebhook, isRejected) = (flags[3], flags[4])
    }
}

extension WireReader {
    @_lifetime(self: copy self)
    fileprivate mutating func entries() throws(WireError) -> [SiteEntry] {
        var entries: [SiteEntry] = []
        for _ in 0..<(try count(max: remaining)) { entries.append(try SiteEntry(from: &self)) }
        return entries
    }

    @_lifetime(self: copy self)
    fileprivate mutating func cursor() throws(WireError) -> LedgerCursor {
        try LedgerCursor(identity: fixed(), change: fixed())
    }
}
