internal import Core
internal import JSON
internal import Link

/// The last hour of the whole cluster as this node saw it.
///
/// Its times follow the node's uptime, so a change of the system clock can't mix up the steps.
struct LiveHistory: Sendable {
    private var series = TimeSeries(stepSeconds: 5, stepsKept: 720)
    private var minutes = TimeSeries(stepSeconds: 60, stepsKept: 60)
    /// The time from the beginning of the history to this node's start.
    private var offset: Int64 = 0
    /// The time of the latest sample.
    private var now: Int64 = 0

    /// - Parameter isGap: whether only the totals get the sample.
    mutating func add(_ sample: PeriodMetrics, isGap: Bool = false, uptime: Duration) {
        now = uptime.components.seconds + offset
        minutes.add(sample, at: now, now: now)
        guard !isGap else { return }
        var point = sample
        point[.refusedPerMinute] = sample[.seconds].map {
            Double(sample.counts[.errorsSent]) * 60 / $0
        }
        point.counts = Counts()
        series.add(point, at: now, now: now)
    }

    /// - Parameter startedAt: the node's start in seconds since 1970.
    func json(source: String, startedAt: Int64) -> JSONValue {
        series.json(
            HistoryMetric.ofCluster, range: .live, source: source, now: now,
            origin: startedAt - offset
        ).adding([("totals", minutes.total(at: now).totals)])
    }
}

extension LiveHistory {
    private static let timeMax = 1 << 40

    func encode(to writer: inout WireWriter, uptime: Duration) {
        let now = uptime.components.seconds + offset
        let steps = series.recorded(at: now)
        for number in [Int(now), HistoryMetric.ofCluster.count, Int(steps.lowerBound), steps.count]
        {
            writer.count(number)
        }
        for step in steps {
            for metric in HistoryMetric.ofCluster {
                writer.fixed(Float(series.steps[step]?[metric] ?? .nan).bitPattern)
            }
        }
        let kept = minutes.steps.filter { minutes.window(at: now).contains($0.key) }
        writer.count(kept.count)
        for (number, minute) in kept.sorted(by: { $0.key < $1.key }) {
            writer.count(Int(number))
            minute.counts.encode(to: &writer)
            writer.fixed((minute[.pauseMax] ?? 0).bitPattern)
            writer.fixed((minute[.shortSeconds] ?? 0).bitPattern)
        }
    }

    /// Continues the history that an earlier run has encoded so many seconds ago.
    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader, ageSeconds: Int) throws(WireError) {
        offset = Int64(try reader.count(max: Self.timeMax) + ageSeconds)
        now = offset
        guard try reader.count(max: .max) == HistoryMetric.ofCluster.count else { throw .badValue }
        let first = try reader.count(max: Self.timeMax)
        for step in first..<first + (try reader.count(max: Int(series.stepsKept))) {
            var point = PeriodMetrics()
            for metric in HistoryMetric.ofCluster {
                point[metric] = Double(Float(bitPattern: try reader.fixed()))
            }
            series.steps[Int64(step)] = point
        }
        for _ in 0..<(try reader.count(max: Int(minutes.stepsKept))) {
            let number = try reader.count(max: Self.timeMax)
            var minute = PeriodMetrics()
            minute.counts = try Counts(from: &reader)
            minute[.pauseMax] = Double(bitPattern: try reader.fixed())
            minute[.shortSeconds] = Double(bitPattern: try reader.fixed())
            minutes.steps[Int64(number)] = minute
        }
    }
}
