import ClusterConfiguration
import Glibc
import Gossip
import Logging
import NIOCore
import Platform

/// Reads the configuration again for SIGHUP, and applies what a running node can change.
struct Reloader: Sendable {
    /// Those with which the node has started.
    let settings: Settings
    let read: @Sendable () throws(SettingsError) -> Settings
    let output: LogOutput
    let log: Logger
    let gossip: GossipService
    let audit: AuditTrail
    let configuration: ConfigurationService

    /// The command that has sent the signal waits a second longer.
    private static let editTimeMax = TimeAmount.seconds(2)

    func run() async {
        // Also needed if the configuration is refused: logrotate(8) sends SIGHUP after it has
        // renamed the log.
        audit.log?.reopenIfNeeded()
        await configuration.reload()
        do { try apply(read()) } catch {
            log.error("reload refused", metadata: ["reason": "\(Failure.reason(of: error))"])
            return ReloadOutcome.report(
                "The node has refused the configuration; hokmd check names the reason")
        }
        // A signal to stop must not wait for the quorum.
        Task { await reportOutcome() }
    }

    private func apply(_ new: Settings) throws(Failure) {
        let keyring = try KeyFile.keyring(of: new)
        if new.keyFile != nil, new.keyFile == settings.keyFile { gossip.setKeyring(keyring) }
        output.level = new.logLevel
        log.notice("reloaded", metadata: ["log-level": "\(new.logLevel.text)"])
    }

    private func reportOutcome() async {
        let state = await configuration.state(within: Self.editTimeMax, where: \.isSettled)
        guard let state, state.findings.isEmpty else {
            return ReloadOutcome.report("An edit is not in force; hokmd config names the reason")
        }
        let options = state.awaitingRestart
        let restart = ConfigurationState.restartText(options) + ": systemctl restart hokmd"
        ReloadOutcome.report(options.isEmpty ? nil : restart)
    }
}

/// Tells the command that has sent SIGHUP what became of it, by a datagram to an abstract Unix socket. Any
/// user may take that socket's name, so the text has no value of an option.
enum ReloadOutcome {
    private static let success = "done"
    /// A process in another network namespace can't answer.
    private static let waitMilliseconds: CInt = 3_000

    private static func address(of process: pid_t) -> String { "@hokmd-reload/\(process)" }

    static func report(_ problem: String?) {
        _ = ServiceManager(address: address(of: getpid())).send(problem ?? success)
    }

    /// Sends SIGHUP, and throws unless the whole configuration is in force.
    static func request(of process: pid_t) throws(Failure) {
        let listener = socket(AF_UNIX, CInt(SOCK_DGRAM.rawValue), 0)
        defer { close(listener) }
        let isBound = UnixAddress(address(of: process))?.use { bind(listener, $0, $1) } == 0
        guard kill(process, SIGHUP) == 0 else {
            throw Failure(.failed, "process \(process): \(SystemError.last)")
        }
        var event = pollfd(fd: listener, events: Int16(POLLIN), revents: 0)
        guard isBound, poll(&event, 1, waitMilliseconds) == 1 else { return }
        var bytes = [UInt8](repeating: 0, count: 2_048)
        let count = max(0, recv(listener, &bytes, bytes.count, 0))
        let text = TerminalStyle.clean(String(decoding: bytes[..<count], as: UTF8.self))
        guard text == success else { throw Failure(.failed, text) }
    }
}
