internal import NIOCore
internal import Referee

/// What a worker process sends to the `hokmd load` that started it: samples, and then its result.
package struct WorkerMessage: Codable, Sendable {
    /// A `ClientSample`, with its times in nanoseconds.
    struct Sample: Codable {
        var time, median, tail, max: Int64
        var players, seated, moves, refusals, problems: Int
    }

    /// The parts of a `LoadReport` that are printed. Dictionaries are lists, since the keys of an
    /// object are converted to snake case.
    struct Result: Codable {
        struct Pair<Key: Codable & Sendable, Value: Codable & Sendable>: Codable {
            var key: Key
            var value: Value
        }

        var counts: [Int]
        var lines: [[String]]
        var faults: [Fault]
        var endedRooms: [Pair<Int, [String]>]
        var refusals: [Pair<String, Int>]
        var latencies: Latencies
        var processorNanoseconds: Int64
    }

    private(set) var sample: Sample?
    private(set) var result: Result?

    fileprivate static var counts: [WritableKeyPath<LoadReport, Int>] {
        [
            \.players, \.statistics.tables, \.statistics.unseated, \.statistics.moves,
            \.statistics.matches,
            \.statistics.movesOfEndedRooms, \.statistics.newDeals, \.statistics.waitingNotices,
        ]
    }

    fileprivate static var lines: [WritableKeyPath<LoadReport, [String]>] {
        [
            \.runErrors, \.statistics.lostMoves, \.statistics.closedSockets,
            \.statistics.unexpectedMessages,
        ]
    }

    package init(_ own: ClientSample) {
        sample = Sample(
            time: own.time.nanoseconds, median: own.median.nanoseconds, tail: own.p99.nanoseconds,
            max: own.max.nanoseconds, players: own.players, seated: own.seated, moves: own.moves,
            refusals: own.refusals, problems: own.problems)
    }

    package init(_ report: LoadReport) {
        let statistics = report.statistics
        result = Result(
            counts: Self.counts.map { report[keyPath: $0] },
            lines: Self.lines.map { report[keyPath: $0] },
            faults: statistics.faults,
            endedRooms: statistics.endedRooms.map { .init(key: $0, value: $1) },
            refusals: statistics.refusals.map { .init(key: $0, value: $1) },
            latencies: statistics.latencies,
            processorNanoseconds: report.processorTime.nanoseconds)
    }
}

/// Adds up the messages of all workers to one report.
package struct WorkerTotals {
    package private(set) var report: LoadReport
    /// For each worker, the samples of seconds that another worker has not sent yet.
    private var samples: [[WorkerMessage.Sample]]
    private var finished: Set<Int> = []

    package init(title: String, workers: Int) {
        report = LoadReport(
            title: title, statistics: ClientStatistics(), players: 0, time: .zero,
            processorTime: .zero)
        samples = Array(repeating: [], count: workers)
    }

    package func hasResult(of worker: Int) -> Bool { finished.contains(worker) }

    /// Returns the sample that the message completes. It has the latencies of the slowest worker.
    package mutating func add(_ message: WorkerMessage, of worker: Int) -> ClientSample? {
        if let result = message.result, finished.insert(worker).inserted { add(result) }
        guard let sample = message.sample else { return nil }
        samples[worker].append(sample)
        guard !samples.contains(where: \.isEmpty) else { return nil }
        let parts = samples.indices.map { samples[$0].removeFirst() }
        func sum(_ count: (WorkerMessage.Sample) -> Int) -> Int { parts.map(count).reduce(0, +) }
        func longest(_ time: (WorkerMessage.Sample) -> Int64) -> TimeAmount {
            .nanoseconds(parts.map(time).max() ?? 0)
        }
        let whole = ClientSample(
            time: longest(\.time), players: sum(\.players), seated: sum(\.seated),
            moves: sum(\.moves),
            median: longest(\.median), p99: longest(\.tail), refusals: sum(\.refusals),
            problems: sum(\.problems),
            max: longest(\.max))
        if report.statistics.samples.count < ClientStatistics.samplesMax {
            report.statistics.samples.append(whole)
        }
        return whole
    }

    private mutating func add(_ result: WorkerMessage.Result) {
        for (path, count) in zip(WorkerMessage.counts, result.counts) {
            report[keyPath: path] += count
        }
        for (path, lines) in zip(WorkerMessage.lines, result.lines) {
            report[keyPath: path] += lines
        }
        report.statistics.faults += result.faults
        for room in result.endedRooms { report.statistics.endedRooms[room.key] = room.value }
        for reason in result.refusals {
            report.statistics.refusals[reason.key, default: 0] += reason.value
        }
        for path in [\Latencies.connect, \.join, \.event, \.resume] {
            report.statistics.latencies[keyPath: path].add(result.latencies[keyPath: path])
        }
        report.processorTime += .nanoseconds(result.processorNanoseconds)
    }
}
