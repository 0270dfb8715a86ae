internal import Core
internal import Game
internal import Link

/// The sessions that asked a gateway of release 0.3.0 for `extras`. The room stores them, because
/// that gateway drops this part of a profile in a handover.
struct Subscribers: RecordPart {
    private(set) var sessions: [SessionID] = []

    static let tag: UInt8 = 0x54

    /// Returns whether the session gets extras. Forgets the sessions that have left the room.
    static func register(_ arrival: Arrival, in room: inout RoomState) -> Bool {
        if room.subscribers.sessions.contains(arrival.session) { return true }
        let hasAsked = arrival.level > 1 && arrival.profile.hasExtras
        guard hasAsked, arrival.isFromOlderGateway else { return hasAsked }
        room.subscribers.sessions = (room.subscribers.sessions + [arrival.session]).filter {
            room.players.seat(of: $0) != nil || room.spectators[$0] != nil
        }
        room.audience.markChanged()
        return true
    }

    static func isNeeded(by room: borrowing RoomState) -> Bool {
        !room.subscribers.sessions.isEmpty
    }

    static func encode(
        _ room: borrowing RoomState, into writer: inout WireWriter, now: Milliseconds
    ) {
        writer.count(room.subscribers.sessions.count)
        for session in room.subscribers.sessions { writer.fixed(session.rawValue) }
    }

    static func decode(from reader: inout WireReader, into room: inout RoomState) throws(WireError)
    {
        for _ in 0..<(try reader.count(max: Seat.all.count + RoomSettings.spectatorsMax)) {
            room.subscribers.sessions.append(SessionID(try reader.fixed()))
        }
    }
}
