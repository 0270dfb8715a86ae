import ArgumentParser
import Core
import Gossip
import Load
import NIOCore
import NIOPosix
import Platform
import YAML

/// `hokmd load`: load tests with simulated players, which use the players' public protocol.
struct LoadCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "load",
        abstract: "Runs load tests with simulated players.",
        discussion: """
            A referee that shares no code with the game checks the messages of every table. Exits \
            with 0 if the test passed, 1 if a limit was exceeded or the referee found a fault, and \
            69 if no hokmd server answers. Ctrl-C ends a run early and prints its report.

            The report has three latencies, to three significant digits: connecting, including \
            TLS; getting a seat; and the time from a move until each player sees it, including \
            failovers. A room is lost, with all its moves, if the cluster ends it or refuses its \
            tokens during the match, or if no player can resume at the end. By default one lost \
            room or closed socket fails the test.

            Set SSL_CERT_FILE to trust other certificate authorities for wss. If --think is a \
            single time, players wait between 0.5 and 1.5 times as long. --json has a sample for \
            each second, with the latencies of the slowest process. Progress goes to standard \
            error.
            """,
        subcommands: [
            LoadRampCommand.self, LoadBurstCommand.self, LoadTriggersCommand.self,
            LoadContinuityCommand.self,
        ])
}

/// `hokmd load ramp`: adds players gradually.
struct LoadRampCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "ramp", abstract: "Adds players gradually.")

    @Option(help: "The first and the last number of players, as in 10-1000; at most 1000000.")
    var players: PlayersArgument

    @Option(help: "The time over which players are added.")
    var duration = TimeArgument(.seconds(600))

    @Option(help: "How long all players continue after the ramp.")
    var plateau = TimeArgument(.zero)

    @OptionGroup var crowd: CrowdOptions

    func run() async throws {
        let range = players.range
        try await crowd.run(
            .ramp(range), players: range.upperBound, duration: duration.amount,
            plateau: plateau.amount,
            title:
                "ramp: \(range.lowerBound) to \(range.upperBound) players within \(duration.duration.text)"
        )
    }
}

/// `hokmd load burst`: adds all players at once.
struct LoadBurstCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "burst", abstract: "Adds all players at once.")

    @Option(help: "The number of players.")
    var size: Int

    @Option(help: "How long the test runs.")
    var duration = TimeArgument(.seconds(60))

    @OptionGroup var crowd: CrowdOptions

    func validate() throws {
        try requireOption("--size", size, in: 1...PlayersArgument.playersMax)
    }

    func run() async throws {
        try await crowd.run(
            .burst(size), players: size, duration: duration.amount,
            title: "burst: \(size) players at once for \(duration.duration.text)")
    }
}

extension TargetOptions {
    /// Resolves the address and checks that a hokmd server answers there. Throws a `Failure` if
    /// none does.
    func endpoint(_ url: LoadTarget, checkedFrom sources: [SocketAddress?] = [nil]) async throws
        -> Endpoint
    {
        let address = url.address
        let found = try? await NIOThreadPool.singleton.runIfActive { address.seed.resolved() }
        let secure =
            url.isSecure ? try LoadTLS.secure(host: address.host, insecure: insecure) : nil
        var failure = Failure(.unavailable, "cannot connect to \(url.text): no such host")
        for resolved in (found ?? []).compactMap(\.socketAddress) {
            let endpoint = Endpoint(
                address: resolved, authority: address.text, basePath: url.basePath, secure: secure)
            guard let refusal = try await refusal(of: endpoint, from: sources) else {
                return endpoint
            }
            failure = Failure(.unavailable, "no hokmd player port at \(url.text)\(refusal)")
        }
        throw failure
    }

    private func refusal(of endpoint: Endpoint, from sources: [SocketAddress?]) async throws
        -> String?
    {
        for source in sources {
            guard
                case .refused(let reason) = try await endpoint.probe(
                    from: source, within: .seconds(10))
            else { continue }
            let origin = source?.ipAddress.map { " from \($0)" } ?? ""
            return "\(origin): \(reason)"
        }
        return nil
    }
}
