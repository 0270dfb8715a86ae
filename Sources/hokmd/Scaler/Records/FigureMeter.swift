internal import Core
internal import Link
internal import Policy

/// Combines the scaler's metrics of a second with the nodes' reports since the second before.
struct FigureMeter: Sendable {
    /// For how long seats were short since this scaler started.
    private(set) var shortSeconds = 0.0
    private var activity = ActivityMeter()
    private var reported = PeriodFigures()
    private var connections: [NodeID: (count: Int, at: Moment)] = [:]
    private var measuredAt: Moment?
    private var hasSeenServers = false

    /// Nodes report once a second. After this time, the connections of a silent one do not count.
    private static let reportAgeMax = Duration.seconds(5)

    mutating func receive(_ report: NodeReport, at now: Moment) {
        let node = report.id
        connections[node] = (report.status.connections, now)
        guard let figures = report.status.figures else { return }
        reported.counts += activity.increase(figures, of: node, at: .milliseconds(now.milliseconds))
        reported[.pauseMax] = max(reported[.pauseMax] ?? 0, figures.longestPauseSeconds)
    }

    /// Returns the figures since the last call; nil if the machine has not measured since then.
    mutating func measure(_ machine: ScalerMachine) -> PeriodFigures? {
        guard let second = machine.history.seconds.last, second.at != measuredAt else { return nil }
        let elapsed = min(max(second.at - (measuredAt ?? second.at), .zero), ScalerLimits.gapMax)
        measuredAt = second.at
        connections = connections.filter { second.at - $0.value.at <= Self.reportAgeMax }
        var figures = PeriodFigures(
            second.metrics, servers: machine.members.values.count { $0.state == .ready },
            seconds: elapsed.inSeconds, policy: machine.policy)
        // A scaler that has just started does not know the cluster yet. That is no lack of seats.
        hasSeenServers = hasSeenServers || figures[.players] != nil
        if hasSeenServers {
            figures[.connections] = Double(connections.values.reduce(0) { $0 + $1.count })
        } else {
            (figures[.seats], figures[.servers]) = (nil, nil)
        }
        figures[.externalCapacity] = second.metrics.external.capacity
        figures[.externalWithinLimits] = Double(second.metrics.external.withinLimits)
        figures.fold(reported)
        reported = PeriodFigures()
        shortSeconds += figures[.shortSeconds] ?? 0
        return figures
    }
}
