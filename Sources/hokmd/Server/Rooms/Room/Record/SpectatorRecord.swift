internal import Core
internal import Game

/// The spectators' names in the record of a room that was ever watched.
enum SpectatorRecord: RecordPart {
    static let tag: UInt8 = 0x53

    static func isNeeded(by room: borrowing RoomState) -> Bool { room.spectators.wasWatched }

    static func encode(
        _ room: borrowing RoomState, into writer: inout WireWriter, now: Instant
    ) {
        for spectator in room.spectators.all {
            writer.text(spectator.appearance?.name ?? "")
            if let picture = spectator.appearance?.picture { writer.byte(picture) }
        }
    }

    static func decode(from reader: inout WireReader, into room: inout RoomState) throws(WireError)
    {
        room.spectators.wasWatched = true
        room.spectators.identify(by: room.site)
        for session in room.spectators.all.map(\.session) {
            let name = try reader.text(maxBytes: PlayerText.nameBytesMax)
            guard !name.isEmpty else { continue }
            room.spectators.show(session, as: (name, try reader.picture()))
        }
    }
}
