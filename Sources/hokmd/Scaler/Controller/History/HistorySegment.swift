internal import CZlib
internal import Core
internal import Policy

/// The file format for the recorded minutes of a day: a header, then records of equal length, each
/// with a checksum. Integers and floating-point numbers are little-endian. The numbers below are
/// lengths in bytes.
///
///     "HKMH" | format, 1 | number of metrics, 1 | length of a record, 2
///     minute, 8 | ready, 4 | starting, 4 | start time in ms, 4
///     for each metric: fresh, 2 | expected, 2 | sum, 4 | smallest, 4 | largest, 4
///                      | 95th percentile, 4
///     CRC-32 of the record, 4
package enum HistorySegment {
    static let metricBytes = 20
    static let recordBytes = 20 + Metric.allCases.count * metricBytes + 4
    static let layout = DayFiles.Layout(
        prefix: "minutes-", magic: "HKMH", series: Metric.allCases.count, recordBytes: recordBytes)

    package static var header: [UInt8] { layout.header }

    package static func encode(_ record: MinuteRecord) -> [UInt8] {
        var writer = WireWriter(reserving: recordBytes)
        writer.fixed(record.minute)
        writer.fixed(UInt32(clamping: record.metrics.ready))
        writer.fixed(UInt32(clamping: record.metrics.starting))
        let startTime = record.metrics.startTime?.wholeMilliseconds ?? 0
        writer.fixed(UInt32(clamping: startTime))
        for metric in Metric.allCases {
            let summary = record.metrics[metric]
            writer.fixed(UInt16(clamping: summary.fresh))
            writer.fixed(UInt16(clamping: summary.expected))
            for value in [summary.sum, summary.smallest, summary.largest, summary.p95] {
                writer.fixed(Float(value).bitPattern)
            }
        }
        writer.fixed(CRC32.checksum(writer.bytes[...]))
        return writer.bytes
    }

    /// The complete records of a file, and how many were damaged.
    package static func decode(_ bytes: [UInt8]) -> (records: [MinuteRecord], damaged: Int) {
        layout.decode(bytes, record)
    }

    static func record(_ bytes: ArraySlice<UInt8>) -> MinuteRecord? {
        try? read(bytes)
    }

    private static func read(_ bytes: ArraySlice<UInt8>) throws -> MinuteRecord? {
        var reader = WireReader(bytes.span.bytes)
        let minute = try reader.fixed(Int64.self)
        // Accepts times up to the year 9999.
        guard (0...4_223_371_679).contains(minute) else { return nil }
        let ready = Int(try reader.fixed(UInt32.self))
        let starting = Int(try reader.fixed(UInt32.self))
        let startTime = Int64(try reader.fixed(UInt32.self))
        var metrics = ClusterMetrics(
            ready: ready, starting: starting,
            startTime: startTime > 0 ? .milliseconds(startTime) : nil)
        for metric in Metric.allCases {
            let fresh = Int(try reader.fixed(UInt16.self))
            let expected = Int(try reader.fixed(UInt16.self))
            let values = try (0..<4).map { _ in Double(Float(bitPattern: try reader.fixed())) }
            guard values.allSatisfy(\.isFinite), fresh <= expected else { return nil }
            metrics[metric] = MetricSummary(
                fresh: fresh, expected: expected, sum: values[0], smallest: values[1],
                largest: values[2], p95: values[3])
        }
        guard try reader.fixed() == CRC32.checksum(bytes.dropLast(4)) else { return nil }
        return MinuteRecord(minute: minute, metrics: metrics)
    }
}

/// The CRC-32 of IEEE 802.3.
enum CRC32 {
    static func checksum(_ bytes: ArraySlice<UInt8>) -> UInt32 {
        UInt32(crc32(0, Array(bytes), UInt32(bytes.count)))
    }
}
