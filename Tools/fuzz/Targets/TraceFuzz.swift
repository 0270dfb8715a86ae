import Backtest
import Policy

enum TraceFuzz {
    /// Samples must be in the order of time and within their limits. A table of them must be read
    /// as the same samples.
    static func read(_ bytes: [UInt8]) {
        for order in [nil, .monthFirst] as [DateOrder?] {
            let options = TraceOptions(dateOrder: order)
            guard let trace = try? Trace(file: bytes, options: options) else { continue }
            precondition(trace.samples.count >= 2, "a trace needs at least two samples")
            var table = "time,players\n"
            for (one, next) in zip(trace.samples, trace.samples.dropFirst()) {
                precondition(one.at < next.at, "samples must be in the order of time")
            }
            for sample in trace.samples {
                precondition((0...1e12).contains(sample.value), "a sample is out of range")
                table += "\(sample.at.text),\(sample.value)\n"
            }
            let again = try? Trace(file: Array(table.utf8))
            precondition(again?.samples == trace.samples, "writing and reading changed a trace")
        }
    }
}
