internal import Core
internal import JSON
internal import Link

/// The last hour of the whole cluster as this node saw it.
struct LiveHistory: Sendable {
    /// The cluster at one moment.
    struct Sample: Sendable {
        var players = 0
        var seats = 0
        var waiting = 0
        var servers = 0
        var rooms = 0
        var connections = 0
        /// The CPU share of each server.
        var cpu: [Double] = []
        var commitP99Seconds: Double?
        var longestPauseSeconds = 0.0
        /// What happened since the previous sample, and the time since then.
        var activity = ActivityCounts()
        var seconds = 1.0
    }

    private struct Minute {
        let number: Int
        var activity = ActivityCounts()
        var longestPauseSeconds = 0.0
        var shortSeconds = 0.0
    }

    private var ring = SeriesRing(Self.series, stepSeconds: 5, stepsMax: 720)
    private var minutes: [Minute] = []
    /// The time from the beginning of the history to this node's start.
    private var offsetSeconds = 0

    private static let series: [SeriesRing<Sample>.Series] = [
        .init("players", .mean) { Double($0.players) },
        .init("players_max", .maximum) { Double($0.players) },
        .init("seats", .minimum) { Double($0.seats) },
        .init("waiting", .maximum) { Double($0.waiting) },
        .init("servers", .mean, scale: 10) { Double($0.servers) },
        .init("rooms", .mean) { Double($0.rooms) },
        .init("connections", .mean) { Double($0.connections) },
        .init("cpu", .mean, scale: 1e3) { $0.cpu.reduce(0, +) / Double($0.cpu.count) },
        .init("cpu_max", .maximum, scale: 1e3) { $0.cpu.max() },
        .init("commit_p99_seconds", .maximum, scale: 1e4) { $0.commitP99Seconds },
        .init("refused", .mean, scale: 10) { Double($0.activity[.refused]) * 60 / $0.seconds },
    ]

    mutating func add(_ sample: Sample, uptime: Duration) {
        let time = uptime + .seconds(offsetSeconds)
        ring.add(sample, uptime: time)
        count(sample, uptime: uptime)
    }

    /// Adds a sample to the totals, and leaves a gap in the series.
    mutating func count(_ sample: Sample, uptime: Duration) {
        let number = (Int(uptime.components.seconds) + offsetSeconds) / 60
        var minute = minutes.last?.number == number ? minutes.removeLast() : Minute(number: number)
        minute.activity += sample.activity
        minute.longestPauseSeconds = max(minute.longestPauseSeconds, sample.longestPauseSeconds)
        if sample.players + sample.waiting > sample.seats { minute.shortSeconds += sample.seconds }
        minutes.removeAll { $0.number <= number - 60 }
        minutes.append(minute)
    }

    /// - Parameter startedAt: the node's start in seconds since 1970.
    func json(source: String, startedAt: Int) -> [UInt8] {
        var writer = JSONWriter(reserving: 32 << 10)
        writer.beginObject()
        writer.member("range", encoding: "live")
        writer.member("source", encoding: source)
        ring.write(to: &writer, startedAt: startedAt - offsetSeconds)
        writer.key("totals")
        writer.beginObject()
        let activity = minutes.reduce(ActivityCounts()) { $0 + $1.activity }
        for (name, value) in activity.totals { writer.member(name, encoding: value) }
        writer.member("names_reported", encoding: activity[.namesReported])
        writer.member("turned_away_reason", encoding: activity.turnedAwayReason)
        writer.member("pause_max_seconds", encoding: minutes.map(\.longestPauseSeconds).max())
        let short = minutes.reduce(0) { $0 + $1.shortSeconds }
        writer.member("short_minutes", encoding: (short / 6).rounded(.up) / 10)
        writer.endObject()
        writer.endObject()
        return writer.bytes
    }
}

extension LiveHistory {
    func encode(to writer: inout WireWriter, uptime: Duration) {
        writer.count(Int(uptime.components.seconds) + offsetSeconds)
        ring.encode(to: &writer)
        writer.count(minutes.count)
        for minute in minutes {
            writer.count(minute.number)
            minute.activity.encode(to: &writer)
            writer.fixed(minute.longestPauseSeconds.bitPattern)
            writer.fixed(minute.shortSeconds.bitPattern)
        }
    }

    /// Continues the history that an earlier run has encoded so many seconds ago.
    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader, ageSeconds: Int) throws(WireError) {
        offsetSeconds = try reader.count(max: 1 << 40) + ageSeconds
        try ring.restore(from: &reader)
        for _ in 0..<(try reader.count(max: 60)) {
            minutes.append(
                Minute(
                    number: try reader.count(max: 1 << 40),
                    activity: try ActivityCounts(from: &reader),
                    longestPauseSeconds: Double(bitPattern: try reader.fixed()),
                    shortSeconds: Double(bitPattern: try reader.fixed())))
        }
    }
}
