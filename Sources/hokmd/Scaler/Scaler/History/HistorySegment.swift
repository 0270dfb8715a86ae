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

    package static var bytesMax: Int { layout.bytesMax }
    package static var header: [UInt8] { layout.header }

    package static func encode(_ record: MinuteRecord) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(recordBytes)
        bytes.append(UInt64(bitPattern: record.minute))
        bytes.append(UInt32(clamping: record.metrics.ready))
        bytes.append(UInt32(clamping: record.metrics.starting))
        let startTime = record.metrics.startTime?.wholeMilliseconds ?? 0
        bytes.append(UInt32(clamping: startTime))
        for metric in Metric.allCases {
            let summary = record.metrics[metric]
            bytes.append(UInt16(clamping: summary.fresh))
            bytes.append(UInt16(clamping: summary.expected))
            for value in [summary.sum, summary.smallest, summary.largest, summary.p95] {
                bytes.append(Float(value).bitPattern)
            }
        }
        bytes.append(CRC32.checksum(bytes[...]))
        return bytes
    }

    /// The complete records of a file, and how many were damaged.
    package static func decode(_ bytes: [UInt8]) -> (records: [MinuteRecord], damaged: Int) {
        layout.decode(bytes, record)
    }

    static func record(_ bytes: ArraySlice<UInt8>) -> MinuteRecord? {
        var checksum = ByteReader(bytes: bytes.suffix(4))
        var reader = ByteReader(bytes: bytes)
        guard UInt64(CRC32.checksum(bytes.dropLast(4))) == checksum.next(4) else { return nil }
        let minute = Int64(bitPattern: UInt64(reader.next(8)))
        // Accepts times up to the year 9999.
        guard (0...4_223_371_679).contains(minute) else { return nil }
        let ready = Int(reader.next(4))
        let starting = Int(reader.next(4))
        let startTime = Int64(reader.next(4))
        var metrics = ClusterMetrics(
            ready: ready, starting: starting,
            startTime: startTime > 0 ? .milliseconds(startTime) : nil)
        for metric in Metric.allCases {
            let fresh = Int(reader.next(2))
            let expected = Int(reader.next(2))
            let values = (0..<4).map { _ in
                Double(Float(bitPattern: UInt32(truncatingIfNeeded: reader.next(4))))
            }
            guard values.allSatisfy(\.isFinite), fresh <= expected else { return nil }
            metrics[metric] = MetricSummary(
                fresh: fresh, expected: expected, sum: values[0], smallest: values[1],
                largest: values[2], p95: values[3])
        }
        return MinuteRecord(minute: minute, metrics: metrics)
    }
}

private struct ByteReader {
    var bytes: ArraySlice<UInt8>

    mutating func next(_ count: Int) -> UInt64 {
        defer { bytes = bytes.dropFirst(count) }
        return bytes.prefix(count).reversed().reduce(0) { $0 << 8 | UInt64($1) }
    }
}

extension [UInt8] {
    fileprivate mutating func append(_ value: some FixedWidthInteger) {
        Swift.withUnsafeBytes(of: value.littleEndian) { append(contentsOf: $0) }
    }
}

/// The CRC-32 of IEEE 802.3, in its reflected form with the polynomial EDB88320.
enum CRC32 {
    private static let table: [UInt32] = (0..<256).map { byte in
        (0..<8).reduce(UInt32(byte)) { value, _ in
            value & 1 == 1 ? value >> 1 ^ 0xEDB8_8320 : value >> 1
        }
    }

    static func checksum(_ bytes: ArraySlice<UInt8>) -> UInt32 {
        let table = table
        return ~bytes.reduce(~0) { $0 >> 8 ^ table[Int(($0 ^ UInt32($1)) & 0xFF)] }
    }
}
