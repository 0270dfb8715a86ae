internal import Core
internal import Game
internal import Link

/// The part of a room's record with the spectators' names. Only a room that was ever watched has
/// it. Servers of release 0.2.0 skip it, and the spectators then have no names.
enum SpectatorRecord {
    /// The first byte, which is also the version of this part.
    static let mark: UInt8 = 0x53

    static func encode(_ spectators: Spectators, into writer: inout WireWriter) {
        writer.byte(mark)
        for spectator in spectators.all {
            writer.text(spectator.appearance?.name ?? "")
            if let picture = spectator.appearance?.picture { writer.byte(picture) }
        }
    }

    static func decode(from reader: inout WireReader, into spectators: inout Spectators)
        throws(WireError)
    {
        spectators.wasWatched = true
        for session in spectators.all.map(\.session) {
            let name = try reader.text(maxBytes: PlayerText.nameBytesMax)
            guard !name.isEmpty else { continue }
            spectators.show(session, as: (name, try reader.picture()))
        }
    }
}
