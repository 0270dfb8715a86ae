public import Core
internal import Gossip

/// Limits how many messages a player may send: 20 a second, with bursts of 40.
///
/// This is the generic cell rate algorithm (ITU-T I.371): a single timestamp stores how far a
/// sender is ahead of the steady rate. Messages above the rate are refused. A second timestamp
/// limits the refusals in the same way, and a client that exceeds that limit too is disconnected.
public struct RateLimit: Sendable {
    public enum Verdict: Equatable, Sendable {
        case allowed
        case refused
        /// Too many refusals: the caller must close the connection.
        case excessive
    }

    private struct Cell {
        let interval: Duration
        let burst: Int
        var expected: Instant

        mutating func conforms(at now: Instant) -> Bool {
            let start = max(expected, now)
            guard now.duration(to: start) <= interval * (burst - 1) else { return false }
            expected = start.advanced(by: interval)
            return true
        }
    }

    private var messages: Cell
    private var refusals: Cell

    public init(now: Instant) {
        messages = Cell(interval: .milliseconds(50), burst: 40, expected: now)
        refusals = Cell(interval: .milliseconds(100), burst: 40, expected: now)
    }

    /// Counts one message and returns whether it is within the limits.
    public mutating func count(at now: Instant) -> Verdict {
        if messages.conforms(at: now) { return .allowed }
        return refusals.conforms(at: now) ? .refused : .excessive
    }
}
