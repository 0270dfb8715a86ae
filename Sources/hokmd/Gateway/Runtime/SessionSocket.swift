internal import Core

/// The socket of a session, as `PlayerSessions` uses it.
protocol SessionSocket: AnyObject {
    func perform(_ effect: SessionEffect)
    func wake(at time: Instant)
}
