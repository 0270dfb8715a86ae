internal import Core

/// Notices a client that has vanished without closing its socket, such as a laptop that was shut.
/// The other players should not wait until the socket times out.
struct PresenceProbe {
    enum Step {
        case wait
        case ping
        /// Tell the room that the client is silent.
        case report
    }

    private let interval: Duration
    private var lastActivity: Instant
    /// The intervals since `lastActivity`. Counting them, not the time, gives the client a chance to
    /// answer after the gateway itself was stalled.
    private var silentIntervals = 0
    private(set) var deadline: Instant

    private static let pingAfterIntervals = 2
    private static let reportAfterIntervals = 5

    init(interval: Duration, now: Instant) {
        self.interval = interval
        lastActivity = now
        deadline = now.advanced(by: interval)
    }

    /// - Parameter activity: when the latest bytes of the client arrived.
    mutating func tick(activity: Instant, now: Instant) -> Step {
        guard deadline <= now else { return .wait }
        guard activity <= lastActivity else {
            self = PresenceProbe(interval: interval, now: activity)
            return .wait
        }
        silentIntervals += 1
        deadline = now.advanced(by: interval)
        if silentIntervals >= Self.reportAfterIntervals { return .report }
        return silentIntervals == Self.pingAfterIntervals ? .ping : .wait
    }
}
