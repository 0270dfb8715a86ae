public import Core

/// Limits how much of an event loop's time TLS handshakes take, so that many of them at once do not
/// delay players' messages.
///
/// After `workMax` of work within a window, further handshakes wait for the next window. In the
/// worst case a message waits for `workMax` and one step of a handshake.
public struct HandshakeBudget: Sendable {
    /// The time for handshakes in each window. A signature takes 0.7 ms with RSA-2048 and less than
    /// 0.1 ms with P-256.
    public var workMax = Duration.milliseconds(2)
    /// A loop without delay gives handshakes all but a fifth of its time.
    public var window = Duration.microseconds(2_500)

    /// Lengthens the window while the loop is delayed.
    private var extra = Duration.zero
    private var start: Instant?
    private var worked = Duration.zero

    public init() {}

    /// Returns whether a step of a handshake may run now.
    public mutating func mayWork(now: Instant) -> Bool {
        if let start, now < start.advanced(by: window + extra) { return worked < workMax }
        start = now
        worked = .zero
        return true
    }

    /// Gives handshakes a smaller share of a loop with this delay, down to a tenth. So they can't
    /// overload it: refused clients return with new handshakes, and that would never end.
    mutating func yield(to delay: Duration) {
        // The handshakes themselves delay the loop by up to `workMax`, and so does a full turn of players.
        let excess = max(delay - workMax * 2, .zero)
        extra = min(workMax * 10 - window, excess * 4)
    }

    public mutating func spend(_ duration: Duration) {
        worked += duration
    }

    /// When waiting handshakes may continue.
    public var opensAt: Instant { (start ?? .origin).advanced(by: window + extra) }
}
