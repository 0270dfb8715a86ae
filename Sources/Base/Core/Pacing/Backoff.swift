/// A wait that doubles with each failure, up to a limit. The caller counts the failures, and adds jitter if
/// many nodes may fail together.
public struct Backoff: Equatable, Sendable {
    public var first: Duration
    public var longest: Duration

    /// So many doublings reach every limit in use, and overflow nothing.
    private static let doublingsMax = 31

    public init(from first: Duration, upTo longest: Duration) {
        self.first = first
        self.longest = longest
    }

    /// - Parameter repeats: how many waits have come before this one.
    public func wait(after repeats: Int) -> Duration {
        min(first * (1 << min(max(repeats, 0), Self.doublingsMax)), longest)
    }
}
