package import Core

/// Stores the load metrics of each minute for five weeks, in one file a day. Every call blocks on
/// the disk, and calls MUST NOT overlap. Errors are reported to the caller and are harmless: the
/// scaler works without a history.
package struct HistoryStore: Sendable {
    package struct Fault: Error, Equatable, CustomStringConvertible {
        package let path: String
        package let reason: String

        package var description: String { "\(path): \(reason)" }
    }

    /// The minutes that earlier runs stored.
    package struct Contents: Sendable {
        /// Sorted by time, each minute once.
        package var minutes: [MinuteRecord] = []
        package var faults: [Fault] = []
    }

    var files: DayFiles

    package init(directory: String) {
        files = DayFiles(directory: directory, layout: HistorySegment.layout)
    }

    /// Reads all minutes of the last five weeks up to now.
    package func load(upTo now: Moment) -> Contents {
        var contents = Contents()
        for day in files.days(at: now) {
            let minutes = read(day: day, upTo: now, faults: &contents.faults)
            contents.minutes += minutes
        }
        return contents
    }

    /// Reads the newest five weeks that were stored, however long ago that was, as in a backup.
    package func loadNewest(upTo now: Moment) -> Contents {
        let lastDay = files.days().last { $0 <= now } ?? now
        return load(upTo: min(now, lastDay + .seconds(86_400)))
    }

    /// If a minute was stored twice, for instance after the clock was set back, the later record
    /// counts.
    func read(day: Moment, upTo now: Moment, faults: inout [Fault]) -> [MinuteRecord] {
        var byMinute: [Int64: MinuteRecord] = [:]
        for record in files.read(day: day, faults: &faults, HistorySegment.record)
        where record.moment <= now && record.moment.day == day.day {
            byMinute[record.minute] = record
        }
        return byMinute.values.sorted { $0.minute < $1.minute }
    }

    /// Appends a minute, and deletes files that are older than five weeks.
    package func append(_ record: MinuteRecord) throws(Fault) {
        try files.append(HistorySegment.encode(record), at: record.moment)
    }
}
