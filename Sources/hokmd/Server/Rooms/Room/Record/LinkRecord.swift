internal import Core
internal import PlayerProtocol

/// The link of a table whose first room has ended, in the record of a later one.
enum LinkRecord: RecordPart {
    static let tag: UInt8 = 0x59

    static func isNeeded(by room: borrowing RoomState) -> Bool { room.openedBy != nil }

    static func encode(_ room: borrowing RoomState, into writer: inout WireWriter, now: Instant) {
        room.openedBy?.encode(into: &writer)
    }

    static func decode(from reader: inout WireReader, into room: inout RoomState) throws(WireError)
    {
        room.openedBy = try TableLink(from: &reader)
    }
}
