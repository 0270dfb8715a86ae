/// The intervals and timeouts of links.
public struct LinkTiming: Equatable, Sendable {
    /// A node that sent nothing on a link for this time sends a ping. Both sides do this, so pings
    /// need no answer.
    public var pingInterval: Duration = .milliseconds(200)
    /// A link ends if nothing was received for this time, which is three ping intervals.
    public var silenceMax: Duration = .milliseconds(600)
    /// The timeouts for TCP, for TLS and for the hello.
    public var connectMax: Duration = .seconds(1)
    public var handshakeMax: Duration = .seconds(2)
    public var helloMax: Duration = .seconds(1)
    /// The wait before another attempt. It starts at `retryMin` and doubles up to `retryMax`. Each
    /// wait is a random value between half of that and all of it.
    public var retryMin: Duration = .milliseconds(10)
    public var retryMax: Duration = .seconds(1)
    /// A link that lasted this long counts as a success, and the next wait starts at `retryMin`
    /// again.
    public var steady: Duration = .seconds(1)
    /// The minimum time between two checks of the deadlines.
    public var tick: Duration = .milliseconds(10)
    /// If a deadline is checked later than this, the machine assumes that the event loop was not
    /// running.
    public var lateness: Duration = .milliseconds(100)
    /// How long the last frames of an orderly end may take.
    public var lingerMax: Duration = .milliseconds(500)

    /// - Parameter region: that of this node; empty if it has none. A node in a region allows for
    ///   links to other ones, where TCP needs a long round trip to repeat a lost segment.
    public init(region: String = "") {
        guard !region.isEmpty else { return }
        silenceMax *= 2
        connectMax *= 2
        helloMax *= 2
    }
}
