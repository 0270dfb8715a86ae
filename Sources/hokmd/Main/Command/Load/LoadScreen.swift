import Load
import NIOCore
import Text

/// Formats the report of a load test for people.
struct LoadScreen {
    let report: LoadReport
    let bounds: LoadReport.Bounds

    func lines(_ style: TerminalStyle) -> [String] {
        let statistics = report.statistics
        let seconds = max(1, report.time.nanoseconds / 1_000_000_000)
        let share = 100 * report.processorTime.nanoseconds / max(1, report.time.nanoseconds)
        var lines = [
            style.text(report.title, .heading),
            "players   \(report.players) at \(Quantities.counted(statistics.tables, "table")), "
                + "\(statistics.matches) of the matches played to their end",
            "moves     \(statistics.moves), each acknowledged; "
                + "\(Int64(statistics.moves) / seconds)/s over \(seconds) s",
            "",
        ]
        lines += latencies(statistics.latencies).lines(style) + [""]
        if !report.disruptions.isEmpty { lines += faults.lines(style) + [""] }
        lines += [
            "lost      \(statistics.lostMoveCount) moves, \(statistics.endedRooms.count) rooms",
            "closed    \(statistics.closedSockets.count) sockets",
            "referee   \(statistics.faults.count) faults, \(statistics.unexpectedMessages.count) unexpected messages",
            "pauses    \(Quantities.counted(statistics.waitingNotices, "notice"))",
            "own load  \(share) % of a processor",
        ]
        if statistics.newDeals > 0 {
            lines.append("void      \(Quantities.counted(statistics.newDeals, "hand")), dealt anew")
        }
        for (reason, count) in statistics.refusals.sorted(by: { $0.key < $1.key }) {
            lines.append(style.text("refused   \(count) times: \(reason)", .warning))
        }
        lines += report.problems.map { style.text($0, .bad) }
        let failures = report.failures(bounds)
        lines.append(
            failures.isEmpty
                ? "result    " + style.text("passed", .good)
                : "result    " + style.text("failed: \(failures.joined(separator: "; "))", .bad))
        return lines
    }

    private func latencies(_ latencies: Latencies) -> TextTable {
        var table = TextTable(
            ["TIME FROM … TO …"], numbers: ["COUNT", "P50", "P90", "P99", "P99.9", "MAX"])
        for (name, latency) in [
            ("dialling to WebSocket", latencies.connect), ("asking to seat", latencies.join),
            ("move to event", latencies.event),
        ] + (latencies.resume.count > 0 ? [("loss to resume", latencies.resume)] : []) {
            table.rows.append(
                [.init(name), .init("\(latency.count)")]
                    + [50, 90, 99, 99.9, 100].map {
                        .init(latency.count > 0 ? latency.percentile($0).inMilliseconds : "-")
                    })
        }
        return table
    }

    private var faults: TextTable {
        var table = TextTable(
            ["FAULT"], numbers: ["COUNT", "ROOMS THAT WAITED", "P50", "P99", "MAX"])
        for fault in report.disruptions {
            let times = [fault.stalls.share(0.5), fault.stalls.share(0.99), fault.stalls.max]
            table.rows.append(
                [.init(fault.name), .init("\(fault.count)"), .init("\(fault.stalls.times.count)")]
                    + times.map { .init(fault.stalls.times.isEmpty ? "-" : $0.inMilliseconds) })
        }
        return table
    }
}
