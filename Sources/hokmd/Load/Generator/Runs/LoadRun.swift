package import NIOCore
internal import Platform

/// `hokmd load ramp` and `burst`: simulated players connect to a running cluster, gradually or all
/// at once.
package struct LoadRun: Sendable {
    package enum Shape: Equatable, Sendable {
        /// The number of players grows evenly over `duration`.
        case ramp(ClosedRange<Int>)
        /// This many players connect at once.
        case burst(Int)
    }

    package var shape: Shape
    package var endpoints: [Endpoint]
    /// `tables` is ignored, since `shape` determines the number of players.
    package var options: SimulatedClients.Options
    package var duration: TimeAmount
    /// How long all players continue after a ramp.
    package var plateau = TimeAmount.zero
    package var title: String

    /// How often a ramp adds players.
    private static let step = TimeAmount.milliseconds(100)

    package init(
        _ shape: Shape, at endpoints: [Endpoint], options: SimulatedClients.Options,
        duration: TimeAmount, title: String
    ) {
        self.shape = shape
        self.endpoints = endpoints
        self.options = options
        self.duration = duration
        self.title = title
    }

    /// The number of players at this time after the start.
    package func players(after time: TimeAmount) -> Int {
        switch shape {
        case .burst(let size): return size
        case .ramp(let range):
            guard time < duration else { return range.upperBound }
            let part = Double(time.nanoseconds) / Double(max(1, duration.nanoseconds))
            return range.lowerBound + Int(Double(range.count - 1) * part)
        }
    }

    /// - Parameters:
    ///   - isStopped: called ten times a second; `true` ends the run early.
    ///   - onSample: called once a second on another thread.
    package func run(
        isStopped: () -> Bool, onSample: @escaping @Sendable (ClientSample) -> Void
    ) async throws -> LoadReport {
        let start = NIODeadline.now()
        let processor = SystemClock.processTime
        let clients = try await SimulatedClients(options, onSample: onSample)
        try await clients.setEndpoints(endpoints)
        var players = 0
        while !isStopped() {
            let time = NIODeadline.now() - start
            guard time < duration + plateau else { break }
            players = self.players(after: time)
            try await clients.grow(to: options.tables(for: players))
            try await pause(Self.step)
        }
        let (statistics, runError) = try await Self.conclude(clients)
        var report = LoadReport(
            title: title, statistics: statistics,
            players: options.share.tables(of: options.tables(for: players)) * options.players,
            time: .now() - start, processorTime: TimeAmount(SystemClock.processTime - processor))
        report.runErrors = runError.map { [$0] } ?? []
        return report
    }

    /// Ends a run of simulated clients, with a last check if possible.
    ///
    /// - Returns: the statistics, and the error if the last check could not be completed.
    package static func conclude(_ clients: SimulatedClients) async throws -> (
        statistics: ClientStatistics, runError: String?
    ) {
        try await clients.closeUnseatedTables()
        do {
            return (try await clients.finish(), nil)
        } catch let overdue as ConditionNotMet {
            return (try await clients.abort(), "\(overdue)")
        }
    }
}
