internal import Core
internal import Link
internal import Monitoring
internal import Policy

/// Combines the scaler's metrics for one second with the samples that its node has taken since the previous second.
struct MetricMeter: Sendable {
    /// For how long seats were short since this scaler started.
    private(set) var shortSeconds = 0.0
    private var latest = PeriodMetrics()
    /// The counts and the longest pause of the samples since the last measurement.
    private var reported = PeriodMetrics()
    private var measuredAt: Moment?
    private var hasSeenServers = false

    mutating func receive(_ sample: PeriodMetrics) {
        latest = sample
        reported.counts += sample.counts
        reported[.pauseMax] = max(reported[.pauseMax] ?? 0, sample[.pauseMax] ?? 0)
    }

    /// Returns the metrics since the last call; nil if the machine has not measured since then.
    mutating func measure(_ machine: ScalerMachine) -> PeriodMetrics? {
        guard let second = machine.means.latestSecond, second.at != measuredAt else { return nil }
        let elapsed = min(max(second.at - (measuredAt ?? second.at), .zero), ScalerLimits.gapMax)
        measuredAt = second.at
        let servers = machine.roster.members.values.count { $0.state == .ready }
        // The node's sample has the servers' `capacity`, but it can lack a server that is new.
        let seats = latest[.servers] == Double(servers) ? latest[.seats] : nil
        var metrics = PeriodMetrics(
            second.metrics, servers: servers,
            seats: seats ?? Double(servers) * machine.seatsPerServer, seconds: elapsed.inSeconds,
            policy: machine.policy)
        // A scaler that has just started does not know the cluster yet. That is no lack of seats.
        hasSeenServers = hasSeenServers || metrics[.players] != nil
        if hasSeenServers {
            metrics[.connections] = latest[.connections]
        } else {
            metrics[.seats] = nil
            metrics[.servers] = nil
        }
        metrics[.externalCapacity] = second.metrics.external.capacity
        metrics[.externalWithinLimits] = Double(second.metrics.external.withinLimits)
        metrics.fold(exchange(&reported, with: PeriodMetrics()))
        shortSeconds += metrics[.shortSeconds] ?? 0
        return metrics
    }
}
