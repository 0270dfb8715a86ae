internal import Core

/// A connection that has deadlines and that the loop can ask to close.
protocol LoopMember: AnyObject {
    /// The member's index in the loop's lists, or -1 if it is in none. Only the loop writes it.
    var loopIndex: Int { get set }
    /// Whether this is a player's WebSocket. When the gateway stops, players are disconnected one
    /// after another, and all other connections at the end.
    var isPlayer: Bool { get }
    /// Called when the deadline has passed. The member MUST call `setDeadline` or leave the loop.
    func deadlineReached(now: Instant)
    /// Called when the gateway stops: close the connection at `time`. A later call replaces an
    /// earlier one.
    func leave(_ code: WebSocketCloseCode, at time: Instant, now: Instant)
}
