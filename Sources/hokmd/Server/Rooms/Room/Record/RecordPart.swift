internal import Core

/// An optional part of a room's record. CONTRIBUTING.md explains how to add one.
protocol RecordPart: SendableMetatype {
    /// Identifies the part, and is never used for another one.
    static var tag: UInt8 { get }
    /// False if the room has only the defaults that it gets from a record without this part.
    static func isNeeded(by room: borrowing RoomState) -> Bool
    static func encode(
        _ room: borrowing RoomState, into writer: inout WireWriter, now: Instant)
    static func decode(from reader: inout WireReader, into room: inout RoomState) throws(WireError)
}

/// Writes and reads the parts at the end of a record. Each has its tag, its length and its fields.
/// A reader skips the parts that it lacks, and the fields that a later release has appended to one.
struct RecordParts {
    var format = RecordFormat.release03
    /// A new part goes at the end, since it may extend an earlier one.
    var all: [any RecordPart.Type] = [
        SiteRecord.self, SpectatorRecord.self, TableNotes.self, Subscribers.self, StoreDuty.self,
        StakeRecord.self, TimeUsages.self, FormerPlayers.self, LinkRecord.self, TermsRecord.self,
        TaggedSiteRecord.self, HostWatch.self,
    ]

    static let current = RecordParts()

    func areNeeded(by room: borrowing RoomState) -> Bool {
        for part in all where part.isNeeded(by: room) { return true }
        return false
    }

    func encode(_ room: RoomState, into writer: inout WireWriter, now: Instant) {
        for part in all where part.isNeeded(by: room) {
            writer.byte(part.tag)
            if format.hasLength(part.tag) {
                writer.run { part.encode(room, into: &$0, now: now) }
            } else {
                part.encode(room, into: &writer, now: now)
            }
        }
    }

    func decode(from reader: inout WireReader, into room: inout RoomState) throws(WireError) {
        var found: [UInt8: [UInt8]] = [:]
        while reader.remaining > 0 {
            let tag = try reader.byte()
            if format.hasLength(tag) {
                found[tag] = try reader.bytes(max: reader.remaining)
            } else {
                try all.first { $0.tag == tag }?.decode(from: &reader, into: &room)
            }
        }
        // In this order, because a part may extend an earlier one.
        for part in all {
            guard let bytes = found[part.tag] else { continue }
            var fields = WireReader(bytes.span.bytes)
            try part.decode(from: &fields, into: &room)
        }
    }
}
