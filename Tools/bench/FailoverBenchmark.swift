import ArgumentParser
import Load
import Mocks
import NIOCore

/// Starts 2 balancers and 3 servers, lets 200 players play, and measures the pauses that faults
/// cause. `drain` and `join` use 1,500 rooms with one player each, so that a server has 500.
struct FailoverBenchmark: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "failover", abstract: "Injects faults into a cluster of real processes.")

    enum Scenario: String, CaseIterable, ExpressibleByArgument {
        case kill, havoc, drain, join, sleep, restart, cut
    }

    @Argument(help: "The faults to inject, each into a new cluster. `cut` needs root.")
    var scenarios: [Scenario] = [.kill, .drain, .join, .sleep, .restart, .cut]

    @Option(help: "The hokmd program.")
    var binary: String = "artifacts/hokmd"

    @Option(help: "The number of faults of `kill` and `havoc`.", transform: positiveCount)
    var count: Int = 100

    @Option(help: "Multiplies the nodes' timers and the pauses. Results stay in real time.")
    var timeScale: Double = 1

    @Flag(help: "Print the nodes' logs of each kill after which the new view took long.")
    var logSlow: Bool = false

    func validate() throws {
        guard timeScale > 0 else { throw ValidationError("--time-scale must be above 0") }
    }

    func run() async throws {
        for scenario in scenarios {
            let name = scenario.rawValue
            switch scenario {
            case .kill: try await runWithFullTables(name, killServers)
            case .havoc: try await runWithFullTables(name, havoc)
            case .sleep: try await runWithFullTables(name, suspend)
            case .cut: try await runWithFullTables(name, network: VirtualNetwork(), cut)
            case .restart: try await runWithFullTables(name, restartAll)
            case .drain: try await runWithManyRooms(name, drain)
            case .join: try await runWithManyRooms(name, join)
            }
        }
    }

    private func runWithFullTables(
        _ name: String, network: VirtualNetwork? = nil,
        _ body: (Storm) async throws -> Void
    ) async throws {
        var options = SimulatedClients.Options()
        options.tables = 50
        options.players = 4
        try await run(name, options, network, body)
    }

    private func runWithManyRooms(
        _ name: String, _ body: (Storm) async throws -> Void
    ) async throws {
        var options = SimulatedClients.Options()
        options.tables = 1_500
        options.players = 1
        options.think = .seconds(2)...(.seconds(4))
        try await run(name, options, nil, body)
    }

    private func run(
        _ name: String, _ options: SimulatedClients.Options,
        _ network: VirtualNetwork?,
        _ body: (Storm) async throws -> Void
    ) async throws {
        var options = options
        options.seed = UInt64.random(in: 0...UInt64(UInt32.max))
        printLine("\(name): seed=\(options.seed)")
        let level = logSlow ? ["--log-level", "debug"] : []
        let think = options.players == 1 ? ["--bot-think", "200ms..800ms"] : []
        let fleet = try await Fleet(
            binary: binary, network: network, flags: think + level, timeScale: timeScale)
        var hasFailed = false
        do {
            try await fleet.start(balancers: 2, servers: 3)
            let clients = try await SimulatedClients(options)
            try await clients.setEndpoints(of: fleet.balancers)
            try await clients.startPlaying(within: .minutes(2))
            try await body(Storm(fleet, clients, seed: options.seed))
            try await reportCopies(name, fleet)
            report(name, try await clients.finish())
        } catch {
            printLine("\(name): \(error)\n\(fleet.tail(30))")
            hasFailed = true
        }
        for error in fleet.loggedErrors.prefix(20) { printLine(error) }
        try await fleet.end()
        if hasFailed { throw ExitCode.failure }
    }

    /// Reports what the moves cost on the links between those servers that still run.
    private func reportCopies(_ name: String, _ fleet: Fleet) async throws {
        // In a virtual network, the admin ports are out of reach.
        guard fleet.network == nil else { return }
        var copies = 0.0
        var bytes = 0.0
        var whole = 0.0
        for server in fleet.servers {
            copies += try await server.total("hokmd_replication_copies_total") ?? 0
            bytes += try await server.total("hokmd_replication_bytes_total") ?? 0
            whole += try await server.total("hokmd_replication_whole_copies_total") ?? 0
        }
        guard copies > 0 else { return }
        printLine(
            "\(name): copies=\(Int(copies)) of which whole=\(Int(whole))",
            "bytes a copy in the mean: \((bytes / copies * 10).rounded() / 10)")
    }

    private func report(_ name: String, _ statistics: ClientStatistics) {
        printLine(
            "\(name): moves=\(statistics.moves) lost=\(statistics.lostMoves.count)",
            "closed=\(statistics.closedSockets.count) faults=\(statistics.faults.count)",
            "unexpected=\(statistics.unexpectedMessages.count) ended-rooms=\(statistics.endedRooms.count)",
            "matches=\(statistics.matches) waiting=\(statistics.waitingNotices)",
            "unchecked-states=\(statistics.uncheckedStates)")
        if !statistics.resumeTimes.isEmpty {
            printLine(
                "\(name): resumed by another balancer after \(Spread(statistics.resumeTimes))")
        }
        for problem in statistics.problems.prefix(20) { printLine("\(name): \(problem)") }
    }

    // MARK: Faults

    private func killServers(_ storm: Storm) async throws {
        var stalls: [TimeAmount] = []
        var views: [TimeAmount] = []
        for number in 1...count {
            try await pause(storm.fleet.amount(.milliseconds(.random(in: 200...600))))
            let disruption = try await storm.killServer()
            try await storm.waitForVoters()
            stalls += disruption.stalls
            views.append(disruption.view)
            if logSlow, disruption.view > .milliseconds(400) { printLine(storm.fleet.tail(60)) }
            if count <= 20 {
                printLine(
                    "kill: view \(Spread([disruption.view])) stalls \(Spread(disruption.stalls))")
            }
            if number % 10 == 0 || number == count {
                printLine("kill: \(number) kills, stall per affected room \(Spread(stalls))")
                printLine("kill: \(number) kills, until the view \(Spread(views))")
            }
        }
    }

    private func havoc(_ storm: Storm) async throws {
        var stalls: [Storm.CombinedFault: [TimeAmount]] = [:]
        for number in 1...count {
            let (what, disruption) = try await storm.injectCombinedFault()
            stalls[what, default: []] += disruption.stalls
            if disruption.recovery > .seconds(5) { report("havoc \(what)", disruption) }
            guard number % 10 == 0 || number == count else { continue }
            for (what, times) in stalls { printLine("havoc: \(number): \(what) \(Spread(times))") }
        }
    }

    private func suspend(_ storm: Storm) async throws {
        for _ in 0..<3 { report("sleep", try await storm.suspendServer(for: .seconds(10))) }
    }

    private func cut(_ storm: Storm) async throws {
        guard let network = storm.fleet.network else { return }
        for _ in 0..<3 { report("cut", try await storm.cutServer(network, for: .seconds(6))) }
    }

    private func report(_ name: String, _ disruption: Storm.Disruption) {
        printLine("\(name): stall per affected room \(Spread(disruption.stalls))")
        let times = [disruption.view, disruption.recovery].map {
            "\($0.nanoseconds / 1_000_000) ms"
        }
        printLine("\(name): view after \(times[0]), whole again \(times[1]) after its end")
    }

    private func restartAll(_ storm: Storm) async throws {
        let start = NIODeadline.now()
        try await storm.restartAll()
        let end = NIODeadline.now()
        let stalls = try await storm.clients.statistics.stalls(from: start, to: end)
        printLine(
            "restart: \((end - start).nanoseconds / 1_000_000_000) s, stalls \(Spread(stalls))")
    }

    private func drain(_ storm: Storm) async throws {
        let (time, stalls) = try await storm.drainServer()
        printLine("drain: took \(time.nanoseconds / 1_000_000) ms")
        printLine(
            "drain: longest wait for an answer, of rooms with one of 20 ms or more: \(Spread(stalls))"
        )
    }

    private func join(_ storm: Storm) async throws {
        let (time, stalls) = try await storm.addServer()
        printLine("join: took \(time.nanoseconds / 1_000_000) ms")
        printLine(
            "join: longest wait for an answer, of rooms with one of 20 ms or more: \(Spread(stalls))"
        )
    }
}
