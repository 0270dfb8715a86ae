/// Allows events of equal cost at a steady rate, with bursts.
public struct CellRate: Sendable {
    private let interval: Duration
    private let burst: Int
    private var bucket = LeakyBucket()

    public init(interval: Duration, burst: Int) {
        self.interval = interval
        self.burst = burst
    }

    /// Counts an event, unless it exceeds the limit.
    public mutating func allows(at now: Instant) -> Bool {
        bucket.take(interval, debtMax: interval.times(burst), at: now)
    }
}
