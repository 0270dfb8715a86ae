import Glibc
import Load
import NIOCore

/// Shows the progress of a load test on standard error: on a terminal as one line that is updated
/// every second, otherwise as a new line every ten seconds.
struct LoadProgress: Sendable {
    private let isTerminal = isatty(STDERR_FILENO) == 1
    private static let secondsBetweenLines = 10

    func show(_ sample: ClientSample) {
        let seconds = Int((sample.time.nanoseconds + 500_000_000) / 1_000_000_000)
        guard isTerminal || seconds % Self.secondsBetweenLines == 0 else { return }
        var words = [
            "\(seconds) s", "players \(sample.seated)/\(sample.players)",
            "moves \(sample.moves)/s", "p50 \(sample.median.inMilliseconds)",
            "p99 \(sample.p99.inMilliseconds)",
        ]
        if sample.refusals > 0 { words.append("refused \(sample.refusals)") }
        words.append("problems \(sample.problems)")
        let line = words.joined(separator: "  ")
        writeToStandardError(isTerminal ? "\r\(line)\u{1B}[K" : "\(line)\n")
    }

    /// Prints a line that stays visible.
    func printLine(_ line: String) {
        writeToStandardError(isTerminal ? "\r\(line)\u{1B}[K\n" : "\(line)\n")
    }

    /// Clears the progress line before the report is printed.
    func end() {
        if isTerminal { writeToStandardError("\r\u{1B}[K") }
    }
}
