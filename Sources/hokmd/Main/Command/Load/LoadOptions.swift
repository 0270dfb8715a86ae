import ArgumentParser
import JSON
import Load
import NIOCore

/// Options for the simulated players, common to all load tests.
struct PlayOptions: ParsableArguments {
    @Flag(help: "Seat one player at each table, and server bots on the other seats.")
    var bots = false

    @Option(
        parsing: .upToNextOption,
        help: ArgumentHelp("Play by these house rules.", valueName: "rule"))
    var houseRules: [HouseRule] = []

    @Option(help: "The seed of the players' moves and times; random by default.")
    var seed: UInt64?

    /// Points that win a match. It has no option, because operators test the server and not the
    /// match.
    private static let target = 7

    var playersAtATable: Int { bots ? 1 : houseRules.seats }

    func validate() throws {
        guard !houseRules.contains(.twoPlayers) || !houseRules.contains(.threePlayers) else {
            throw ValidationError("--house-rules takes two-players or three-players, not both")
        }
    }

    func options(think: ThinkArgument) -> SimulatedClients.Options {
        var options = SimulatedClients.Options()
        options.players = playersAtATable
        options.houseRules = houseRules
        options.think = think.bounds
        options.target = Self.target
        options.seed = seed ?? UInt64.random(in: 0...UInt64(UInt32.max))
        options.connectTimeMax = .seconds(10)
        return options
    }
}

extension HouseRule: ExpressibleByArgument {}

/// Options for the server that a load test connects to.
struct TargetOptions: ParsableArguments {
    @Option(
        name: .customLong("url"),
        help:
            "The ws:// or wss:// URL; repeatable. With a base-path, give the path up to /v1/play.")
    var urls = [LoadTarget(HostPort(host: "127.0.0.1", port: 8080))]

    @Flag(help: "With wss: accept any certificate.")
    var insecure = false

    @Option(help: "How long a player waits before a move: TIME, or TIME..TIME.")
    var think = ThinkArgument(DurationRange(.seconds(1), .seconds(1)))

    func validate() throws {
        guard urls.contains(where: \.isSecure) || !insecure else {
            throw ValidationError("--insecure needs a wss:// URL")
        }
    }
}

/// Options for the limits that a test must keep, and for its report.
struct ReportOptions: ParsableArguments {
    @Option(
        name: .customLong("max-p99"),
        help: "Fail if the 99th percentile from a move to its event exceeds this time.")
    var p99Max: TimeArgument?

    @Option(
        name: .customLong("max-lost"),
        help: "Fail if more than this many acknowledged moves or rooms are lost.")
    var lostMax = 0

    @Option(
        name: .customLong("max-closed"),
        help: "Fail if the server closes more than this many players' sockets.")
    var closedMax = 0

    @Flag(help: "Print the report as JSON.")
    var json = false

    @Option(help: ArgumentHelp("Write an SVG chart of the run to this file.", valueName: "FILE"))
    var plot: String?

    func validate() throws {
        guard lostMax >= 0, closedMax >= 0 else {
            throw ValidationError("--max-lost and --max-closed must not be negative")
        }
    }

    /// Prints the report and writes the plot. Throws a `Failure` if a limit was exceeded.
    func conclude(_ report: LoadReport) throws(Failure) {
        var bounds = LoadReport.Bounds()
        bounds.p99Max = p99Max?.amount
        bounds.lostMax = lostMax
        bounds.closedMax = closedMax
        let failures = report.failures(bounds)
        print(
            json
                ? report.json(bounds).description
                : LoadScreen(report: report, bounds: bounds).lines(.standardOutput)
                    .joined(separator: "\n"))
        if let plot {
            let chart = LoadPlot(title: report.title, samples: report.statistics.samples)
            try TextFile.write(chart.svg, to: plot)
        }
        guard failures.isEmpty else {
            throw Failure(.failed, "failed: " + failures.joined(separator: "; "))
        }
    }
}
