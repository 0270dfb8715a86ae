internal import Core
internal import Game
internal import RoomMessages

/// Seats that a room may have given to a session that no longer wants them. The room's owner must
/// be told to release them.
///
/// The server that gave such a seat may be unreachable, and may return later with the room, which
/// then moves to the owner in that view. So each withdrawal is sent again in every new view, for as
/// long as a room can return.
struct Withdrawals {
    private struct Entry {
        let session: SessionID
        let room: RoomCode
        /// When the entry expires. Set by the next call that passes the time.
        var until: Instant?
        /// The server to which the withdrawal was last sent, and the view at that time.
        var lastSent: (node: NodeID, view: UInt64)?
        /// Whether the session's latest request is for this room again.
        var isSuspended = false
    }

    /// The entries, oldest first.
    private var entries: [Entry] = []
    /// Beyond this number the oldest entries are dropped. Their rooms still end by themselves, but
    /// later.
    private static let countMax = 4_096
    /// How long servers wait for a missing room (`RoomSettings.newestCopyWaitMax`).
    private static let keptFor = Duration.seconds(600)

    /// - Returns: the frame to send now, if the owner is reachable.
    mutating func add(
        _ session: SessionID, _ room: RoomCode, _ router: Router
    ) -> (node: NodeID, frame: GatewayFrame)? {
        if entries.count == Self.countMax { entries.removeFirst() }
        entries.append(Entry(session: session, room: room))
        return sendIfDue(entries.count - 1, router)
    }

    /// Suspends a withdrawal while the session asks for that room again. If the session is refused
    /// and asks for another one, the former seat may still return.
    mutating func attaches(_ session: SessionID, to room: RoomCode) {
        for index in entries.indices where entries[index].session == session {
            entries[index].isSuspended = entries[index].room == room
        }
    }

    /// Marks everything that was sent to this node as unsent, because its link was lost.
    mutating func lost(_ node: NodeID) {
        for index in entries.indices where entries[index].lastSent?.node == node {
            entries[index].lastSent = nil
        }
    }

    mutating func expire(now: Instant) {
        entries.removeAll { $0.until.map { $0 <= now } ?? false }
        for index in entries.indices where entries[index].until == nil {
            entries[index].until = now.advanced(by: Self.keptFor)
        }
    }

    /// Marks as sent, and returns, the withdrawals that can be sent now and were not in this view.
    mutating func sendDue(_ router: Router) -> [(node: NodeID, frame: GatewayFrame)] {
        entries.indices.compactMap { sendIfDue($0, router) }
    }

    private mutating func sendIfDue(
        _ index: Int, _ router: Router
    ) -> (node: NodeID, frame: GatewayFrame)? {
        let entry = entries[index]
        guard !entry.isSuspended, case .open(let node) = router.route(to: entry.room),
            let view = router.viewNumber,
            entry.lastSent?.node != node || entry.lastSent?.view != view
        else { return nil }
        entries[index].lastSent = (node, view)
        return (node, .withdraw(entry.session, entry.room))
    }
}
