package import NIOCore

/// The result of a load run.
package struct LoadReport: Sendable {
    /// The run in one line: `ramp: 10 to 1000 players in 10m against ws://…`.
    package var title: String
    package var statistics: ClientStatistics
    /// The number of simulated players at the end.
    package var players: Int
    /// From the first connection to the last reply.
    package var time: TimeAmount
    /// The CPU time that the load generator used. It shows whether the generator was the
    /// bottleneck.
    package var processorTime: TimeAmount
    /// The faults that `continuity` injected.
    package var disruptions: [DisruptionReport] = []
    /// Errors that kept the run from being completed.
    package var runErrors: [String] = []

    /// How often one kind of fault was injected, and how long rooms were interrupted.
    package struct DisruptionReport: Sendable {
        package var name: String
        package var count: Int
        /// The longest wait of each room that was interrupted.
        package var stalls: Spread
    }

    /// The limits within which a run passes.
    package struct Bounds: Equatable, Sendable {
        /// For the 99th percentile of the time from a move to its event.
        package var p99Max: TimeAmount?
        /// For lost moves plus rooms that ended before their match was over. Such a room counts
        /// once, with all its moves.
        package var lostMax = 0
        /// For connections that ended unexpectedly.
        package var closedMax = 0

        package init() {}
    }

    package var lost: Int { statistics.lostMoves.count + statistics.endedRooms.count }

    /// The reasons why the run failed; empty if it passed.
    package func failures(_ bounds: Bounds) -> [String] {
        var failures = runErrors
        let p99 = statistics.latencies.event.percentile(99)
        if let most = bounds.p99Max, p99 > most {
            failures.append("p99 from move to event is \(p99.inMilliseconds), above --max-p99")
        }
        if lost > bounds.lostMax {
            failures.append(
                "\(statistics.lostMoveCount) acknowledged moves and \(statistics.endedRooms.count) rooms "
                    + "were lost, above --max-lost \(bounds.lostMax)")
        }
        if statistics.closedSockets.count > bounds.closedMax {
            failures.append(
                "\(statistics.closedSockets.count) sockets were closed, above --max-closed "
                    + "\(bounds.closedMax)")
        }
        if !statistics.faults.isEmpty {
            failures.append("the referee found \(statistics.faults.count) faults")
        }
        if !statistics.unexpectedMessages.isEmpty {
            failures.append(
                "players received \(statistics.unexpectedMessages.count) unexpected messages")
        }
        if statistics.unseated > 0 {
            failures.append("\(statistics.unseated) of \(players) players were never given a seat")
        }
        if statistics.moves == 0 { failures.append("no player made a move") }
        return failures
    }

    /// The first problems, a line for each.
    package var problems: [String] { Array(statistics.problems.prefix(Self.problemsMax)) }

    /// Further problems are usually consequences of the first ones.
    private static let problemsMax = 20
}

extension TimeAmount {
    /// The time as text in milliseconds with three digits: `0.42 ms`, `31.2 ms`, `212 ms`, `1204
    /// ms`.
    package var inMilliseconds: String {
        let microseconds = nanoseconds / 1_000
        let hundredths =
            switch microseconds {
            case ..<10_000: (microseconds + 5) / 10
            case ..<100_000: (microseconds + 50) / 100 * 10
            default: (microseconds + 500) / 1_000 * 100
            }
        let whole = hundredths / 100
        let rest = hundredths % 100
        guard microseconds < 100_000 else { return "\(whole) ms" }
        guard microseconds < 10_000 else { return "\(whole).\(rest / 10) ms" }
        return "\(whole).\(rest < 10 ? "0" : "")\(rest) ms"
    }
}

/// The distribution of some times.
package struct Spread: Sendable, CustomStringConvertible {
    package let times: [TimeAmount]

    package init(_ times: [TimeAmount]) {
        self.times = times.sorted()
    }

    /// The time that this share of them, from 0 to 1, does not exceed.
    package func share(_ share: Double) -> TimeAmount {
        guard !times.isEmpty else { return .zero }
        return times[min(times.count - 1, Int(Double(times.count) * share))]
    }

    package var max: TimeAmount { times.last ?? .zero }

    package var description: String {
        func milliseconds(_ time: TimeAmount) -> String { "\(time.nanoseconds / 1_000_000) ms" }
        return "n=\(times.count) p50=\(milliseconds(share(0.5))) p90=\(milliseconds(share(0.9)))"
            + " p99=\(milliseconds(share(0.99))) max=\(milliseconds(max))"
    }
}
