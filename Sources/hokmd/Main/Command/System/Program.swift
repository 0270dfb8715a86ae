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
        let program = Spawning(
            program: words[0], arguments: Array(words.dropFirst()),
            environment: EnvironmentVariables.assignments, input: STDIN_FILENO, output: output,
            errors: STDERR_FILENO, leads: .nothing)
        let pid: CInt
        do { pid = try program.start() } catch { throw Failure(.failed, "\(words[0]): \(error)") }
        guard ChildProcesses.waitForEnd(of: pid) == 0 else {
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
