import Glibc
import NIOCore
import NIOPosix
import Platform

/// Runs another program for a command.
enum Program {
    /// The program shares this terminal, so it can ask questions and gets Ctrl-C.
    static func run(_ words: [String]) throws(Failure) { try run(words, output: STDOUT_FILENO) }

    /// What the program prints, which must fit into a pipe.
    static func output(_ words: [String]) throws(Failure) -> String {
        let ends = try failing(as: .failed) { try File.pipe() }
        let reader = File(descriptor: ends.read)
        defer { reader.close() }
        do {
            defer { close(ends.write) }
            try run(words, output: ends.write)
        }
        return String(decoding: (try? reader.read(bytesMax: 64 << 10)) ?? [], as: UTF8.self)
    }

    private static func run(_ words: [String], output: CInt) throws(Failure) {
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO)
        let arguments = words.map { strdup($0) } + [nil]
        let variables = EnvironmentVariables.assignments.map { strdup($0) } + [nil]
        defer { for text in arguments + variables { free(text) } }
        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        // Swift's threads block signals. The attributes' mask is empty.
        posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK))
        var pid: pid_t = 0
        var status: CInt = 0
        let error = posix_spawnp(&pid, words[0], &actions, &attributes, arguments, variables)
        guard error == 0 else {
            throw Failure(.failed, "\(words[0]): \(SystemError(number: error))")
        }
        while waitpid(pid, &status, 0) < 0, errno == EINTR {}
        guard status == 0 else {
            throw Failure(.failed, "\(words.prefix(2).joined(separator: " ")) failed")
        }
    }

    /// Blocks a command between two attempts.
    static func pause(_ time: Duration) {
        let loop = NIOSingletons.posixEventLoopGroup.next()
        try? loop.scheduleTask(in: TimeAmount(time)) {}.futureResult.wait()
    }

    static func exists(_ name: String) -> Bool {
        let folders = getenv("PATH").map { String(cString: $0) } ?? "/usr/bin"
        return folders.split(separator: ":").contains { access("\($0)/\(name)", X_OK) == 0 }
    }
}
