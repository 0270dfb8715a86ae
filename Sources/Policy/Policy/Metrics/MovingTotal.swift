internal import Core

/// Adds up an amount that moves between servers with their rooms, such as the players.
///
/// Servers report at different moments, and a dead one not at all. So the sum of the latest reports has a room
/// twice or not at all just after it has moved. This type looks at one moment after which every server has
/// reported, and takes each server's reports from before that moment until now. A room that moved is in *all* such
/// reports of at most one server, and in *some* report of at least one. So the sum of the smallest values is never
/// too high, and the sum of the largest values is never too low. The total changes only as far as these bounds
/// require.
struct MovingTotal: Sendable {
    /// By server, oldest first.
    private var reports: [String: [(value: Double, at: Moment)]] = [:]
    private var total: Double?
    private var servers: Set<String> = []
    private var serversChangedAt: Moment?
    /// The sums of the largest values during the last `holdMax`, oldest first.
    private var upperBounds: [(value: Double, at: Moment)] = []

    /// A silent server delays the total by at most this. A dead one leaves the view sooner.
    private static let delayMax = Duration.seconds(5)
    /// For this long after a server came or went, the reports may lack the rooms that moved.
    private static let moveTime = Duration.seconds(3)
    /// While servers keep coming and going, as in a crash loop, the total follows a fall after this time.
    private static let holdMax = Duration.seconds(6)
    /// The age of a report when it arrives: a server measures and sends on different timers.
    private static let reportAgeMax = Duration.seconds(1)
    /// Several times the reports of one server in `delayMax`.
    private static let reportsMax = 32

    mutating func receive(_ value: Double, from server: String, at moment: Moment) {
        // A report from the future was received before the clock was set back.
        let earlier = (reports[server] ?? []).filter { $0.at < moment }
        reports[server] = earlier.suffix(Self.reportsMax - 1) + [(value, moment)]
    }

    mutating func remove(_ server: String) { reports[server] = nil }

    mutating func keep(_ present: Set<String>) {
        reports = reports.filter { present.contains($0.key) }
    }

    /// - Parameter reporting: the active servers that have reported.
    /// - Returns: the total of these servers.
    mutating func update(reporting: [String], at now: Moment) -> Double {
        if servers != Set(reporting) {
            servers = Set(reporting)
            serversChangedAt = now
        }
        let isMoving = serversChangedAt.map { $0 <= now && now - $0 < Self.moveTime } ?? false
        let series = reporting.compactMap { reports[$0] }
        var moment = max(series.compactMap(\.last?.at).min() ?? now, now - Self.delayMax)
        if isMoving { moment = moment - Self.reportAgeMax }
        var least = 0.0
        var most = 0.0
        var latest = 0.0
        for reports in series {
            let before = reports.lastIndex { $0.at <= moment }
            let values = reports[(before ?? 0)...].map(\.value)
            if before != nil { least += values.min() ?? 0 }
            most += values.max() ?? 0
            latest += values.last ?? 0
        }
        upperBounds.removeAll { $0.at >= now || now - $0.at > Self.holdMax }
        upperBounds.append((most, now))
        if isMoving { most = upperBounds.map(\.value).max() ?? most }
        let settled = total.map { max(least, min($0, most)) } ?? latest
        total = series.isEmpty ? nil : settled
        return settled
    }
}
