internal import Core

/// Decides when to log that a node has not joined its cluster: first after 5 seconds, then once a
/// minute.
struct JoinLogTimer {
    private static let first = Duration.seconds(5)
    private static let interval = Duration.seconds(60)

    private var next: Instant

    init(now: Instant) {
        next = now.advanced(by: Self.first)
    }

    mutating func isDue(now: Instant) -> Bool {
        guard now >= next else { return false }
        next = now.advanced(by: Self.interval)
        return true
    }
}
