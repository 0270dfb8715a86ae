import Glibc
import Gossip
import Logging
import Monitoring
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
    let certificates: Certificates
    let alarms: AlarmBoard
    let scaler: ScalerRuntime?

    private static func summary(ofWaiting options: [String]) -> String {
        "The change of \(options.joined(separator: ", ")) takes effect only after a restart"
    }

    func run() {
        // Also needed if the configuration is refused: logrotate(8) sends SIGHUP after it has
        // renamed the log.
        audit.log?.reopenIfNeeded()
        var problem: String?
        do {
            let waiting = try apply(read())
            alarms.post(
                .restartNeeded, waiting.isEmpty ? nil : Self.summary(ofWaiting: waiting) + ".")
            if !waiting.isEmpty {
                log.warning(
                    "changed, and in force after a restart only",
                    metadata: ["options": "\(waiting.joined(separator: ","))"])
                problem = Self.summary(ofWaiting: waiting) + ": systemctl restart hokmd"
            }
        } catch {
            log.error("reload refused", metadata: ["reason": "\(Failure.reason(of: error))"])
            problem = "The node has refused the configuration; hokmd check names the reason"
        }
        scaler?.reload()
        ReloadOutcome.report(problem)
    }

    /// - Returns: the changed options that need a restart.
    private func apply(_ new: Settings) throws(Failure) -> [String] {
        let keyring = try KeyFile.keyring(of: new)
        if new.keyFile != nil, new.keyFile == settings.keyFile { gossip.setKeyring(keyring) }
        output.level = new.logLevel
        scaler?.setDryRun(new.dryRun)
        certificates.reload()
        log.notice("reloaded", metadata: ["log-level": "\(new.logLevel.text)"])
        // A running node needs no seeds, and a further server's seeds follow the main node.
        let harmless: [PartialKeyPath<Settings>] = [\.logLevel, \.dryRun, \.join]
        return Settings.table.filter {
            !harmless.contains(where: $0.sets) && $0.texts(new) != $0.texts(settings)
        }.map(\.name)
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
