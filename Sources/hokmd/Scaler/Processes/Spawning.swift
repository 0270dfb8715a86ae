internal import Glibc

/// Starts a program in a session of its own. The program inherits no open files and the default
/// handling of every signal.
struct Spawning {
    /// A path, or a name that is searched in PATH.
    var program: String
    /// The name by which `ps` shows the process; nil for `program`.
    var name: String?
    /// The arguments, without the program's name.
    var arguments: [String]
    /// The environment, as `NAME=value`. Nothing else is inherited from this process.
    var environment: [String]
    /// Descriptors of this process that become the program's 0, 1 and 2; nil for /dev/null.
    var input: CInt?
    var output: CInt?
    var errors: CInt?

    /// Starts the program and returns its process id. The caller has to wait for its end, through
    /// `ChildProcesses`.
    func start() throws(SystemFailure) -> pid_t {
        try ChildProcesses.start(spawn)
    }

    private func spawn() throws(SystemFailure) -> pid_t {
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        for (target, source) in [(CInt(0), input), (1, output), (2, errors)] {
            if let source {
                posix_spawn_file_actions_adddup2(&actions, source, target)
            } else {
                posix_spawn_file_actions_addopen(&actions, target, "/dev/null", O_RDWR, 0)
            }
        }
        for descriptor in Self.openDescriptors where descriptor > 2 {
            posix_spawn_file_actions_addclose(&actions, descriptor)
        }

        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        var signals = sigset_t()
        sigemptyset(&signals)
        posix_spawnattr_setsigmask(&attributes, &signals)
        sigfillset(&signals)
        posix_spawnattr_setsigdefault(&attributes, &signals)
        let flags = Self.newSession | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF
        posix_spawnattr_setflags(&attributes, Int16(flags))

        let words = ([name ?? program] + arguments).map { strdup($0) } + [nil]
        let variables = environment.map { strdup($0) } + [nil]
        defer { for word in words + variables { free(word) } }
        var pid: pid_t = 0
        let failure = posix_spawnp(&pid, program, &actions, &attributes, words, variables)
        guard failure == 0 else { throw SystemFailure(failure) }
        return pid
    }

    /// POSIX_SPAWN_SETSID of spawn.h, which Glibc's Swift module lacks.
    private static let newSession: CInt = 0x80

    /// The open descriptors of this process. One that is opened during this call has O_CLOEXEC,
    /// except for a moment a pipe that `pipe` is creating.
    private static var openDescriptors: [CInt] {
        guard let folder = opendir("/proc/self/fd") else { return [] }
        defer { closedir(folder) }
        var descriptors: [CInt] = []
        while let entry = readdir(folder) {
            let number = withUnsafeBytes(of: entry.pointee.d_name) { name in
                CInt(String(decoding: name.prefix { $0 != 0 }, as: UTF8.self))
            }
            if let number { descriptors.append(number) }
        }
        return descriptors
    }

    /// Creates a pipe whose ends children don't inherit. Glibc's Swift module lacks `pipe2`.
    static func pipe() throws(SystemFailure) -> (read: CInt, write: CInt) {
        var ends: [CInt] = [0, 0]
        guard Glibc.pipe(&ends) == 0 else { throw .last }
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        return (ends[0], ends[1])
    }

    /// The given environment variables of this process, as far as they are set.
    static func inherited(_ names: [String]) -> [String] {
        names.compactMap { name in getenv(name).map { "\(name)=\(String(cString: $0))" } }
    }
}
