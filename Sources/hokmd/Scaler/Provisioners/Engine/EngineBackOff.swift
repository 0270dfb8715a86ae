/// The waits between the attempts of a request: exponential, with jitter, so that clients that were
/// throttled together do not return together.
struct EngineBackOff: Equatable, Sendable {
    /// The longest wait after the first attempt. It doubles with each further one.
    var first = Duration.milliseconds(250)
    /// With the default, the waits add up to less than 4 s. After that the scaler records the
    /// failure and repeats the action at its own, slower pace.
    var attemptsMax = 5

    /// - Parameters:
    ///   - attempt: the number of the attempt that failed, from 1.
    ///   - retryAfter: the shortest wait that the engine allows.
    ///   - jitter: a random number in 0...1.
    /// - Returns: nil if no attempt is left.
    func wait(after attempt: Int, retryAfter: Duration?, jitter: Double) -> Duration? {
        guard attempt < attemptsMax else { return nil }
        let half = first * (1 << (attempt - 1)) / 2
        return max(half, retryAfter ?? .zero) + half * jitter
    }
}
