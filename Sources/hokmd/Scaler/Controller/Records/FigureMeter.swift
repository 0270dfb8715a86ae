internal import Core
internal import Link
internal import Monitoring
internal import Policy

/// Combines the scaler's metrics of a second with its node's samples since the second before.
struct FigureMeter: Sendable {
    /// For how long seats were short since this scaler started.
    private(set) var shortSeconds = 0.0
    private var latest = PeriodFigures()
    /// The counts and the longest pause of the samples since the last measurement.
    private var reported = PeriodFigures()
    private var measuredAt: Moment?
    private var hasSeenServers = false

    mutating func receive(_ sample: PeriodFigures) {
        latest = sample
        reported.counts += sample.counts
        reported[.pauseMax] = max(reported[.pauseMax] ?? 0, sample[.pauseMax] ?? 0)
    }

    /// Returns the figures since the last call; nil if the machine has not measured since then.
    mutating func measure(_ machine: ScalerMachine) -> PeriodFigures? {
        guard let second = machine.means.latestSecond, second.at != measuredAt else { return nil }
        let elapsed = min(max(second.at - (measuredAt ?? second.at), .zero), ScalerLimits.gapMax)
        measuredAt = second.at
        let servers = machine.roster.members.values.count { $0.state == .ready }
        // The node's sample has the servers' `capacity`, but it can lack a server that is new.
        let seats = latest[.servers] == Double(servers) ? latest[.seats] : nil
        var figures = PeriodFigures(
            second.metrics, servers: servers,
            seats: seats ?? Double(servers) * machine.seatsPerServer, seconds: elapsed.inSeconds,
            policy: machine.policy)
        // A scaler that has just started does not know the cluster yet. That is no lack of seats.
        hasSeenServers = hasSeenServers || figures[.players] != nil
        if hasSeenServers {
            figures[.connections] = latest[.connections]
        } else {
            figures[.seats] = nil
            figures[.servers] = nil
        }
        figures[.externalCapacity] = second.metrics.external.capacity
        figures[.externalWithinLimits] = Double(second.metrics.external.withinLimits)
        figures.fold(exchange(&reported, with: PeriodFigures()))
        shortSeconds += figures[.shortSeconds] ?? 0
        return figures
    }
}
