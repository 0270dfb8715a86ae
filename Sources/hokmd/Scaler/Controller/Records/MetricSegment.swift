internal import Link
internal import Monitoring

/// The file format for the metrics of a day: a header, then a record for each minute. A minute in
/// which the scaler restarted has two. Numbers are little-endian, and lengths are in bytes.
///
///     "HKMF" | format, 1 | number of metrics, 1 | length of a record, 2
///     minute since 1970, 4 | each stored `HistoryMetric` as a float, NaN if unknown, 4
///     24 counts by `Counter`, 4 | 9 counts of stays, 4 | CRC-32 of the record, 4
enum MetricSegment {
    /// `CountSegment` has the further counters.
    static let countSlots = 24
    private static let staySlots = 9
    private static let recordBytes = 4 * (2 + HistoryMetric.stored.count + countSlots + staySlots)

    static let layout = DayFiles.Layout(
        prefix: "figures-", magic: "HKMF", series: HistoryMetric.stored.count,
        recordBytes: recordBytes)

    static func encode(_ metrics: PeriodMetrics, of minute: Int64) -> [UInt8] {
        let counts = Counter.kept.prefix(countSlots).map { metrics.counts[$0] }
        var words = [UInt32(clamping: minute)]
        words += HistoryMetric.stored.map { Float(metrics[$0] ?? .nan).bitPattern }
        words += (counts + metrics.counts.stays.prefix(staySlots)).map { UInt32(clamping: $0) }
        return DayFiles.Layout.record(of: words)
    }

    /// Returns nil if the record is damaged.
    static func record(_ bytes: ArraySlice<UInt8>) -> (minute: Int64, metrics: PeriodMetrics)? {
        guard bytes.count == recordBytes, let words = DayFiles.Layout.words(in: bytes) else {
            return nil
        }
        var metrics = PeriodMetrics()
        for (metric, word) in zip(HistoryMetric.stored, words.dropFirst()) {
            metrics[metric] = Double(Float(bitPattern: word))
        }
        let counts = words.dropFirst(1 + HistoryMetric.stored.count).map { Int($0) }
        metrics.counts = Counts(stays: Array(counts.dropFirst(countSlots)))
        for (counter, count) in zip(Counter.kept, counts.prefix(countSlots)) {
            metrics.counts[counter] = count
        }
        return (Int64(words[0]), metrics)
    }
}

/// The file format for a day's values of the counters that have no slot in `MetricSegment`. Each minute has one
/// record for each such counter that is not 0.
///
///     "HKMC" | format, 1 | 1, 1 | length of a record, 2
///     minute since 1970, 4 | `Counter`, 4 | count, 4 | CRC-32 of the record, 4
enum CountSegment {
    static let layout = DayFiles.Layout(
        prefix: "counts-", magic: "HKMC", series: 1, recordBytes: 16, recordsPerMinute: 256)

    static func encode(_ counts: Counts, of minute: Int64) -> [UInt8] {
        Counter.kept.dropFirst(MetricSegment.countSlots).filter { counts[$0] > 0 }.flatMap {
            DayFiles.Layout.record(
                of: [Int(minute), $0.rawValue, counts[$0]].map { UInt32(clamping: $0) })
        }
    }

    /// Returns nil if the record is damaged. A counter of a newer release is skipped.
    static func record(_ bytes: ArraySlice<UInt8>) -> (minute: Int64, metrics: PeriodMetrics)? {
        guard let words = DayFiles.Layout.words(in: bytes) else { return nil }
        var metrics = PeriodMetrics()
        if words[1] < Counter.kept.count {
            metrics.counts[Counter.kept[Int(words[1])]] = Int(words[2])
        }
        return (Int64(words[0]), metrics)
    }
}
