internal import Core
internal import Glibc
internal import Platform

/// A series of files with a record for each minute, one file a day, for five weeks. Every call blocks
/// on the disk.
struct DayFiles: Sendable {
    typealias Fault = HistoryStore.Fault

    /// The names, the header and the length of the records of a series.
    struct Layout: Sendable {
        let prefix: String
        let header: [UInt8]
        let recordBytes: Int
        /// For twice the minutes of a day: after the clock was set back, some are recorded again.
        let bytesMax: Int

        /// - Parameter series: the number of measured values in a record.
        init(
            prefix: String, magic: String, series: Int, recordBytes: Int, recordsPerMinute: Int = 1
        ) {
            self.prefix = prefix
            self.recordBytes = recordBytes
            header =
                Array(magic.utf8)
                + [1, series, recordBytes & 0xFF, recordBytes >> 8].map { UInt8($0) }
            bytesMax = header.count + 2 * 1_440 * recordsPerMinute * recordBytes
        }

        /// The words in little-endian order, followed by their CRC-32.
        static func record(of words: [UInt32]) -> [UInt8] {
            let bytes = words.map(\.littleEndian).withUnsafeBytes { Array($0) }
            let checksum = CRC32.checksum(bytes[...]).littleEndian
            return bytes + withUnsafeBytes(of: checksum) { Array($0) }
        }

        /// The words of a record; nil if it is damaged.
        static func words(in record: ArraySlice<UInt8>) -> [UInt32]? {
            var words = record.withUnsafeBytes { raw in
                stride(from: 0, through: raw.count - 4, by: 4).map {
                    UInt32(littleEndian: raw.loadUnaligned(fromByteOffset: $0, as: UInt32.self))
                }
            }
            return words.popLast() == CRC32.checksum(record.dropLast(4)) ? words : nil
        }

        /// The format of a file that a newer release wrote; nil for any other file.
        func newerFormat(of bytes: [UInt8]) -> Int? {
            // The format follows the magic number, and three more bytes end the header.
            let place = header.count - 4
            guard bytes.count > place, bytes.starts(with: header[..<place]) else { return nil }
            return bytes[place] > header[place] ? Int(bytes[place]) : nil
        }

        /// The complete records of a file, and how many were damaged. An incomplete record at the
        /// end is not counted as damage, since a crash may leave one.
        func decode<Record>(
            _ bytes: [UInt8], _ record: (ArraySlice<UInt8>) -> Record?
        ) -> (records: [Record], damaged: Int) {
            guard !bytes.isEmpty else { return ([], 0) }
            guard bytes.starts(with: header) else { return ([], 1) }
            let places = stride(
                from: header.count, through: bytes.count - recordBytes, by: recordBytes)
            let records = places.compactMap { record(bytes[$0..<$0 + recordBytes]) }
            return (records, (bytes.count - header.count) / recordBytes - records.count)
        }
    }

    let directory: String
    let layout: Layout
    var readEarliestTime: @Sendable () -> Moment = { .earliest }

    /// Five weeks, and one day more for the current one.
    private static let daysKept = 36
    private static let keptFor = Duration.seconds(daysKept * 86_400)

    /// The days whose files have not expired, in ascending order.
    func days(at now: Moment) -> [Moment] { days().filter { now - $0 <= Self.keptFor } }

    /// The intact records of a day; none if it has no file.
    func read<Record>(
        day: Moment, faults: inout [Fault], _ record: (ArraySlice<UInt8>) -> Record?
    ) -> [Record] {
        let path = path(of: day)
        let bytes: [UInt8]
        do { bytes = try File.readIfPresent(path, bytesMax: layout.bytesMax) ?? [] } catch {
            faults.append(Fault(path: path, reason: error.text))
            return []
        }
        if let format = layout.newerFormat(of: bytes) {
            faults.append(Fault(path: path, reason: "it has format \(format) of a newer release"))
            return []
        }
        let (records, damaged) = layout.decode(bytes, record)
        if damaged > 0 {
            faults.append(Fault(path: path, reason: "\(damaged) minutes are damaged"))
        }
        return records
    }

    /// Appends after the last complete record. With the first record of a day, it deletes expired files.
    func append(_ record: [UInt8], at time: Moment) throws(Fault) {
        guard mkdir(directory, 0o700) == 0 || errno == EEXIST else {
            throw Fault(path: directory, reason: SystemError.last.text)
        }
        let path = path(of: time)
        let place: Int?
        do { place = try append(record, to: path) } catch {
            throw Fault(path: path, reason: error.text)
        }
        guard let place else { throw Fault(path: path, reason: "the file of this day is full") }
        if place == 0 { prune(at: time) }
    }

    /// - Returns: the offset of the written bytes; nil if the file is full.
    private func append(_ record: [UInt8], to path: String) throws(SystemError) -> Int? {
        let file = try File(path, .readWrite, .create)
        defer { file.close() }
        let start = try file.read(bytesMax: layout.header.count)
        if start.count == layout.header.count, start != layout.header {
            let label = layout.newerFormat(of: start).map { "format-\($0)" }
            try FormerFile.putAside(path, as: label ?? FormerFile.label)
            return try append(record, to: path)
        }
        // A file without a whole header has no record either.
        var place = 0
        var bytes = layout.header + record
        if start == layout.header {
            let whole = (try file.size() - start.count) / layout.recordBytes
            place = start.count + whole * layout.recordBytes
            bytes = record
        }
        guard place + bytes.count <= layout.bytesMax else { return nil }
        try file.resize(to: place)
        try file.write(bytes, at: place)
        return place
    }

    private func prune(at now: Moment) {
        let first = min(now, readEarliestTime()).day - Int64(Self.daysKept)
        for day in days() where day.day < first { unlink(path(of: day)) }
    }

    private func path(of day: Moment) -> String { "\(directory)/\(layout.prefix)\(day.date)" }

    /// The days that have a file, in ascending order.
    func days() -> [Moment] {
        ((try? Folder.names(in: directory)) ?? []).filter { $0.hasPrefix(layout.prefix) }
            .compactMap { Moment(date: $0.dropFirst(layout.prefix.count)) }.sorted()
    }
}
