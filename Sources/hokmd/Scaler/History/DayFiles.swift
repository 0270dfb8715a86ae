internal import Glibc
internal import Policy

/// A series of files with a record for each minute, one file a day, for five weeks. Every call blocks
/// on the disk.
struct DayFiles: Sendable {
    typealias Fault = HistoryStore.Fault

    /// The names, the header and the length of the records of a series.
    struct Layout: Sendable {
        let prefix: String
        let header: [UInt8]
        let recordBytes: Int

        /// - Parameter series: the number of measured values in a record.
        init(prefix: String, magic: String, series: Int, recordBytes: Int) {
            (self.prefix, self.recordBytes) = (prefix, recordBytes)
            header =
                Array(magic.utf8)
                + [1, series, recordBytes & 0xFF, recordBytes >> 8].map { UInt8($0) }
        }

        /// Twice the minutes of a day: after the clock was set back, some are recorded again.
        var bytesMax: Int { header.count + 2 * 1_440 * recordBytes }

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
            var records: [Record] = []
            var damaged = 0
            var place = header.count
            while place + recordBytes <= bytes.count {
                if let record = record(bytes[place..<place + recordBytes]) {
                    records.append(record)
                } else {
                    damaged += 1
                }
                place += recordBytes
            }
            return (records, damaged)
        }
    }

    let directory: String
    let layout: Layout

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
        do throws(Fault) {
            let bytes = try read(path)
            if let format = layout.newerFormat(of: bytes) {
                throw Fault(path: path, reason: "it has format \(format) of a newer release")
            }
            let (records, damaged) = layout.decode(bytes, record)
            if damaged > 0 {
                faults.append(Fault(path: path, reason: "\(damaged) minutes are damaged"))
            }
            return records
        } catch {
            faults.append(error)
            return []
        }
    }

    /// Appends after the last complete record. With the first record of a day, it deletes expired files.
    func append(_ record: [UInt8], at time: Moment) throws(Fault) {
        let path = path(of: time)
        if mkdir(directory, 0o700) != 0, errno != EEXIST { throw fault(directory) }
        let descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw fault(path) }
        defer { close(descriptor) }
        var start = [UInt8](repeating: 0, count: layout.header.count)
        let header = pread(descriptor, &start, start.count, 0)
        let end = lseek(descriptor, 0, SEEK_END)
        guard header >= 0, end >= 0 else { throw fault(path) }
        if let format = layout.newerFormat(of: start) {
            guard rename(path, "\(path).format-\(format)") == 0 else { throw fault(path) }
            return try append(record, at: time)
        }
        var bytes = record
        var place = 0
        if header == start.count, start == layout.header {
            let whole = (Int(end) - start.count) / layout.recordBytes
            place = start.count + whole * layout.recordBytes
        } else {
            // The file is new or has no valid header.
            bytes = layout.header + bytes
        }
        guard place + bytes.count <= layout.bytesMax else {
            throw Fault(path: path, reason: "the file of this day is full")
        }
        guard ftruncate(descriptor, off_t(place)) == 0 else { throw fault(path) }
        try write(bytes, to: descriptor, at: place, path: path)
        if place == 0 { prune(at: time) }
    }

    private func prune(at now: Moment) {
        let days = days()
        let last = Retention.lastExpired(
            of: days.map(\.day), today: now.day, keeping: Self.daysKept)
        for day in days where day.day <= last ?? .min { unlink(path(of: day)) }
    }

    private func path(of day: Moment) -> String { "\(directory)/\(layout.prefix)\(day.date)" }

    private func write(
        _ bytes: [UInt8], to descriptor: CInt, at start: Int, path: String
    ) throws(Fault) {
        var done = 0
        while done < bytes.count {
            let count = bytes[done...].withUnsafeBytes {
                pwrite(descriptor, $0.baseAddress, $0.count, off_t(start + done))
            }
            if count < 0, errno == EINTR { continue }
            guard count > 0 else { throw fault(path) }
            done += count
        }
    }

    private func read(_ path: String) throws(Fault) -> [UInt8] {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        if descriptor < 0, errno == ENOENT { return [] }
        guard descriptor >= 0 else { throw fault(path) }
        defer { close(descriptor) }
        var bytes: [UInt8] = []
        var part = [UInt8](repeating: 0, count: 64 << 10)
        while bytes.count < layout.bytesMax {
            let count = Glibc.read(descriptor, &part, part.count)
            if count < 0, errno == EINTR { continue }
            guard count >= 0 else { throw fault(path) }
            guard count > 0 else { break }
            bytes += part[..<count]
        }
        return bytes
    }

    /// The days that have a file, in ascending order.
    func days() -> [Moment] {
        guard let stream = opendir(directory) else { return [] }
        defer { closedir(stream) }
        var days: [Moment] = []
        while let entry = readdir(stream) {
            let name = withUnsafePointer(to: &entry.pointee.d_name) {
                $0.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
            }
            if name.hasPrefix(layout.prefix),
                let day = Moment(date: name.dropFirst(layout.prefix.count))
            {
                days.append(day)
            }
        }
        return days.sorted()
    }

    private func fault(_ path: String) -> Fault {
        Fault(path: path, reason: String(cString: strerror(errno)))
    }
}
