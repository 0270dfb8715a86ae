import JSON
import Link

/// The last hour of the whole cluster as this node saw it, in memory.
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
        ring.add(sample, uptime: uptime)
        let number = Int(uptime.components.seconds) / 60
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
        ring.write(to: &writer, startedAt: startedAt)
        writer.key("totals")
        writer.beginObject()
        let activity = minutes.reduce(ActivityCounts()) { $0 + $1.activity }
        for (name, value) in activity.totals { writer.member(name, encoding: value) }
        writer.member("turned_away_reason", encoding: activity.turnedAwayReason)
        writer.member("pause_max_seconds", encoding: minutes.map(\.longestPauseSeconds).max())
        let short = minutes.reduce(0) { $0 + $1.shortSeconds }
        writer.member("short_minutes", encoding: (short / 6).rounded(.up) / 10)
        writer.endObject()
        writer.endObject()
        return writer.bytes
    }
}
