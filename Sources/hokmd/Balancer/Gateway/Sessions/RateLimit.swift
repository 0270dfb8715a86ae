public import Core

/// Limits how many messages a player may send: 20 a second, with bursts of 40.
///
/// Messages above the rate are refused. The refusals have a limit too, and a client that exceeds
/// it is disconnected.
public struct RateLimit: Sendable {
    public enum Verdict: Equatable, Sendable {
        case allowed
        case refused
        /// Too many refusals: the caller must close the connection.
        case excessive
    }

    private var messages = CellRate(interval: .milliseconds(50), burst: 40)
    private var refusals = CellRate(interval: .milliseconds(100), burst: 40)

    public init() {}

    /// Counts one message and returns whether it is within the limits.
    public mutating func count(at now: Instant) -> Verdict {
        if messages.allows(at: now) { return .allowed }
        return refusals.allows(at: now) ? .refused : .excessive
    }
}
