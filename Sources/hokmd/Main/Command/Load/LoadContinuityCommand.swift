import ArgumentParser
import Glibc
import Load
import NIOCore
import Platform
import Text

/// `hokmd load continuity`: starts a test cluster, and plays in it while servers are killed,
/// drained, added and scaled.
struct LoadContinuityCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "continuity",
        abstract: "Plays in a test cluster while servers are killed, drained, added and scaled.",
        discussion: """
            Runs 2 balancers, 3 servers and a scaler on free loopback ports. In each round one \
            server is killed and replaced, one is drained, one joins, and the scaler adds two and \
            removes them again. The test fails if an acknowledged move is lost or a player's socket \
            is closed.
            """)

    @Option(help: "The number of players.")
    var players = 40

    @Option(help: "The number of rounds.")
    var rounds = 3

    @Option(help: "How long a player waits before a move: TIME, or TIME..TIME.")
    var think = ThinkArgument(DurationRange(.milliseconds(100), .milliseconds(300)))

    @Flag(
        help: """
            Also cut a server off from the network, with a namespace for each node. Needs root and \
            the command `ip`.
            """)
    var cut = false

    @OptionGroup var play: PlayOptions
    @OptionGroup var report: ReportOptions

    func validate() throws {
        try requireOption("--players", players, in: 1...2_000)
        try requireOption("--rounds", rounds, in: 1...1_000)
    }

    func run() async throws {
        var options = play.options(think: think)
        options.tables = options.tables(for: players)
        options.connectTimeMax = .seconds(1)
        // Makes matches longer than the test. A room whose match is over can't show whether it
        // survives a failure.
        options.target = 25
        let title =
            "continuity: \(players) players, \(Quantities.counted(rounds, "round")) of kill, "
            + "drain, join and scale\(cut ? " and cut" : "")"
        var run = ContinuityRun(binary: try Self.ownBinary(), options: options, title: title)
        run.rounds = rounds
        run.cuts = cut
        let stop = await StopRequest.watch()
        let progress = LoadProgress()
        let outcome: LoadReport
        do {
            outcome = try await run.run(
                isStopped: { stop.isMade }, onSample: { progress.show($0) },
                onProgress: { progress.printLine($0) })
        } catch {
            ChildProcess.killAll()
            throw Failure(.failed, "the test cluster failed: \(error)")
        }
        progress.end()
        try report.conclude(outcome)
    }

    /// The path of this program.
    static func ownBinary() throws(Failure) -> String {
        var buffer = [CChar](repeating: 0, count: Int(PATH_MAX))
        let count = readlink("/proc/self/exe", &buffer, buffer.count - 1)
        guard count > 0 else { throw Failure(.failed, "/proc/self/exe: \(SystemError.last)") }
        return String(decoding: buffer[..<count].map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }
}
