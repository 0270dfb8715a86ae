internal import Core
internal import Policy

/// Collects the samples of a trace in the order of time. It reports an error if they are not a
/// single series.
struct SampleCollector {
    private var samples: [Trace.Sample] = []
    /// Whether the samples are in descending order. Some exports begin with the latest one.
    private var isNewestFirst = false

    mutating func append(at moment: Moment, _ value: Double, line: Int) throws(Trace.Fault) {
        if let last = samples.last {
            if samples.count == 1 { isNewestFirst = moment < last.at }
            guard isNewestFirst ? moment < last.at : moment > last.at else {
                throw Trace.Fault(
                    line: line,
                    reason: "not \(isNewestFirst ? "earlier" : "later") than the line before; "
                        + "a trace is one series in the order of time, in UTC where clocks are put back"
                )
            }
            guard max(moment - last.at, last.at - moment) <= PolicyLimits.traceGapMax else {
                throw Trace.Fault(
                    line: line,
                    reason: "\(moment.text) is more than a year away from \(last.at.text) in the "
                        + "line before; correct or remove the wrong time")
            }
        }
        guard samples.count < PolicyLimits.traceSamplesMax else {
            throw Trace.Fault(line: line, reason: "more than \(PolicyLimits.traceSamplesMax) lines")
        }
        samples.append(Trace.Sample(at: moment, value: value))
    }

    /// - Parameter line: the last line of the file.
    consuming func finish(line: Int) throws(Trace.Fault) -> [Trace.Sample] {
        guard samples.count >= 2 else {
            throw Trace.Fault(line: line, reason: "fewer than two samples")
        }
        return isNewestFirst ? samples.reversed() : samples
    }
}
