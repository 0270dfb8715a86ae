import Game
import Platform

/// Measures the longest move of each strength, in CPU time of the thread.
final class Stopwatch {
    private(set) var slowest: [BotStrength: Duration] = [:]

    func measure<Result>(_ strength: BotStrength, _ body: () -> Result) -> Result {
        let start = SystemClock.threadTime
        defer {
            slowest[strength] = max(slowest[strength] ?? .zero, SystemClock.threadTime - start)
        }
        return body()
    }
}
