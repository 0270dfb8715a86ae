internal import Glibc
internal import Synchronization

/// The child processes that this program started and has yet to wait for.
///
/// The first process of a container also becomes the parent of every process there that lost its
/// own, and has to wait for those: otherwise they stay as zombies and use up the container's
/// process numbers. It must not wait for the others, since the code that started them needs their
/// exit status.
package enum ChildProcesses {
    private struct State {
        /// Calls of `start` that have not returned: a child may exist that `running` lacks.
        var starting = 0
        var running: Set<pid_t> = []
    }

    private static let state = Mutex(State())

    /// Registers the child that `spawn` starts. The lock is not held meanwhile: a program on a
    /// network disk can take long to start.
    static func start(_ spawn: () throws(SystemError) -> pid_t) throws(SystemError) -> pid_t {
        state.withLock { $0.starting += 1 }
        do throws(SystemError) {
            let pid = try spawn()
            state.withLock { state in
                state.starting -= 1
                state.running.insert(pid)
            }
            return pid
        } catch {
            state.withLock { $0.starting -= 1 }
            throw error
        }
    }

    /// The status of a child that has ended, as waitpid(2) stores it; nil while it runs. Only the
    /// first call after the end returns it.
    package static func status(of pid: CInt) -> CInt? {
        // Under the lock, since the kernel may give the number to another child as soon as this one
        // is gone.
        state.withLock { state in
            var status: CInt = 0
            guard waitpid(pid, &status, WNOHANG) == pid else { return nil }
            state.running.remove(pid)
            return status
        }
    }

    /// Blocks until the child has ended, and returns its status.
    @discardableResult
    package static func waitForEnd(of pid: CInt) -> CInt? {
        var information = siginfo_t()
        while waitid(P_PID, id_t(pid), &information, WEXITED | WNOWAIT) < 0, errno == EINTR {}
        return status(of: pid)
    }

    /// Waits for the ended children that this program did not start. Does not block.
    package static func reapOrphans() {
        var information = siginfo_t()
        let flags = WEXITED | WNOHANG | WNOWAIT
        guard waitid(P_ALL, 0, &information, flags) == 0, information.si_signo == SIGCHLD else {
            return
        }
        let ended = try? ProcessStatus.allIDs().filter { pid in
            ProcessStatus(of: pid).map { $0.isZombie && $0.parent == getpid() } ?? false
        }
        reapOrphans(among: ended ?? [])
    }

    package static func reapOrphans(among ended: [CInt]) {
        state.withLock { state in
            guard state.starting == 0 else { return }
            var status: CInt = 0
            for pid in ended where !state.running.contains(pid) { waitpid(pid, &status, WNOHANG) }
        }
    }
}

/// How a process ended.
package enum ProcessEnding: Equatable, Sendable {
    case exit(CInt)
    case signal(CInt)

    /// - Parameter status: as waitpid(2) stores it.
    package init(status: CInt) {
        let signal = status & 0x7F
        self = signal == 0 ? .exit(status >> 8 & 0xFF) : .signal(signal)
    }
}
