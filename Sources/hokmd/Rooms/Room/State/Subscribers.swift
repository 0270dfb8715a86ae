internal import Core
internal import Game
internal import Link

/// The sessions whose clients asked for `extras`. No other session gets those frames, because some
/// clients of release 0.2.0, such as its load tool, count an unknown frame as a fault.
///
/// The room stores them, since a balancer's handover has no field for this.
struct Subscribers {
    private(set) var sessions: [SessionID] = []

    /// The first byte of their part of a room's record, and its version. Release 0.2.0 skips it.
    static let mark: UInt8 = 0x54

    init() {}

    /// Adds a player or a spectator, and forgets the sessions that are neither any more.
    static func add(_ session: SessionID, in room: inout RoomState) {
        guard !room.subscribers.sessions.contains(session) else { return }
        room.subscribers.sessions = (room.subscribers.sessions + [session]).filter {
            room.players.seat(of: $0) != nil || room.spectators[$0] != nil
        }
        room.audience.markChanged()
    }

    func encode(into writer: inout WireWriter) {
        guard !sessions.isEmpty else { return }
        writer.byte(Self.mark)
        writer.count(sessions.count)
        for session in sessions { writer.fixed(session.rawValue) }
    }

    init(from reader: inout WireReader) throws(WireError) {
        for _ in 0..<(try reader.count(max: Seat.all.count + RoomSettings.spectatorsMax)) {
            sessions.append(SessionID(try reader.fixed()))
        }
    }
}
