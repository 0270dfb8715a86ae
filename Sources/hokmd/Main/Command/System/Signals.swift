import Glibc
import Logging
import UnixSignals

/// Handles the node's signals: the first SIGTERM or SIGINT stops the node in order, a second one
/// ends the process at once, and SIGHUP reloads the configuration.
struct Signals: Sendable {
    private let sequence: UnixSignalsSequence
    private let log: Logger

    /// Sets how this process treats some signals, regardless of what its parent process had set.
    /// Must be called before anything else, even before the first log line.
    ///
    /// SIGPIPE and SIGXFSZ are ignored. So a closed log, or a file that has reached the process's
    /// size limit, causes a write error like a full disk, and does not end the process. SIGCHLD
    /// gets its default action, because a process that ignores it can't wait for its children.
    static func prepare() {
        signal(SIGPIPE, SIG_IGN)
        signal(SIGXFSZ, SIG_IGN)
        signal(SIGCHLD, SIG_DFL)
    }

    /// From now on, these signals no longer end the process by themselves. They wait for `run`.
    init(log: Logger) async {
        sequence = await UnixSignalsSequence(trapping: .sigterm, .sigint, .sighup)
        self.log = log
    }

    /// Handles signals until its task is cancelled.
    ///
    /// - Parameters:
    ///   - reload: called for each SIGHUP.
    ///   - stop: called for the first SIGTERM or SIGINT, with the signal.
    func run(reload: @Sendable () async -> Void, stop: @Sendable (UnixSignal) async -> Void) async {
        var stopping = false
        for await signal in sequence {
            if signal == .sighup {
                await reload()
            } else if stopping {
                log.warning("stopped at once", metadata: ["signal": "\(signal)"])
                ProcessExit.now(code: 128 + (signal == .sigint ? SIGINT : SIGTERM))
            } else {
                stopping = true
                log.info("stopping", metadata: ["signal": "\(signal)"])
                await stop(signal)
            }
        }
    }
}
