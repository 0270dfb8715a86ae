internal import Core

/// Decides when a server does the next batch of the takeovers and copies that no player waits for.
///
/// Back to back, these batches would use up the CPU or its quota, and each move would queue behind them on
/// every node that it passes. So while players move, the batches get a third of the server's CPU at most. A
/// batch that begins late shows that even this is too much, and the next one waits longer.
struct BackgroundPace {
    private let pause: Duration
    private var due = Instant.longAgo
    private var lastInput = Instant.longAgo

    /// About three times what a batch takes, on a whole core.
    private static let pauseOnOneCore = Duration.milliseconds(10)
    /// After this time without an input, there are no moves to protect.
    private static let activeTime = Duration.milliseconds(200)
    /// Less is the rounding of timers, and more means that no batch was waiting.
    private static let tellingLateness = Duration.milliseconds(20)...Duration.milliseconds(500)
    /// A few periods of a CPU quota. Bots wait meanwhile in the rooms that are not taken over yet.
    private static let latePause = Duration.milliseconds(300)

    /// - Parameter cores: the server's CPU limit. Rooms use one core at most.
    init(cores: Double) {
        pause = Self.pauseOnOneCore / min(max(cores, 0.01), 1)
    }

    var nextBatch: Instant { min(due, lastInput + Self.activeTime) }

    mutating func recordInput(now: Instant) { lastInput = now }

    mutating func recordBatch(now: Instant) {
        let isLate = due > .longAgo && Self.tellingLateness.contains(now - due)
        due = now + pause + (isLate ? Self.latePause : .zero)
    }
}
