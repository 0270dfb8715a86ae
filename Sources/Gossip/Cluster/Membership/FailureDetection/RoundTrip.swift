internal import Core

/// The round-trip time to one member, smoothed as TCP does (RFC 6298, section 2).
public struct RoundTrip: Sendable, Equatable {
    private var smoothedNanoseconds: Int64 = 0
    private var variationNanoseconds: Int64 = 0

    public mutating func add(_ sample: Duration) {
        let sample = sample.nanoseconds
        if smoothedNanoseconds == 0 {
            smoothedNanoseconds = sample
            variationNanoseconds = sample / 2
        } else {
            let error = abs(sample - smoothedNanoseconds)
            variationNanoseconds += (error - variationNanoseconds) / 4
            smoothedNanoseconds += (sample - smoothedNanoseconds) / 8
        }
    }

    /// How long to wait for an ack. Before the first measurement, this is the longest timeout.
    public func timeout(within timing: Timing) -> Duration {
        guard smoothedNanoseconds > 0 else { return timing.timeoutMax }
        let wait = Duration.nanoseconds(smoothedNanoseconds + 4 * variationNanoseconds)
        return min(timing.timeoutMax, max(timing.timeoutMin, wait))
    }

    /// The same for a member in another region. Long paths can be very steady, so the margin has a
    /// lower limit.
    func distantTimeout(within timing: Timing) -> Duration {
        guard smoothedNanoseconds > 0 else { return timing.distantTimeoutMax }
        let margin = max(timing.timeoutMin, .nanoseconds(4 * variationNanoseconds))
        return min(timing.distantTimeoutMax, .nanoseconds(smoothedNanoseconds) + margin)
    }
}
