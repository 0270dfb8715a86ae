package import Core
package import Policy
internal import Text

/// A recorded load over time.
package struct Trace: Equatable, Sendable {
    package struct Sample: Equatable, Sendable {
        package let at: Moment
        package let value: Double

        package init(at: Moment, value: Double) {
            self.at = at
            self.value = value
        }
    }

    /// At least two samples, in the order of time.
    package private(set) var samples: [Sample]
    /// A note for the operator about ambiguities and omitted rows; `nil` if there were none.
    package private(set) var remark: String?

    package struct Fault: Error, Equatable, CustomStringConvertible {
        /// The line in the file, counted from 1.
        package let line: Int
        package let reason: String

        package var description: String { "\(line): \(reason)" }
    }

    /// - Precondition: there are at least two samples, in the order of time.
    package init(samples: [Sample]) {
        precondition(samples.count >= 2, "a trace needs at least two samples")
        self.samples = samples
    }

    /// Reads a file from a spreadsheet, Grafana, Prometheus or `hokmd policy record`, in any
    /// encoding that `TextDecoder` supports.
    package init(file bytes: [UInt8], options: TraceOptions = TraceOptions()) throws(Fault) {
        let text: [UInt8]
        do throws(TextError) {
            text = try TextDecoder.decode(bytes)
        } catch { throw Fault(line: error.line, reason: error.reason) }
        if let prometheus = try PrometheusTrace.read(text) {
            samples = prometheus
        } else {
            var table = try TraceTable(text, options: options)
            samples = try table.samples()
            remark = table.remarks.isEmpty ? nil : table.remarks.joined(separator: ". Also, ")
        }
    }

    package var peak: Double { samples.reduce(0) { max($0, $1.value) } }
    package var start: Moment { samples[0].at }
    package var end: Moment { samples[samples.count - 1].at }

    /// Returns the trace with all values scaled so that the largest is `peak`.
    package func scaled(toPeak peak: Double) -> Trace {
        let factor = self.peak > 0 ? peak / self.peak : 1
        return Trace(samples: samples.map { Sample(at: $0.at, value: $0.value * factor) })
    }

    /// Returns a value for each `step`, interpolated linearly between the samples.
    func values(each step: Duration) -> [Double] {
        let stepMilliseconds = step.wholeMilliseconds
        let count = Int((end - start).wholeMilliseconds / stepMilliseconds) + 1
        var values: [Double] = []
        values.reserveCapacity(count)
        var index = 0
        for tick in 0..<count {
            let at = start.milliseconds + Int64(tick) * stepMilliseconds
            while index + 2 < samples.count, samples[index + 1].at.milliseconds <= at { index += 1 }
            let one = samples[index]
            let other = samples[index + 1]
            let span = Double(other.at.milliseconds - one.at.milliseconds)
            let part = min(Double(at - one.at.milliseconds) / span, 1)
            values.append(one.value + (other.value - one.value) * part)
        }
        return values
    }
}

/// The operator's settings for trace files that are ambiguous.
package struct TraceOptions: Equatable, Sendable {
    /// The name of the column with the load. If it is `nil`, `players`, `value` or the first
    /// numeric column is used.
    package var column: String?
    /// The order of day and month in dates such as 03/04/2021. If it is `nil`, the file's other
    /// dates determine it.
    package var dateOrder: DateOrder?

    package init(column: String? = nil, dateOrder: DateOrder? = nil) {
        self.column = column
        self.dateOrder = dateOrder
    }
}
