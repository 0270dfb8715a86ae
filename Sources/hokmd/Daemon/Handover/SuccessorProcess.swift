import CKernel
import Glibc

/// The process that is to replace this one: the same path and arguments, and the same log.
///
/// It is not a child of this process. systemd does not wait for a main process that was another's
/// child when it was named, so `systemctl stop` would kill it without a drain.
struct SuccessorProcess: Sendable {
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

    /// `PF_EXITING` among the flags in /proc/PID/stat. The kernel sets it before it closes the
    /// sockets of a process.
    private static let exitingFlag = 4

    var hasEnded: Bool {
        guard let status = try? TextFile.read("/proc/\(pid)/stat") else {
            // A sandbox may hide other processes in /proc.
            return kill(pid, 0) != 0
        }
        let fields = status.split(separator: UInt8(ascii: ")")).last ?? []
        let flags = String(decoding: fields, as: UTF8.self).split(separator: " ").dropFirst(6).first
        return flags.flatMap { Int($0) }.map { $0 & Self.exitingFlag != 0 } ?? false
    }

    /// Sends a signal to the process and its children. Call it at most once.
    func end(with signal: CInt) {
        kill(-group, signal)
        waitpid(group, nil, 0)
    }
}
