package import Link

/// Sums up the cluster's activity as this node saw it: for today, and for the last minute.
package struct RecentActivity: Sendable {
    /// Since midnight UTC, or since the node's start if that was later.
    private(set) var today = Counts()
    private var day = 0
    private var recent: [(uptime: Duration, activity: Counts)] = []

    /// Shorter than the delay of `players_locked_out`, so that one burst does not raise it.
    private static let resumeWindow = Duration.seconds(30)
    /// Longer than `hold`: without servers, the errors come in waves of that length.
    private static let window = Duration.seconds(60)

    /// - Parameter seconds: the time in seconds since 1970.
    mutating func add(_ activity: Counts, uptime: Duration, at seconds: Int) {
        if seconds / 86_400 != day {
            day = seconds / 86_400
            today = Counts()
        }
        today += activity
        recent.removeAll { uptime - $0.uptime >= Self.window }
        recent.append((uptime, activity))
    }

    /// The resumes of the last half minute.
    package var resumes: (done: Int, failed: Int) {
        let counts = sum(within: Self.resumeWindow)
        return (counts[.resumesDone], counts[.resumesFailed])
    }

    package var lastMinute: Counts { sum(within: Self.window) }

    private func sum(within period: Duration) -> Counts {
        let now = recent.last?.uptime ?? .zero
        return recent.filter { now - $0.uptime < period }
            .reduce(Counts()) { $0 + $1.activity }
    }
}
