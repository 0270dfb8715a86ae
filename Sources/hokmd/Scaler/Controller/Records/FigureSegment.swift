internal import Link

/// The file format for the figures of a day: a header, then a record for each minute. A minute in
/// which the scaler restarted has two. Numbers are little-endian, and lengths are in bytes.
///
///     "HKMF" | format, 1 | number of figures, 1 | length of a record, 2
///     minute since 1970, 4 | each `Figure` as a float, NaN if unknown, 4
///     24 counts by `ActivityCounts.Kind`, 4 | 9 counts of stays, 4 | CRC-32 of the record, 4
enum FigureSegment {
    /// The kinds after these are not stored.
    private static let countSlots = 24
    private static let staySlots = 9
    private static let recordBytes = 4 * (2 + Figure.allCases.count + countSlots + staySlots)

    static let layout = DayFiles.Layout(
        prefix: "figures-", magic: "HKMF", series: Figure.allCases.count, recordBytes: recordBytes)

    static func encode(_ figures: PeriodFigures, of minute: Int64) -> [UInt8] {
        let counts = (0..<countSlots).map { slot in
            ActivityCounts.Kind(rawValue: slot).map { figures.counts[$0] } ?? 0
        }
        var words = [UInt32(clamping: minute)]
        words += Figure.allCases.map { Float(figures[$0] ?? .nan).bitPattern }
        words += (counts + figures.counts.stays.prefix(staySlots)).map { UInt32(clamping: $0) }
        let bytes = words.map(\.littleEndian).withUnsafeBytes { Array($0) }
        return bytes + withUnsafeBytes(of: CRC32.checksum(bytes[...]).littleEndian) { Array($0) }
    }

    /// Returns nil if the record is damaged.
    static func record(_ bytes: ArraySlice<UInt8>) -> (minute: Int64, figures: PeriodFigures)? {
        guard bytes.count == recordBytes else { return nil }
        return bytes.withUnsafeBytes { raw in
            func word(_ index: Int) -> UInt32 {
                UInt32(littleEndian: raw.loadUnaligned(fromByteOffset: 4 * index, as: UInt32.self))
            }
            guard word(recordBytes / 4 - 1) == CRC32.checksum(bytes.dropLast(4)) else { return nil }
            var figures = PeriodFigures()
            for figure in Figure.allCases {
                figures[figure] = Double(Float(bitPattern: word(1 + figure.rawValue)))
            }
            let counts = 1 + Figure.foldings.count
            figures.counts = ActivityCounts(
                stays: (0..<staySlots).map { Int(word(counts + countSlots + $0)) })
            for kind in ActivityCounts.Kind.allCases where kind.rawValue < countSlots {
                figures.counts[kind] = Int(word(counts + kind.rawValue))
            }
            return (Int64(word(0)), figures)
        }
    }
}
