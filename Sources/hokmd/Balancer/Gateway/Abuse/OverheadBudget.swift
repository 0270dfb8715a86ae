internal import Core

/// Limits the input of one connection that takes the event loop's time and is no message.
///
/// Each kind of input costs a time, and a client may be `creditMax` ahead of the clock. `RateLimit`
/// limits the messages in the same way.
struct OverheadBudget {
    /// The raw value is the cost in milliseconds.
    enum Input: Int64 {
        /// A fragment of a message, or a read that completes no frame. The largest game message may
        /// arrive in pieces of one byte.
        case piece = 1
        /// A control frame, an empty fragment, or input that is discarded: 25 a second, with bursts
        /// of 125.
        case filler = 40
        /// An HTTP request that arrived together with the one before it: bursts of 16.
        case pipelinedRequest = 300
    }

    private static let creditMax = Duration.seconds(5)

    private var bucket = LeakyBucket()
    /// Stays set once the client has exceeded the budget.
    private(set) var isExhausted = false

    mutating func spend(_ input: Input, count: Int = 1, now: Instant) {
        bucket.add(.milliseconds(input.rawValue * Int64(count)), at: now)
        if bucket.debt(at: now) > Self.creditMax { isExhausted = true }
    }
}
