internal import PlayerProtocol

/// Tracks whether the player was told that the game is paused.
///
/// There are two possible reasons, which can apply at once. The player receives one notice when the
/// first begins and one when both have ended.
struct PauseNotice: Equatable {
    /// The room reported that it is paused.
    private var byRoom = false
    /// The room's server has been unreachable for a while.
    private(set) var byRoute = false

    private static let roomReason = "this room waits for a second server to keep a copy of it"
    private static let routeReason = "the server of this room is out of reach"

    /// - Returns: the message to send to the player, if any.
    mutating func roomChanged(isPaused: Bool) -> [UInt8]? {
        let wasPaused = byRoom || byRoute
        byRoom = isPaused
        return change(from: wasPaused, Self.roomReason)
    }

    mutating func routeLost() -> [UInt8]? {
        let wasPaused = byRoom || byRoute
        byRoute = true
        return change(from: wasPaused, Self.routeReason)
    }

    /// Resets both reasons, because the session is in the room again. A room that is paused reports
    /// it again.
    mutating func attached() -> [UInt8]? {
        let wasPaused = byRoom || byRoute
        byRoom = false
        byRoute = false
        return change(from: wasPaused, "")
    }

    private func change(from wasPaused: Bool, _ reason: String) -> [UInt8]? {
        switch (wasPaused, byRoom || byRoute) {
        case (false, true): ServerMessage.waiting(reason: reason)
        case (true, false): ServerMessage.running()
        default: nil
        }
    }
}
