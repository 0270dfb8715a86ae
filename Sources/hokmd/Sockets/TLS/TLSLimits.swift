/// The limits of TLS connections.
public struct TLSLimits: Sendable {
    /// The time for a handshake, from the start of the connection. A phone on a bad network needs
    /// two seconds.
    public var handshakeTimeMax = Duration.seconds(10)
    /// The number of handshakes at one time on one event loop; each takes up to 50 KiB. Above the
    /// limit, the oldest is dropped, because an honest client finishes within a few round trips.
    public var handshakesMax = 1024
    /// The size of the peer's part of a handshake in bytes. A ClientHello has less than 2 KiB.
    public var handshakeBytesMax = 32 << 10
    /// How many bytes may be queued until the handshake ends.
    public var queuedBytesMax = 64 << 10
    /// The debt at which a `RecordAllowance` ends a player's connection: 3,000 records of one byte,
    /// or 60 key updates. It must exceed the size of a record, whose first part has no data yet.
    public var recordDebtBytesMax = 64 << 10

    public init() {}
}
