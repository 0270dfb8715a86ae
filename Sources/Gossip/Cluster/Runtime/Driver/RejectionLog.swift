internal import Core
internal import Logging

/// Summarises rejected packets for the log: their counts, in at most one line per minute.
struct RejectionLog {

    private var reported: [String: Int] = [:]
    private var foreignFounders: [String: UInt64] = [:]
    private var throttle = LogThrottle<String>(interval: .seconds(60))

    /// Records a member that belongs to a cluster founded separately from this one.
    mutating func foreign(_ node: String, lineage: UInt64) {
        guard foreignFounders.count < 16 else { return }
        foreignFounders[node] = lineage
    }

    /// Returns the log fields if a line is due and something new was counted.
    mutating func due(
        _ counters: Counts, _ refusedStreams: UInt64, now: Instant
    ) -> Logger.Metadata? {
        guard !throttle.suppresses("", now: now) else { return nil }
        let counts: [(String, Int)] = [
            ("malformed", counters[.packetsMalformed]), ("foreign", counters[.packetsForeign]),
            ("other-version", counters[.packetsOtherVersion]),
            ("undecodable", counters[.packetsUndecodable]),
            ("challenges-refused", counters[.challengesRefused]),
            ("outbox-overflows", counters[.outboxOverflows]),
            ("event-overflows", counters[.eventOverflows]), ("streams", Int(refusedStreams)),
        ]
        var line: Logger.Metadata = [:]
        for (name, count) in counts where count > (reported[name] ?? 0) {
            line[name] = "\(count - (reported[name] ?? 0))"
            reported[name] = count
        }
        if !foreignFounders.isEmpty {
            line["founded-apart"] = "\(foreignFounders.keys.sorted().joined(separator: ","))"
            foreignFounders = [:]
        }
        guard !line.isEmpty else { return nil }
        _ = throttle.admit("", now: now)
        return line
    }
}
