internal import JSON
package import Link

/// The part of the status that the dashboard shows as its headline numbers.
package struct OverviewSummary: Equatable, Sendable {
    package var readyServers = 0
    package var seats = 0
    package var spectators = 0
    package var pausedPlayers = 0
    /// That of the slowest server; nil if there was no commit in the last ten seconds.
    package var commitP99Seconds: Double?
    package var today = ActivityCounts()
    /// Nil without an active scaler.
    package var scaling: ClusterFigures?

    package init() {}

    /// Writes members of the status object.
    func writeMembers(to writer: inout JSONWriter) {
        writer.member("seats", seats)
        writer.member(
            "seats_per_server", readyServers > 0 ? seats / readyServers : scaling?.seatsPerServer)
        writer.member("spectators", spectators)
        writer.member("players_paused", pausedPlayers)
        writer.member("commit_p99_seconds", measured: commitP99Seconds)
        writer.member("commit_alarm_seconds", measured: AlarmKind.slowAnswerSeconds)
        writer.key("servers")
        writer.beginObject()
        writer.member("ready", readyServers)
        writer.member("wanted", scaling?.wanted)
        writer.member("starting", scaling?.starting)
        writer.member("min", scaling?.min)
        writer.member("max", scaling?.max)
        writer.endObject()
        writer.key("matches_today")
        writer.beginObject()
        writer.member("started", today[.matchesStarted])
        writer.member("completed", today[.matchesCompleted])
        writer.member("abandoned", today[.matchesAbandoned])
        writer.member("lost", today[.matchesLost])
        writer.member("ended", today.matchesEnded)
        writer.endObject()
        writer.key("availability_today")
        writer.beginObject()
        writer.member("share", measured: today.availability)
        writer.member("requests_in_time", today[.answeredInTime])
        writer.member("requests_missed", today[.answersMissed])
        writer.endObject()
        writer.member("scaler_mode", scaling?.steering?.mode)
        writer.member("policy_fallback", scaling?.steering?.fallback?.policy)
        writer.member("policy_fallback_reason", scaling?.steering?.fallback?.reason)
        writer.key("cost")
        guard let cost = scaling?.cost else { return writer.null() }
        writer.beginObject()
        writer.member("currency", cost.currency.isEmpty ? nil : cost.currency)
        writer.member("today", measured: cost.today)
        writer.member("forecast", measured: cost.forecast)
        writer.member("budget", measured: cost.budget)
        writer.endObject()
    }
}
