import CKernel
import Glibc
import Platform

/// The process that is to replace this one: the same path and arguments, and the same log.
///
/// It is not a child of this process. systemd does not wait for a main process that was another's
/// child when it was named, so `systemctl stop` would kill it without a drain.
struct NewProcess: Sendable {
    private(set) var pid: pid_t = 0
    private var group: pid_t = 0

    /// - Parameters:
    ///   - variables: added to the environment of this process.
    ///   - input: becomes its standard input.
    init(variables: [String], input: CInt) throws(Failure) {
        let program = String(cString: hokmd_program_path())
        let environment = (EnvironmentVariables.assignments + variables).map { strdup($0) } + [nil]
        defer { for text in environment { free(text) } }
        let error = hokmd_spawn_detached(
            program, hokmd_arguments(), environment, input, &pid, &group)
        guard error == 0 else {
            throw Failure(.failed, "cannot start \(program): \(SystemError(number: error))")
        }
    }

    var hasEnded: Bool {
        // A sandbox may hide other processes in /proc.
        ProcessStatus(of: pid)?.isExiting ?? (kill(pid, 0) != 0)
    }

    /// Sends a signal to the process and its children. Call it at most once.
    func end(with signal: CInt) {
        kill(-group, signal)
        waitpid(group, nil, 0)
    }
}
