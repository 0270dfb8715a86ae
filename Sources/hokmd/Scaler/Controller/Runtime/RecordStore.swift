package import Core
internal import Glibc
internal import JSON
internal import Monitoring
internal import Platform
package import Policy

/// Reads and writes the files of `ClusterRecords`. Every call
/// blocks on the disk, and calls MUST NOT overlap.
package struct RecordStore: Sendable {
    private let files: ScalerStore
    private let minutes: HistoryStore
    var readEarliestTime: @Sendable () -> Moment = { .earliest }

    static let eventsBytesMax = 16 << 20
    /// The 400 days that reports show, and room for days that a wrong clock has added.
    private static let costLinesMax = 450
    private static let events = "events.jsonl"
    private static let costs = "costs.jsonl"
    private static let versions = "versions.json"

    private var segments: DayFiles { dayFiles(MetricSegment.layout) }
    private var counts: DayFiles { dayFiles(CountSegment.layout) }

    private func dayFiles(_ layout: DayFiles.Layout) -> DayFiles {
        DayFiles(directory: files.folder, layout: layout, readEarliestTime: readEarliestTime)
    }

    /// - Parameter folder: the state directory.
    package init(folder: String) {
        minutes = ScalerStore(existing: folder).history
        files = ScalerStore(existing: minutes.files.directory)
    }

    // MARK: Reading

    /// The beginning of the last day that has records.
    package var lastDay: Moment? { (segments.days() + minutes.files.days()).max() }

    /// The recorded demand and cost. Minutes of version 0.1.0 have the price of `policy`.
    package func demand(policy: ScalingPolicy, at now: Moment) -> DemandHistory {
        load(policy: policy, at: now).records.history.demand
    }

    /// Reads all records. Damaged parts are skipped and reported.
    ///
    /// - Parameter metrics: receives the policy's metrics of each day, oldest first.
    func load(
        policy: ScalingPolicy, at now: Moment, metrics: ([MinuteRecord]) -> Void = { _ in }
    ) -> (records: ClusterRecords, faults: [HistoryStore.Fault]) {
        var records = ClusterRecords()
        var faults: [HistoryStore.Fault] = []
        for day in Set(segments.days(at: now) + minutes.files.days(at: now)).sorted() {
            let measured = self.minutes.read(day: day, upTo: now, faults: &faults)
            metrics(measured)
            var minutes = segments.read(day: day, faults: &faults, MetricSegment.record)
            minutes += counts.read(day: day, faults: &faults, CountSegment.record)
            let present = Set(minutes.map(\.minute))
            minutes += measured.filter { !present.contains($0.minute) }.map {
                ($0.minute, PeriodMetrics($0, policy: policy))
            }
            for (minute, values) in minutes.sorted(by: { $0.minute < $1.minute })
            where minute <= now.minute && Moment(minute: minute).day == day.day {
                records.history.add(values, of: minute, now: now.minute)
            }
            for record in measured { records.history.demand.add(record) }
        }
        if size(of: Self.versions) == 0, !minutes.files.days(at: now).isEmpty {
            records.deploys.upgradedAt = now
        }
        let recorded = Set(segments.days(at: now).map(\.day))
        faults += readLines(of: Self.costs) { line in
            // A clock that was ahead has written the line of a day before that day was over.
            if let day = line["day"]?.string.flatMap(Moment.init(date:))?.day,
                recorded.contains(day),
                let cost = line["cost"]?.double,
                cost + 0.01 < (records.history.days.steps[day]?[.cost] ?? 0)
            {
                return
            }
            records.history.restore(line: line, now: now)
        }
        faults += readLines(of: Self.versions) { records.deploys.restore($0) }
        faults += readLines(of: Self.events) { line in
            if let event = TimelineEvent(json: line) { records.timeline.restore(event) }
        }
        records.timeline.expire(at: min(now, readEarliestTime()))
        return (records, faults)
    }

    private func readLines(of name: String, _ body: (JSONValue) -> Void) -> [HistoryStore.Fault] {
        let path = "\(files.folder)/\(name)"
        let bytes: [UInt8]
        do { bytes = try read(name) } catch { return [.init(path: path, reason: error.text)] }
        var damaged = 0
        for line in bytes.split(separator: 0x0A) {
            if let json = try? JSONValue.parse(Array(line)) { body(json) } else { damaged += 1 }
        }
        return damaged == 0 ? [] : [.init(path: path, reason: "\(damaged) lines are damaged")]
    }

    private func read(_ name: String) throws(SystemError) -> [UInt8] {
        try File.readIfPresent("\(files.folder)/\(name)", bytesMax: Self.eventsBytesMax) ?? []
    }

    /// The intact lines of a file that is to be replaced. A file that can't be read must stay.
    private func lines(of name: String) throws(SystemError) -> [JSONValue] {
        try read(name).split(separator: 0x0A).compactMap { try? JSONValue.parse(Array($0)) }
    }

    private func size(of name: String) -> Int {
        var status = stat()
        return stat("\(files.folder)/\(name)", &status) == 0 ? Int(status.st_size) : 0
    }

    // MARK: Writing

    func perform(_ write: ClusterRecords.Write) throws {
        try Folder.make(files.folder)
        switch write {
        case .minute(let minute, let values):
            try segments.append(
                MetricSegment.encode(values, of: minute), at: Moment(minute: minute))
            let more = CountSegment.encode(values.counts, of: minute)
            if !more.isEmpty { try counts.append(more, at: Moment(minute: minute)) }
        case .events(let events, let timeline):
            let bytes = Self.lines(events.map(\.json))
            guard size(of: Self.events) + bytes.count <= Self.eventsBytesMax else {
                return try rewrite(timeline)
            }
            try files.append(bytes, to: Self.events)
        case .daily(let days, let timeline):
            if !days.isEmpty { try mergeCosts(days) }
            if size(of: Self.events) > 0 { try rewrite(timeline) }
        case .versions(let json): try files.replace(Self.versions, with: Self.lines([json]))
        }
    }

    /// Replaces the lines of these days and keeps the others: with a wrong clock, `days` lacks some.
    private func mergeCosts(_ days: [JSONValue]) throws(SystemError) {
        var byDay: [String: JSONValue] = [:]
        for line in try lines(of: Self.costs) + days {
            if let day = line["day"]?.string { byDay[day] = line }
        }
        let newest = byDay.sorted { $0.key < $1.key }.suffix(Self.costLinesMax)
        try files.replace(Self.costs, with: Self.lines(newest.map(\.value)))
    }

    /// Writes the newest events. A quarter of the limit stays free, so that this is rarely needed.
    private func rewrite(_ timeline: Timeline) throws(SystemError) {
        // The timeline lacks the events of a file that can't be read.
        _ = try read(Self.events)
        var lines: [[UInt8]] = []
        var space = Self.eventsBytesMax / 4 * 3
        for event in timeline.select({ _ in true }) {
            let line = Self.lines([event.json])
            space -= line.count
            guard space >= 0 else { break }
            lines.append(line)
        }
        try files.replace(Self.events, with: lines.reversed().reduce(into: []) { $0 += $1 })
    }

    private static func lines(_ values: [JSONValue]) -> [UInt8] {
        values.reduce(into: []) { $0 += $1.bytes + [0x0A] }
    }
}
