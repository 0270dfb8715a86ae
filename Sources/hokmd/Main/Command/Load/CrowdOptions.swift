import ArgumentParser
import Load
import NIOCore

/// The options that `hokmd load ramp` and `burst` share, and the run of both.
struct CrowdOptions: ParsableArguments {
    @OptionGroup var target: TargetOptions

    @Option(
        name: .customLong("fallback-url"),
        help: "The URL that players try when a connection fails; repeatable.")
    var fallbacks: [LoadTarget] = []

    @Option(
        name: .customLong("source"),
        help: ArgumentHelp("Connect from this local address; repeatable.", valueName: "ip"),
        transform: { text in
            guard let address = try? SocketAddress(ipAddress: text, port: 0) else {
                throw ValidationError("not an IP address")
            }
            return address
        })
    var sources: [SocketAddress] = []

    @Option(
        help: "The number of processes; by default as many as the limit on open files requires.")
    var processes: Int?

    @Option(help: .private)
    var worker: Int?

    @OptionGroup var play: PlayOptions
    @OptionGroup var visitors: VisitorOptions
    @OptionGroup var report: ReportOptions

    /// Descriptors that a process needs besides its players' sockets.
    private static let ownDescriptors = 256
    private static let processesMax = 64

    func validate() throws {
        guard (1...Self.processesMax).contains(processes ?? 1),
            (0..<(processes ?? 1)).contains(worker ?? 0)
        else {
            throw ValidationError("--processes must be from 1 to \(Self.processesMax)")
        }
    }

    /// Runs the test and prints its report.
    ///
    /// - Parameter players: the most that `shape` has.
    func run(
        _ shape: LoadRun.Shape, players: Int, duration: TimeAmount, plateau: TimeAmount = .zero,
        title: String
    ) async throws {
        var options = play.options(think: target.think)
        try visitors.apply(to: &options)
        options.sources = sources
        options.fallbacks = try await endpoints(fallbacks)
        var run = LoadRun(
            shape, at: try await endpoints(target.urls), options: options, duration: duration,
            title: "\(title) against \(target.urls.map(\.text).joined(separator: ", "))")
        run.plateau = plateau
        let count = try processCount(for: players)
        let stop = await StopRequest.watch()
        let progress = LoadProgress()
        if let worker {
            run.options.share = TableShare(number: worker, of: count)
            let own = try await run.run(isStopped: { stop.isMade }) {
                LoadWorkers.send(WorkerMessage($0))
            }
            return LoadWorkers.send(WorkerMessage(own))
        }
        let outcome =
            count == 1
            ? try await run.run(isStopped: { stop.isMade }) { progress.show($0) }
            : try await LoadWorkers.run(count, title: run.title, stop: stop, progress: progress)
        progress.end()
        try report.conclude(outcome)
    }

    private func endpoints(_ urls: [LoadTarget]) async throws -> [Endpoint] {
        // A worker's check could be refused because of the other workers' players.
        let checked: [SocketAddress?] =
            worker != nil ? [] : sources.isEmpty ? [nil] : sources.map(Optional.some)
        var endpoints: [Endpoint] = []
        for url in urls { endpoints.append(try await target.endpoint(url, checkedFrom: checked)) }
        return endpoints
    }

    private func processCount(for players: Int) throws(Failure) -> Int {
        let allowed = DescriptorLimit.raise(to: players + Self.ownDescriptors)
        let each = allowed - Self.ownDescriptors
        guard each * (processes ?? Self.processesMax) >= players else {
            throw Failure(
                .failed,
                "\(players) players need \(players + Self.ownDescriptors) descriptors; \(allowed) are allowed to each process"
            )
        }
        return processes ?? (players + each - 1) / each
    }
}
