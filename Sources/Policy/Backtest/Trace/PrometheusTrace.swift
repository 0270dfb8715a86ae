internal import Core
internal import JSON
internal import Text
internal import YAML

/// Reads a trace from Prometheus: the response of its HTTP API to a range query, or the output of
/// promtool.
enum PrometheusTrace {
    /// Far more than the labels of a series take in a line of promtool.
    private static let lineBytesMax = 64 << 10

    /// Returns `nil` if the text has another format.
    static func read(_ text: [UInt8]) throws(Trace.Fault) -> [Trace.Sample]? {
        let start = text.drop { $0 <= 0x20 }
        let first = start.prefix { $0 != UInt8(ascii: "\n") }
        if first.last == UInt8(ascii: ">") || first.starts(with: "{__name__=".utf8) {
            return try lines(text)
        }
        guard let byte = first.first, byte == UInt8(ascii: "{") || byte == UInt8(ascii: "[") else {
            return nil
        }
        return try series(text)
    }

    /// Reads the time series from JSON. `promtool query range -o json` prints only the array.
    private static func series(_ text: [UInt8]) throws(Trace.Fault) -> [Trace.Sample] {
        func fault(_ error: JSONError) -> Trace.Fault {
            let found = error.explained(in: text)
            let subject = if case .syntax = error { "this is " } else { "" }
            return Trace.Fault(
                line: found.line, reason: "\(subject)\(found.reason) (column \(found.column))")
        }
        let bytes = text.span.bytes
        var list: JSONScanner
        do { list = try JSONScanner(bytes) } catch { throw fault(error) }
        if let reason = try? list.part("error")?.string {
            throw Trace.Fault(line: 1, reason: "Prometheus refused the query: \(quoted(reason))")
        }
        guard list.kind == .array || list.descend(to: "data") && list.descend(to: "result"),
            list.enterIfArray()
        else { throw Trace.Fault(line: 1, reason: "this JSON is not a response of Prometheus") }
        guard list.nextElement() else { throw count(0, line: 1) }
        var values = list
        guard !list.nextElement() else { throw count(2, line: 1) }
        guard values.descend(to: "values"), values.enterIfArray() else {
            throw Trace.Fault(
                line: 1, reason: "there is one value only; /api/v1/query_range returns a range")
        }
        var collector = SampleCollector()
        while values.nextElement() {
            let sample: JSONValue
            do { sample = try values.part() } catch { throw fault(error) }
            guard let seconds = sample[0]?.double, let text = sample[1]?.string else {
                throw Trace.Fault(line: 1, reason: "\(quoted(sample.description)) is not a sample")
            }
            try append(seconds * 1000, text, line: 1, to: &collector)
        }
        return try collector.finish(line: 1)
    }

    /// Reads the text output of promtool. `promtool query range` prints `VALUE @[SECONDS]` below
    /// the name of each series, and `promtool tsdb dump` prints `{LABELS} VALUE MILLISECONDS`.
    private static func lines(_ text: [UInt8]) throws(Trace.Fault) -> [Trace.Sample] {
        var collector = SampleCollector()
        var names: Set<String> = []
        var line = 0
        for row in TextLines(text) {
            line += 1
            guard row.count <= lineBytesMax else {
                throw Trace.Fault(line: line, reason: "this line is too long for a sample")
            }
            let words = String(decoding: row, as: UTF8.self).split(separator: " ")
            guard let last = words.last else { continue }
            let isDump = last.utf8.allSatisfy { (0x30...0x39).contains($0) }
            if last == "=>" || isDump {
                names.insert(words.dropLast(isDump ? 2 : 1).joined(separator: " "))
                guard names.count == 1 else { throw count(names.count, line: line) }
                if !isDump { continue }
            }
            let time = isDump ? last : last.dropFirst(2).dropLast()
            guard words.count >= 2, isDump || last.hasPrefix("@[") && last.hasSuffix("]"),
                let number = Double(time)
            else { throw Trace.Fault(line: line, reason: "this is not a sample of promtool") }
            try append(
                isDump ? number : number * 1000, String(words[words.count - 2]), line: line,
                to: &collector)
        }
        return try collector.finish(line: line)
    }

    private static func append(
        _ milliseconds: Double, _ text: String, line: Int, to collector: inout SampleCollector
    ) throws(Trace.Fault) {
        // A missing value is unknown, not zero.
        guard text != "NaN" else { return }
        guard milliseconds >= 0, milliseconds <= 32_503_680_000_000, let value = Double(text),
            value >= 0, value <= 1e12
        else {
            throw Trace.Fault(line: line, reason: "\(quoted(text)) is not a number of zero or more")
        }
        try collector.append(
            at: Moment(milliseconds: Int64(milliseconds.rounded())), value, line: line)
    }

    private static func count(_ count: Int, line: Int) -> Trace.Fault {
        Trace.Fault(
            line: line,
            reason: count == 0
                ? "the query found nothing"
                : "more than one series; query one, as in sum(hokmd_players)")
    }
}
