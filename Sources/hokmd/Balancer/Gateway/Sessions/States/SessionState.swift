internal import Core

/// The state of a player's session, from the WebSocket handshake to a seat in a room.
enum SessionState {
    /// The player has no seat and no request is pending. The socket is closed at `until` if the
    /// client sends nothing.
    case fresh(until: Instant)
    case attaching(AttachRequest)
    /// The session waits for the lobby to find a seat.
    case queued(LobbyRequest)
    case joined(Joined)
    /// The session was in a room and has lost its server.
    case rejoining(Rejoining)
    case closed

    var comesFromQueue: Bool {
        if case .attaching(let request) = self { request.origin != nil } else { isQueued }
    }

    var isQueued: Bool {
        if case .queued = self { true } else { false }
    }

    struct Joined {
        var membership: RoomMembership
        let node: NodeID
    }

    struct Rejoining {
        var membership: RoomMembership
        var attempt: ConnectAttempt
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

}
