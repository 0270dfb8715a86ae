package import Core
package import Policy

/// Has the load metrics of the latest second, and computes the means of each minute, which the caller stores.
struct MinuteMeans: Equatable, Sendable {
    struct Second: Equatable, Sendable {
        let at: Moment
        let metrics: ClusterMetrics
    }

    private(set) var latestSecond: Second?
    /// The latest minute that has ended.
    private(set) var latestMinute: MinuteRecord?
    private var open: OpenMinute?

    /// Adds the metrics of a second.
    ///
    /// - Returns: the means of the previous minute if it has just ended.
    mutating func observe(_ metrics: ClusterMetrics, at moment: Moment) -> MinuteRecord? {
        latestSecond = Second(at: moment, metrics: metrics)
        let minute = moment.minute
        var ended: MinuteRecord?
        if let open, open.minute != minute {
            ended = open.record
            latestMinute = ended
            self.open = nil
        }
        open = open ?? OpenMinute(minute: minute)
        open?.add(metrics)
        return ended
    }
}

/// The current minute: sums over its seconds, from which the means are computed.
private struct OpenMinute: Equatable, Sendable {
    let minute: Int64
    private var count = 0.0
    private var ready = 0.0
    private var starting = 0.0
    private var startTime: Duration?
    private var parts = [Part](repeating: Part(), count: Metric.allCases.count)

    private struct Part: Equatable, Sendable {
        /// The number of seconds with at least one report.
        var reportedSeconds = 0.0
        var fresh = 0.0
        var expected = 0.0
        var sum = 0.0
        var smallest = 0.0
        var largest = 0.0
        var p95 = 0.0
    }

    init(minute: Int64) {
        self.minute = minute
    }

    mutating func add(_ metrics: ClusterMetrics) {
        count += 1
        ready += Double(metrics.ready)
        starting += Double(metrics.starting)
        startTime = metrics.startTime
        for metric in Metric.allCases {
            let index = Int(metric.rawValue)
            let summary = metrics[metric]
            // The stored record has no field for servers that are joining. They have no load yet.
            parts[index].expected += Double(summary.expected - summary.joining)
            guard summary.fresh > 0 else { continue }
            parts[index].reportedSeconds += 1
            parts[index].fresh += Double(summary.fresh)
            parts[index].sum += summary.sum
            parts[index].smallest += summary.smallest
            parts[index].largest += summary.largest
            parts[index].p95 += summary.p95
        }
    }

    var record: MinuteRecord {
        var metrics = ClusterMetrics(
            ready: Int((ready / count).rounded()), starting: Int((starting / count).rounded()),
            startTime: startTime)
        for metric in Metric.allCases {
            let part = parts[Int(metric.rawValue)]
            let expected = max(Int((part.expected / count).rounded()), 1)
            guard part.reportedSeconds > 0 else {
                metrics[metric].expected = expected
                continue
            }
            let fresh = max(Int((part.fresh / part.reportedSeconds).rounded()), 1)
            metrics[metric] = MetricSummary(
                fresh: fresh, expected: max(expected, fresh), sum: part.sum / part.reportedSeconds,
                smallest: part.smallest / part.reportedSeconds,
                largest: part.largest / part.reportedSeconds,
                p95: part.p95 / part.reportedSeconds)
        }
        return MinuteRecord(minute: minute, metrics: metrics)
    }
}

extension Moment {
    /// Minutes since 1970, rounded down.
    var minute: Int64 { floorDivide(seconds, 60) }
}

/// The load metrics of one minute, as means over its seconds.
package struct MinuteRecord: Equatable, Sendable {
    /// Minutes since 1970.
    package var minute: Int64
    package var metrics: ClusterMetrics

    package var moment: Moment { Moment(seconds: minute * 60) }
}
