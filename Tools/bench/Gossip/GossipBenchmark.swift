import ArgumentParser
import Load

/// Starts servers on this machine, removes one, and measures how fast the others react.
struct GossipBenchmark: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "gossip", abstract: "Measures gossip between real processes.")

    enum Scenario: String, CaseIterable, ExpressibleByArgument {
        case idle, leave, kill
    }

    @Argument(help: "What to measure after the start, in this order.")
    var scenarios: [Scenario] = [.leave, .kill]

    @Option(help: "The hokmd program.")
    var binary: String = "artifacts/hokmd"

    @Option(help: "The number of nodes.")
    var nodes: Int = 20

    @Option(help: "How often to start a cluster and measure it.", transform: positiveCount)
    var rounds: Int = 3

    @Option(help: "How long `idle` measures.", transform: positiveCount)
    var seconds: Int = 40

    func validate() throws {
        guard nodes >= scenarios.count + 3 else {
            throw ValidationError("these scenarios need at least \(scenarios.count + 3) nodes")
        }
    }

    func run() async throws {
        var samples: [String: [Double]] = [:]
        for _ in 0..<rounds {
            defer { ChildProcess.killAll() }
            var round = try await GossipRound(binary: binary, count: nodes)
            for scenario in scenarios {
                switch scenario {
                case .idle: try await round.measureIdle(seconds: seconds)
                case .leave: try await round.measureLeave()
                case .kill: try await round.measureKill()
                }
            }
            samples.merge(round.samples, uniquingKeysWith: +)
        }
        for (name, values) in samples.sorted(by: { $0.key < $1.key }) {
            let sorted = values.sorted()
            printLine(
                "\(name): p50=\(twoDecimals(sorted[sorted.count / 2]))",
                "max=\(twoDecimals(sorted[sorted.count - 1])) n=\(sorted.count)")
        }
    }
}
