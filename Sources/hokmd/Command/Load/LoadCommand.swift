import ArgumentParser
import Load
import NIOCore
import NIOPosix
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

            The report times, to three digits, the connection with TLS, the request for a seat, \
            and each move until each player sees it, failovers included. A room is lost, with all \
            its moves, if the cluster ends it or refuses its tokens during the match, or if no \
            player can resume at the end. By default one lost room or closed socket fails the \
            test.

            SSL_CERT_FILE names other authorities for wss. One --think time stands for half to \
            one and a half times of it. --json has a sample for each second. Progress goes to \
            standard error.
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

    @Option(help: "The first and the last number of players, as in 10-1000; at most 100000.")
    var players: PlayersArgument

    @Option(help: "The time over which players are added.")
    var duration = TimeArgument(.seconds(600))

    @Option(help: "How long all players continue after the ramp.")
    var plateau = TimeArgument(.zero)

    @OptionGroup var target: TargetOptions
    @OptionGroup var play: PlayOptions
    @OptionGroup var report: ReportOptions

    func run() async throws {
        let range = players.range
        let title =
            "ramp: \(range.lowerBound) to \(range.upperBound) players within "
            + "\(duration.duration.text) against \(target.url.text)"
        var run = LoadRun(
            .ramp(range), at: try await target.endpoint(),
            options: play.options(think: target.think),
            duration: duration.amount, title: title)
        run.plateau = plateau.amount
        try await run.carryOut(players: range.upperBound, report)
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

    @OptionGroup var target: TargetOptions
    @OptionGroup var play: PlayOptions
    @OptionGroup var report: ReportOptions

    func validate() throws {
        guard (1...PlayersArgument.playersMax).contains(size) else {
            throw ValidationError("--size must be from 1 to \(PlayersArgument.playersMax)")
        }
    }

    func run() async throws {
        let title =
            "burst: \(size) players at once for \(duration.duration.text) against "
            + target.url.text
        let run = LoadRun(
            .burst(size), at: try await target.endpoint(),
            options: play.options(think: target.think),
            duration: duration.amount, title: title)
        try await run.carryOut(players: size, report)
    }
}

extension TargetOptions {
    /// Resolves the address and checks that a hokmd server answers there. Throws a `Failure` if
    /// none does.
    func endpoint() async throws -> Endpoint {
        let address = url.address
        let resolved = try? await NIOThreadPool.singleton.runIfActive {
            try SocketAddress.makeAddressResolvingHost(address.host, port: address.port)
        }
        guard let resolved else {
            throw Failure(.unavailable, "cannot connect to \(url.text): no such host")
        }
        let secure =
            url.isSecure ? try LoadTLS.secure(host: address.host, insecure: insecure) : nil
        let endpoint = Endpoint(
            address: resolved, authority: address.text, basePath: url.basePath, secure: secure)
        let loop = NIOSingletons.posixEventLoopGroup.next()
        if case .refused(let reason) = try await endpoint.probe(within: .seconds(10), on: loop) {
            throw Failure(.unavailable, "no hokmd player port at \(url.text): \(reason)")
        }
        return endpoint
    }
}

extension LoadRun {
    /// Descriptors that the test needs besides its players' sockets.
    private static let ownDescriptors = 256

    fileprivate func carryOut(players: Int, _ options: ReportOptions) async throws {
        let needed = players + Self.ownDescriptors
        let descriptors = DescriptorLimit.raise(to: needed)
        guard descriptors >= needed else {
            throw Failure(
                .failed, "\(players) players need \(needed) descriptors; \(descriptors) are allowed"
            )
        }
        let (stop, progress) = (await StopRequest.watch(), LoadProgress())
        let report = try await run(isStopped: { stop.isMade }) { progress.show($0) }
        progress.end()
        try options.conclude(report)
    }
}
