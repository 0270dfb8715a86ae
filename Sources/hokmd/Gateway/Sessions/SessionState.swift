internal import Core
internal import Game
internal import Gossip
internal import Link
internal import PlayerProtocol

/// The state of a player's session, from the WebSocket handshake to a seat in a room.
enum SessionState {
    /// The player has no seat and no request is pending. The socket is closed at `until` if the
    /// client sends nothing.
    case fresh(until: Instant)
    case attaching(Attaching)
    /// The session waits for the lobby to find a seat.
    case queued(Queued)
    case joined(Joined)
    /// The session was in a room and has lost its server.
    case rejoining(Rejoining)
    case closed

    /// An attach request was sent, or is to be sent, to a room that has not answered.
    struct Attaching {
        var room: RoomCode
        var attach: Attach
        var reply: Reply
        var approach: ConnectAttempt
        /// The owner of the room when the session first asked for it.
        var host: NodeID?
        /// The servers that had no free seat for a new room.
        var full: Set<NodeID> = []
        /// The last queue position that the player received, if the lobby assigned this room.
        var position: Int?
        /// Inputs that arrived before the room's answer. They are sent to the room after it, or
        /// refused if the session gets no seat.
        var pending = PendingInputs()
    }

    struct Queued {
        var name: String
        var reply: Reply
        /// The last queue position that the player received.
        var position: Int?
        /// Whether the server that the lobby had assigned before had no free seat.
        var wasFull = false
        var approach: ConnectAttempt
    }

    struct Joined {
        var membership: Membership
        let node: NodeID
    }

    struct Rejoining {
        var membership: Membership
        var approach: ConnectAttempt
    }

    /// Whether the player's request has had its one reply.
    enum Reply: Equatable {
        /// - Parameter id: the `id` of the client's message; `nil` if it had none.
        case owed(id: Int64?)
        case given

        /// The `id` that a server's answer must repeat.
        var id: Int64? {
            if case .owed(let id) = self { id } else { nil }
        }
    }

    /// What a session in a room needs to rejoin the room on another server.
    struct Membership {
        let room: RoomCode
        let viewer: Viewer
        let roomInstance: UInt64
        /// The latest version of the room that was sent to the player.
        var version: UInt64
        var pending: PendingInputs
        var pause = PauseNotice()
        /// Whether the room has acknowledged the player's leave. Only the socket remains to be
        /// closed.
        var hasLeft = false

        init(_ attached: Attached, pending: PendingInputs) {
            room = attached.room
            viewer = attached.seat.map { .seat($0) } ?? .spectator
            roomInstance = attached.roomInstance
            version = attached.version
            self.pending = pending
        }
    }
}

/// Tracks whether the player was told that the game is paused.
///
/// There are two possible reasons, which can apply at once. The player receives one notice when the
/// first begins and one when both have ended.
struct PauseNotice: Equatable {
    /// The room reported that it is paused.
    private var byRoom = false
    /// The room's server has been unreachable for a while.
    private(set) var byWay = false

    private static let roomReason = "this room waits for a second server to keep a copy of it"
    private static let wayReason = "the server of this room is out of reach"

    /// - Returns: the message to send to the player, if any.
    mutating func room(isPaused: Bool) -> [UInt8]? {
        let wasPaused = byRoom || byWay
        byRoom = isPaused
        return change(from: wasPaused, Self.roomReason)
    }

    mutating func wayIsLost() -> [UInt8]? {
        let wasPaused = byRoom || byWay
        byWay = true
        return change(from: wasPaused, Self.wayReason)
    }

    /// Resets both reasons, because the session is in the room again. A room that is paused reports
    /// it again.
    mutating func attached() -> [UInt8]? {
        let wasPaused = byRoom || byWay
        (byRoom, byWay) = (false, false)
        return change(from: wasPaused, "")
    }

    private func change(from wasPaused: Bool, _ reason: String) -> [UInt8]? {
        switch (wasPaused, byRoom || byWay) {
        case (false, true): ServerMessage.waiting(reason: reason)
        case (true, false): ServerMessage.running()
        default: nil
        }
    }
}
