internal import ArgumentParser
internal import Core
internal import Glibc
internal import NIOCore
internal import YAML

/// `hokmd upgrade`: makes a balancer of this machine hand its ports to a new process.
struct UpgradeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "upgrade",
        abstract: "Restarts a balancer of this machine without interrupting its players.",
        discussion: """
            The balancer starts a new process from its executable, which reads the configuration \
            and takes over. If that fails, the old process continues and the exit code is 1. The \
            exit code is 69 if no balancer can hand over. Run this as root or as the balancer's \
            user.
            """)

    @Option(help: "The balancer's node name, if several run here.")
    var name: String?

    @Option(help: "The balancer's process ID.")
    var pid: Int32?

    @Option(help: "How long the new process may take to become ready.")
    var timeout = "10s"

    @Flag(
        help:
            "Reload the process of --pid if it can't hand over. Fail if a change needs a restart."
    )
    var orReload = false

    static let timeoutSeconds = 1...600
    /// The time for the steps after the new process is ready, and for an upgrade that runs already.
    private static let answerMargin = TimeAmount.seconds(30)

    func validate() throws {
        if let pid, pid <= 0 { throw ValidationError("--pid must be greater than 0") }
        if orReload, pid == nil { throw ValidationError("--or-reload needs --pid") }
    }

    func run() async throws {
        guard let seconds = Duration(text: timeout).map({ Int($0.components.seconds) }),
            Self.timeoutSeconds.contains(seconds)
        else { throw Failure(.badUsage, "--timeout: '\(timeout)' is not a time from 1s to 10m") }
        do {
            let channel = try balancer()
            // A balancer that refuses this user answers without reading the request.
            try? await channel.send(HandoverMessage(.request) { $0.count(seconds) })
            let deadline = NIODeadline.now() + .seconds(2 * Int64(seconds)) + Self.answerMargin
            print(try await channel.receive(.done, by: deadline).text)
        } catch let failure as Failure {
            guard orReload, let pid else { throw failure }
            guard failure.code == .unavailable else {
                kill(pid, SIGHUP)
                throw failure
            }
            try ReloadOutcome.request(of: pid)
        }
    }

    private func balancer() throws(Failure) -> HandoverChannel {
        let found = try UpgradeSocket.all()
            .filter { [nil, $0.node].contains(name) && [nil, $0.process].contains(pid) }
            .compactMap { socket in socket.connect().map { (socket: socket, channel: $0) } }
        guard let first = found.first else {
            let wanted =
                (name.map { " named \($0)" } ?? "") + (pid.map { " with process ID \($0)" } ?? "")
            throw Failure(
                .unavailable,
                "no balancer\(wanted) runs here; other modes need a restart")
        }
        guard found.count == 1 else {
            let list = found.map { "\($0.socket.node) (\($0.socket.process))" }.joined(
                separator: ", ")
            throw Failure(.badUsage, "select one of these balancers with --name or --pid: \(list)")
        }
        return first.channel
    }
}
