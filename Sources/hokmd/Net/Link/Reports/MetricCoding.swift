package import Core

/// The limits of the numbers in reports. A writer keeps each number within them, so that a wrong
/// measurement can't make a report unreadable and end a link.
private enum MetricCoding {
    /// Small enough to be summed over all nodes.
    static let metricMax = 1 << 40
    /// Amounts of time and money are sent in millionths.
    static let amountScale = 1e6
    static let scaledAmountMax = 1 << 50
}

extension WireWriter {
    package mutating func digestText(_ value: String) { text(DigestText.cut(value)) }

    mutating func metric(_ value: Int) { count(min(max(value, 0), MetricCoding.metricMax)) }

    /// - Parameter milliseconds: since 1970.
    mutating func time(_ milliseconds: Int64) {
        count(Int(min(max(milliseconds, 0), DigestText.times.upperBound)))
    }

    mutating func amount(_ value: Double?) {
        guard let value, value.isFinite else { return count(0) }
        let scaled = (max(value, 0) * MetricCoding.amountScale).rounded()
        count(Int(min(scaled, Double(MetricCoding.scaledAmountMax))) + 1)
    }
}

extension WireReader {
    @_lifetime(self: copy self)
    package mutating func digestText() throws(WireError) -> String {
        try text(maxBytes: DigestText.bytesMax)
    }

    @_lifetime(self: copy self)
    mutating func metric() throws(WireError) -> Int { try count(max: MetricCoding.metricMax) }

    @_lifetime(self: copy self)
    mutating func time() throws(WireError) -> Int64 {
        Int64(try count(max: Int(DigestText.times.upperBound)))
    }

    @_lifetime(self: copy self)
    mutating func amount() throws(WireError) -> Double? {
        let scaled = try count(max: MetricCoding.scaledAmountMax + 1)
        return scaled == 0 ? nil : Double(scaled - 1) / MetricCoding.amountScale
    }
}

/// Shortens the texts for operators. Their length is limited because they are sent to all nodes
/// every second.
package enum DigestText {
    static let bytesMax = 400
    /// The valid times, in milliseconds since 1970. They fit into 64 bits as nanoseconds too.
    package static let times: ClosedRange<Int64> = 0...9_000_000_000_000

    static func cut(_ text: String) -> String {
        guard text.utf8.count > bytesMax else { return text }
        var end = text.utf8.index(text.startIndex, offsetBy: bytesMax - 3)
        while end.samePosition(in: text.unicodeScalars) == nil {
            end = text.utf8.index(before: end)
        }
        return text[..<end] + "…"
    }
}
