import Glibc
import NIOCore
import Platform

/// The duties of process 1, which hokmd has as the main program of a container.
enum FirstProcess {
    private static var isThisProcess: Bool { getpid() == 1 }

    /// Whether a container ends when this process does: it is process 1, or the child of one of the
    /// small init programs for containers.
    static var endsContainer: Bool {
        guard wasStartedByIt else { return isThisProcess }
        let name = String(File.content("/proc/1/comm").dropLast())
        return ["docker-init", "podman-init", "tini", "catatonit", "dumb-init"].contains(name)
    }

    /// Read at the start, because process 1 also becomes the parent of every orphan.
    private static let wasStartedByIt = getppid() == 1 && getenv(Predecessor.variable) == nil

    /// How often orphans are reaped. A second costs almost nothing, and leaves few zombies even if
    /// a health check runs every second.
    private static let reapInterval = TimeAmount.seconds(1)

    /// Lets SIGTERM and SIGINT end this process until the node handles them.
    ///
    /// The kernel discards signals to process 1 that have no handler (pid_namespaces(7)).
    static func acceptSignals() {
        _ = wasStartedByIt
        guard isThisProcess else { return }
        for number in [SIGTERM, SIGINT] { signal(number) { _exit(128 + $0) } }
    }

    /// Regularly reaps the orphaned processes that process 1 inherits, as long as the event loop
    /// runs.
    static func reapOrphans(on eventLoop: any EventLoop) {
        guard isThisProcess else { return }
        eventLoop.scheduleRepeatedTask(initialDelay: reapInterval, delay: reapInterval) { _ in
            ChildProcesses.reapOrphans()
        }
    }
}
