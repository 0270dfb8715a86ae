internal import CSodium
public import Core

/// The table as bytes, so that another server can continue the match from this moment.
///
/// Format 1: the format number, a checksum of the body, the length of the body, the body. The
/// checksum is 4 bytes of SipHash-2-4. It detects accidental damage only; the encrypted links
/// protect against attacks.
///
/// The body has the identity, the base of the history, its entries and texts, and the time left for
/// the current turn. The current position is not stored, since replaying the entries gives it.
/// Fields that a newer version adds at the end of the body are skipped.
///
/// Format 2 is for tables with house rules only. Its body begins with `HouseRules.rawValue`.
///
/// A table with a company first writes its current position with an empty history, as one without it
/// would. Then come the byte 2, the real history and the `MatchLog`. The byte 3 follows if the table has
/// neither a host nor stand-ins. The position before it then has stand-ins, as release 0.5.0 required.
extension Table {
    static let snapshotFormat: UInt8 = 1
    static let houseRulesFormat: UInt8 = 2
    fileprivate static let companyMark: UInt8 = 2
    fileprivate static let noStandInsMark: UInt8 = 3
    private static let knownFormats = snapshotFormat...houseRulesFormat
    /// The largest history takes about 6 KB, and the log of the longest match 4 KB.
    public static let snapshotBytesMax = 16_384

    /// - Parameter now: the time on the same clock as `deadline`.
    public func snapshot(at now: Milliseconds) -> [UInt8] {
        var body = WireWriter(reserving: 384)
        let rules = identity.options.houseRules
        if !rules.isStandard { body.byte(rules.rawValue) }
        identity.encode(into: &body)
        if history.start.hasCompany {
            body.varint(version)
            position.encode(into: &body)
            body.count(0)  // This history has no entries.
            // A table without a company has no pause, so this field has a time during one.
            body.timeLeft(
                position.isPaused
                    ? identity.turnMilliseconds.map { Milliseconds($0) } : remaining(at: now))
            body.byte(Self.companyMark)
            history.encode(into: &body)
            log.encode(into: &body)
            if !identity.options.needsCompany { body.byte(Self.noStandInsMark) }
        } else {
            history.encode(into: &body)
            body.timeLeft(remaining(at: now))
        }

        var whole = WireWriter(reserving: body.bytes.count + 8)
        whole.byte(rules.isStandard ? Self.snapshotFormat : Self.houseRulesFormat)
        whole.fixed(snapshotChecksum(body.bytes))
        whole.bytes(body.bytes)
        return whole.bytes
    }

    /// - Parameter now: the time on the clock that the new table's `deadline` will use.
    public init(snapshot: [UInt8], at now: Milliseconds) throws(SnapshotError) {
        guard snapshot.count <= Self.snapshotBytesMax else { throw .oversized }
        let body: [UInt8]
        do throws(WireError) {
            body = try Self.body(of: snapshot)
        } catch { throw error == .badValue ? .damaged : .wire(error) }
        guard Self.knownFormats.contains(snapshot[0]) else { throw .unknownFormat(snapshot[0]) }
        let parts: SnapshotParts
        do throws(WireError) {
            parts = try SnapshotParts(body, format: snapshot[0])
        } catch { throw .wire(error) }
        guard let (history, position) = parts.history.replay(parts.identity, each: { _ in })
        else { throw .impossible }
        self.init(
            identity: parts.identity, position: position, history: history,
            deadline: parts.remaining.map { now + $0 })
        // The log was checked by the rules at the body's start, but the table has its company's.
        guard identity.options.houseRules == parts.identity.options.houseRules else {
            throw .impossible
        }
        log = parts.log
    }

    /// Whether a snapshot has format 2.
    public static func hasHouseRules(snapshot: [UInt8]) -> Bool {
        snapshot.first == houseRulesFormat
    }

    private static func body(of snapshot: [UInt8]) throws(WireError) -> [UInt8] {
        var reader = WireReader(snapshot.span.bytes)
        let format = try reader.byte()
        let checksum = try reader.fixed(UInt32.self)
        let body = try reader.bytes(max: snapshotBytesMax)
        try reader.finish()
        guard !knownFormats.contains(format) || checksum == snapshotChecksum(body) else {
            throw .badValue
        }
        return body
    }
}

/// The fields in the body of a snapshot.
private struct SnapshotParts {
    let identity: TableIdentity
    private(set) var history: TableHistory
    private(set) var log = MatchLog()
    let remaining: Milliseconds?

    init(_ body: [UInt8], format: UInt8) throws(WireError) {
        var reader = WireReader(body.span.bytes)
        let hasRules = format == Table.houseRulesFormat
        guard let rules = HouseRules(rawValue: hasRules ? try reader.byte() : 0),
            rules.isStandard != hasRules
        else { throw .badValue }
        identity = try TableIdentity(from: &reader, houseRules: rules)
        history = try TableHistory(from: &reader, of: identity, hasCompany: false)
        let left = try reader.varint()
        // A wrong time must not make the room unreadable, so it is limited to the longest turn.
        remaining = identity.turnMilliseconds.flatMap { limit in
            left == 0 ? nil : Milliseconds(min(left - 1, UInt64(limit + Table.turnDelayMax)))
        }
        guard reader.remaining > 0, try reader.byte() == Table.companyMark else { return }
        history = try TableHistory(from: &reader, of: identity, hasCompany: true)
        log = try MatchLog(from: &reader, of: identity)
        guard reader.remaining > 0, try reader.byte() == Table.noStandInsMark else { return }
        history = TableHistory(
            base: history.base.withoutStandIns, version: history.baseVersion,
            entries: history.entries, details: history.details)
        log.removeStandIns()
    }
}

extension TableHistory {
    fileprivate func encode(into writer: inout WireWriter) {
        writer.varint(baseVersion)
        writer.raw(start.encoded)
        writer.bytes(entries)
        for detail in details { writer.text(detail.text) }
    }

    fileprivate init(from reader: inout WireReader, of identity: TableIdentity, hasCompany: Bool)
        throws(WireError)
    {
        let version = try reader.varint()
        guard version < UInt64(Int64.max) else { throw .badValue }
        let base =
            hasCompany
            ? try Position(withCompany: &reader, room: identity.room)
            : try Position(from: &reader, of: identity)
        let entries = try reader.bytes(max: Limits.entriesMax)
        var details: [EntryDetail] = []
        for entry in entries where EntryCode.hasDetail(entry) {
            let text = try reader.text(maxBytes: Limits.singleTextBytesMax)
            details.append(try EntryDetail(text, of: entry))
        }
        self.init(base: base, version: version, entries: entries, details: details)
    }
}

extension WireWriter {
    fileprivate mutating func timeLeft(_ time: Milliseconds?) {
        varint(time.map { UInt64($0) + 1 } ?? 0)
    }
}

/// The checksum of a snapshot's body. Public for tests and fuzzing, which build snapshots of their
/// own.
public func snapshotChecksum(_ body: [UInt8]) -> UInt32 {
    Sodium.ready
    var digest: UInt64 = 0
    let status = withUnsafeMutableBytes(of: &digest) { digest in
        digest.baseAddress.map { crypto_shorthash($0, body, UInt64(body.count), checksumKey) }
    }
    precondition(status == 0, "crypto_shorthash always succeeds")
    return UInt32(digest.bigEndian >> 32)
}

private let checksumKey = [UInt8](repeating: 0, count: Int(crypto_shorthash_KEYBYTES))

/// The reason why a table could not be restored from a snapshot.
public enum SnapshotError: Error, Equatable {
    /// A format that this version of the program cannot read.
    case unknownFormat(UInt8)
    /// The checksum does not match.
    case damaged
    /// More than `Table.snapshotBytesMax` bytes.
    case oversized
    case wire(WireError)
    /// Every field is well formed, but the actions break the rules.
    case impossible
}
