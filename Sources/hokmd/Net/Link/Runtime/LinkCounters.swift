/// Counters of a hub's links, for metrics.
public struct LinkCounters: Equatable, Sendable {
    public var dialled: UInt64 = 0
    public var accepted: UInt64 = 0
    public var up: UInt64 = 0
    public var down: UInt64 = 0
    /// Outgoing attempts that failed.
    public var failed: UInt64 = 0
    /// Incoming attempts that failed: this node refused them, or the peer disconnected.
    public var refused: UInt64 = 0
    /// Those of `refused` that were closed at once because there were too many.
    public var refusedAtLimit: UInt64 = 0
    public var silent: UInt64 = 0
    public var overflowed: UInt64 = 0
    public var framesSent: UInt64 = 0
    public var bytesSent: UInt64 = 0
    public var framesReceived: UInt64 = 0
    public var bytesReceived: UInt64 = 0
    /// Frames that were not sent because there was no link.
    public var framesUnsent: UInt64 = 0
    /// Flushes. Each writes the frames of one tick to one link.
    public var flushes: UInt64 = 0

    public init() {}

    mutating func countFlush(bytes: Int, frames: Int) {
        flushes += 1
        bytesSent += UInt64(bytes)
        framesSent += UInt64(frames)
    }

    mutating func count(_ ending: LinkEnding, role: LinkMachine.Role, wasUp: Bool) {
        if ending == .silent { silent += 1 }
        if ending == .overflow { overflowed += 1 }
        if wasUp {
            down += 1
        } else if role == .accepted {
            refused += 1
        } else {
            failed += 1
        }
    }
}
