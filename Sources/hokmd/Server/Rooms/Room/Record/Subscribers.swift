internal import Core
internal import Game

/// A list of sessions in records of earlier releases. It has no length there, so a reader must decode it.
enum Subscribers: RecordPart {
    static let tag: UInt8 = 0x54

    static func isNeeded(by room: borrowing RoomState) -> Bool { false }

    static func encode(
        _ room: borrowing RoomState, into writer: inout WireWriter, now: Instant
    ) {}

    static func decode(from reader: inout WireReader, into room: inout RoomState) throws(WireError)
    {
        let sessions = try reader.count(max: Seat.all.count + RoomSettings.spectatorsMax)
        try reader.skip(sessions * MemoryLayout<UInt64>.size)
    }
}
