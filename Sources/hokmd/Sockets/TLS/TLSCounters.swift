/// Counters of the TLS connections of one event loop, for metrics.
public struct TLSCounters: Equatable, Sendable {
    public var handshakes: UInt64 = 0
    /// The handshakes that were shortened by a session ticket.
    public var resumed: UInt64 = 0
    public var failed: UInt64 = 0
    public var timeouts: UInt64 = 0
    /// The handshakes that were dropped in favour of newer ones.
    public var evicted: UInt64 = 0
    /// The steps of handshakes that had to wait for the budget.
    public var deferred: UInt64 = 0
    /// The connections that failed after their handshake.
    public var broken: UInt64 = 0

    public init() {}
}
