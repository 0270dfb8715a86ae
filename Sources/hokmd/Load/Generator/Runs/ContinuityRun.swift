internal import NIOCore
internal import Platform

/// `hokmd load continuity`: starts a cluster on this machine and measures how long players must
/// wait while its servers are killed, drained, added and scaled.
package struct ContinuityRun: Sendable {
    /// The path of the `hokmd` program for the nodes.
    package var binary: String
    package var options: SimulatedClients.Options
    /// How often each fault is injected.
    package var rounds = 3
    /// Whether a server is also cut off from the network. This needs root.
    package var cuts = false
    package var title: String

    private static let flags = ["--bot-think", "50ms..150ms", "--drain-spread", "500ms"]
    /// How long a server is cut off. The others need less time to replace it.
    private static let cutTime = TimeAmount.seconds(6)

    package init(binary: String, options: SimulatedClients.Options, title: String) {
        self.binary = binary
        self.options = options
        self.title = title
    }

    /// - Parameters:
    ///   - isStopped: called before each round; `true` ends the run early.
    ///   - onSample: called once a second on another thread.
    ///   - onProgress: called after each step with a line of text.
    package func run(
        isStopped: () -> Bool, onSample: @escaping @Sendable (ClientSample) -> Void,
        onProgress: (String) -> Void
    ) async throws -> LoadReport {
        let start = NIODeadline.now()
        let processor = SystemClock.processTime
        let network = cuts ? try await VirtualNetwork() : nil
        let fleet: Fleet
        do {
            fleet = try await Fleet(binary: binary, network: network, flags: Self.flags)
        } catch {
            try? await network?.end()
            throw error
        }
        var tally = DisruptionTally()
        var runError: String?
        let clients = try await SimulatedClients(options, onSample: onSample)
        do {
            try await fleet.start(balancers: 2, servers: 3)
            try await fleet.startScaler()
            onProgress("started 2 balancers, 3 servers, and a scaler with another server")
            try await clients.setEndpoints(of: fleet.balancers)
            try await clients.startPlaying()
            let storm = Storm(fleet, clients, seed: options.seed)
            for _ in 0..<rounds where !isStopped() {
                try await round(storm, &tally, onProgress)
            }
        } catch let overdue as ConditionNotMet { runError = "\(overdue)" }
        let (statistics, late) = try await LoadRun.conclude(clients)
        var report = LoadReport(
            title: title, statistics: statistics, players: options.tables * options.players,
            time: .now() - start, processorTime: TimeAmount(SystemClock.processTime - processor))
        report.disruptions = tally.reports
        report.runErrors = [runError, late].compactMap { $0 } + fleet.loggedErrors
        try await fleet.end()
        return report
    }

    /// Injects each fault once. Afterwards the cluster has as many servers as before.
    private func round(
        _ storm: Storm, _ tally: inout DisruptionTally, _ onProgress: (String) -> Void
    ) async throws {
        let kill = try await storm.killServer()
        tally.add("kill -9", kill.stalls)
        onProgress(
            "killed a server: agreed after \(kill.view.inMilliseconds), \(wait(kill.stalls))")
        let drain = try await storm.drainServer()
        tally.add("drain", drain.stalls)
        onProgress("drained a server in \(drain.time.inMilliseconds): \(wait(drain.stalls))")
        let join = try await storm.addServer()
        tally.add("join", join.stalls)
        onProgress("a server joined within \(join.time.inMilliseconds): \(wait(join.stalls))")
        for (name, scale) in [("scale out", Fleet.Scale.many), ("scale in", .few)] {
            let change = try await storm.scale(scale)
            tally.add(name, change.stalls)
            onProgress(
                "\(name): the scaler has \(scale.servers) after \(change.time.inMilliseconds), "
                    + wait(change.stalls))
        }
        guard let network = storm.fleet.network else { return }
        let cut = try await storm.cutServer(network, for: Self.cutTime)
        tally.add("cut", cut.stalls)
        onProgress("cut a server off: agreed after \(cut.view.inMilliseconds), \(wait(cut.stalls))")
    }

    private func wait(_ stalls: [TimeAmount]) -> String {
        stalls.isEmpty ? "no room waited" : "rooms that waited: \(Spread(stalls))"
    }

    /// The interruptions by each kind of fault, in the order in which the kinds appeared.
    private struct DisruptionTally {
        private(set) var reports: [LoadReport.DisruptionReport] = []

        mutating func add(_ name: String, _ stalls: [TimeAmount]) {
            guard let place = reports.firstIndex(where: { $0.name == name }) else {
                return reports.append(.init(name: name, count: 1, stalls: Spread(stalls)))
            }
            reports[place].count += 1
            reports[place].stalls = Spread(reports[place].stalls.times + stalls)
        }
    }
}
