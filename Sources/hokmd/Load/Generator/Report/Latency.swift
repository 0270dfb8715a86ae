internal import Histogram
package import NIOCore

/// The distribution of a latency: an HdrHistogram of microseconds with three significant digits.
package struct Latency: Sendable {
    /// Ten minutes. Longer times are recorded as this value.
    private static let microsecondsMax: UInt64 = 600_000_000

    private var histogram = Histogram<UInt32>(
        lowestDiscernibleValue: 1, highestTrackableValue: Self.microsecondsMax,
        numberOfSignificantValueDigits: .three)

    package init() {}

    package mutating func record(_ time: TimeAmount) {
        let microseconds = UInt64(Swift.max(0, time.nanoseconds / 1_000))
        histogram.record(min(microseconds, Self.microsecondsMax))
    }

    package var count: Int { Int(clamping: histogram.totalCount) }

    /// The time that this percentage of the recorded times does not exceed; zero if there are none.
    package func percentile(_ percent: Double) -> TimeAmount {
        guard count > 0 else { return .zero }
        return .microseconds(Int64(clamping: histogram.valueAtPercentile(percent)))
    }

    /// The longest time, to three digits.
    package var max: TimeAmount { percentile(100) }

    mutating func add(_ other: Latency) { histogram.add(other.histogram) }
}

/// Encoded as counts by microseconds. The histogram's own encoding lists all its empty buckets.
extension Latency: Codable {
    package init(from decoder: any Decoder) throws {
        for (value, count) in try [UInt64: UInt32](from: decoder) {
            histogram.record(value, count: count)
        }
    }

    package func encode(to encoder: any Encoder) throws {
        let counts = histogram.recordedValues().map { ($0.value, $0.count) }
        try Dictionary(counts, uniquingKeysWith: +).encode(to: encoder)
    }
}

/// How long simulated players waited.
package struct Latencies: Codable, Sendable {
    /// From the start of a connection to the open WebSocket, including TCP, TLS and HTTP.
    package internal(set) var connect = Latency()
    /// From the request for a seat to the `joined`.
    package internal(set) var join = Latency()
    /// From sending a move to its event at each player of the table.
    package internal(set) var event = Latency()
    /// From the loss of a connection to the `joined` on the next one.
    package internal(set) var resume = Latency()

    package init() {}
}
