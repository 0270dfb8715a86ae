/// Allows events at a steady rate, with bursts.
///
/// This is the generic cell rate algorithm (ITU-T I.371): a single timestamp stores how far a
/// sender is ahead of the steady rate.
public struct CellRate: Sendable {
    private let interval: Duration
    private let burst: Int
    private var expected: Instant

    public init(interval: Duration, burst: Int, now: Instant) {
        self.interval = interval
        self.burst = burst
        expected = now
    }

    /// Counts an event, unless it exceeds the limit.
    public mutating func allows(at now: Instant) -> Bool {
        let start = max(expected, now)
        guard now.duration(to: start) <= interval.times(burst - 1) else { return false }
        expected = start.advanced(by: interval)
        return true
    }
}
