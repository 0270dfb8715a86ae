internal import CKernel
internal import Glibc

/// Starts a program. The program inherits no open files, and has the default handling of every signal.
package struct Spawning {
    /// What the program leads.
    package enum Lead: Sendable {
        /// A session, and so also a process group.
        case session
        case group
        /// The program stays in this process's group, so it can read the terminal and gets Ctrl-C.
        case nothing
    }

    private let program: String
    private let words: [String]
    private let environment: [String]
    private let standardFiles: [CInt?]
    private let lead: Lead

    /// - Parameters:
    ///   - program: a path, or a name that is searched in PATH.
    ///   - name: the name by which `ps` shows the process; nil for `program`.
    ///   - environment: as `NAME=value`. Nothing else is inherited from this process.
    ///   - input: with `output` and `errors`, the program's descriptors 0, 1 and 2; nil for
    ///     /dev/null.
    package init(
        program: String, name: String? = nil, arguments: [String], environment: [String],
        input: CInt? = nil, output: CInt? = nil, errors: CInt? = nil, leads lead: Lead = .session
    ) {
        self.program = program
        self.environment = environment
        self.lead = lead
        words = [name ?? program] + arguments
        standardFiles = [input, output, errors]
    }

    /// Starts the program and returns its process id. The caller has to wait for its end, through
    /// `ChildProcesses`.
    package func start() throws(SystemError) -> CInt {
        try ChildProcesses.start(spawn)
    }

    private func spawn() throws(SystemError) -> pid_t {
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        for (target, source) in zip(CInt(0)...2, standardFiles) {
            if let source {
                posix_spawn_file_actions_adddup2(&actions, source, target)
            } else {
                posix_spawn_file_actions_addopen(&actions, target, "/dev/null", O_RDWR, 0)
            }
        }
        hokmd_spawn_close_from(&actions, 3)

        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        var signals = sigset_t()
        sigemptyset(&signals)
        posix_spawnattr_setsigmask(&attributes, &signals)
        sigfillset(&signals)
        posix_spawnattr_setsigdefault(&attributes, &signals)
        let group: CInt =
            switch lead {
            case .session: Self.newSession
            case .group: POSIX_SPAWN_SETPGROUP
            case .nothing: 0
            }
        let flags = group | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF
        posix_spawnattr_setflags(&attributes, Int16(flags))

        let words = words.map { strdup($0) } + [nil]
        let variables = environment.map { strdup($0) } + [nil]
        defer { for word in words + variables { free(word) } }
        var pid: pid_t = 0
        let failure = posix_spawnp(&pid, program, &actions, &attributes, words, variables)
        guard failure == 0 else { throw SystemError(number: failure) }
        return pid
    }

    /// POSIX_SPAWN_SETSID of spawn.h, which Glibc's Swift module lacks.
    private static let newSession: CInt = 0x80

    /// The given environment variables of this process, as far as they are set.
    package static func inherited(_ names: [String]) -> [String] {
        names.compactMap { name in getenv(name).map { "\(name)=\(String(cString: $0))" } }
    }
}
