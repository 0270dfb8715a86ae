internal import Core
internal import JSON
internal import Link
internal import Policy

/// Combines the scaler's metrics of a second with the nodes' reports since the second before.
struct FigureMeter: Sendable {
    /// For how long seats were short since this scaler started.
    private(set) var shortSeconds = 0.0
    private var activity = ActivityMeter()
    private(set) var losses = RoomLossMeter()
    /// The rooms that the last measurement found to be lost with their servers.
    private(set) var roomsFoundLost = 0
    private var capacities: [NodeID: Int] = [:]
    private var reported = PeriodFigures()
    private var connections: [NodeID: (count: Int, at: Moment)] = [:]
    private var measuredAt: Moment?
    private var hasSeenServers = false

    /// Nodes report once a second. After this time, the connections of a silent one do not count.
    private static let reportAgeMax = Duration.seconds(5)

    /// - Parameter capacity: the most players that the node takes; nil if it is no server.
    mutating func receive(_ report: NodeReport, capacity: Int? = nil, at now: Moment) {
        let node = report.id
        capacities[node] = capacity
        connections[node] = (report.status.connections, now)
        guard let figures = report.status.figures else { return }
        reported.counts += activity.increase(figures, of: node, at: .milliseconds(now.milliseconds))
        reported[.pauseMax] = max(reported[.pauseMax] ?? 0, figures.longestPauseSeconds)
        losses.receive(figures.store, at: .milliseconds(now.milliseconds))
        guard let rooms = report.values[Metric.rooms.rawValue].flatMap({ UInt32(exactly: $0) })
        else { return }
        losses.receive(figures, rooms: Int(rooms), of: node, at: .milliseconds(now.milliseconds))
    }

    /// Continues with a line of `rooms.jsonl`. An invalid line is ignored.
    mutating func restore(holding line: JSONValue) {
        if let holding = RoomLossMeter.Holding(json: line) { losses.restore(holding) }
    }

    /// Returns the figures since the last call; nil if the machine has not measured since then.
    mutating func measure(_ machine: ScalerMachine) -> PeriodFigures? {
        guard let second = machine.means.latestSecond, second.at != measuredAt else { return nil }
        let elapsed = min(max(second.at - (measuredAt ?? second.at), .zero), ScalerLimits.gapMax)
        measuredAt = second.at
        connections = connections.filter { second.at - $0.value.at <= Self.reportAgeMax }
        let servers = machine.roster.members.values
        let present = Set(servers.filter(\.state.isPresent).map { NodeID(name: $0.name) })
        capacities = capacities.filter { present.contains($0.key) }
        let planned = machine.seatsPerServer
        let seats = servers.filter { $0.state == .ready }.map {
            min(planned, capacities[NodeID(name: $0.name)].map { Double($0) } ?? planned)
        }
        var figures = PeriodFigures(
            second.metrics, servers: seats.count, seats: seats.reduce(0, +),
            seconds: elapsed.inSeconds, policy: machine.policy)
        roomsFoundLost = losses.settle(
            &reported.counts, present: machine.cluster?.seesMajority == true ? present : nil,
            at: .milliseconds(second.at.milliseconds))
        // A scaler that has just started does not know the cluster yet. That is no lack of seats.
        hasSeenServers = hasSeenServers || figures[.players] != nil
        if hasSeenServers {
            figures[.connections] = Double(connections.values.reduce(0) { $0 + $1.count })
        } else {
            figures[.seats] = nil
            figures[.servers] = nil
        }
        figures[.externalCapacity] = second.metrics.external.capacity
        figures[.externalWithinLimits] = Double(second.metrics.external.withinLimits)
        figures.fold(reported)
        reported = PeriodFigures()
        shortSeconds += figures[.shortSeconds] ?? 0
        return figures
    }
}
