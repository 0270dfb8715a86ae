import ArgumentParser

/// The benchmark program. docs/benchmarks.md has the results of each subcommand.
@main
struct Bench: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "hokmd-bench", abstract: "Measures parts of hokmd, and whole clusters.",
        subcommands: [
            BotsBenchmark.self, EchoBenchmark.self, FailoverBenchmark.self, GameBenchmark.self,
            GossipBenchmark.self, LinkBenchmark.self, PlacementBenchmark.self, PolicyBenchmark.self,
            SiteBenchmark.self, TLSEchoServer.self,
        ])
}
