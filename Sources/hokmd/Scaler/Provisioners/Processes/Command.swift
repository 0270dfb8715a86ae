internal import Glibc
internal import NIOPosix
internal import Platform

/// Runs a program with a time limit, and kills it with all processes that it started if it exceeds
/// the limit.
struct Command: Sendable {
    /// The program and its first arguments.
    var words: [String]
    var environment: [String]
    var timeMax: Duration
    /// The most bytes on standard output. More is an error.
    var outputBytesMax = 1 << 20
    /// The most bytes of standard error that are kept.
    var errorBytesMax = 8 << 10

    struct Outcome {
        var ending: ProcessEnding
        var output: [UInt8]
        var errors: [UInt8]

        /// The last line of standard error.
        var lastErrorLine: String? {
            errors.split(separator: UInt8(ascii: "\n")).last.map { line in
                String(decoding: line.prefix(200), as: UTF8.self)
            }
        }
    }

    /// Runs the program until it ends or `timeMax` is over; killing it takes a moment more.
    ///
    /// It has a thread of its own, which mostly waits. So a slow program neither delays other
    /// commands nor keeps this process from exiting.
    func run(_ more: [String]) async throws(ProvisionerError) -> Outcome {
        let thread = NIOThreadPool(numberOfThreads: 1)
        thread.start()
        defer { thread.shutdownGracefully { _ in } }
        do {
            return try await thread.runIfActive { try runBlocking(more) }
        } catch {
            throw error as? ProvisionerError ?? .failed("\(words[0]): \(error)")
        }
    }

    private func runBlocking(_ more: [String]) throws(ProvisionerError) -> Outcome {
        let what = ([words[0]] + more).joined(separator: " ")
        let output: Pipe
        let errors: Pipe
        let pid: pid_t
        do throws(SystemError) {
            output = try Pipe()
            errors = try Pipe()
            pid = try Spawning(
                program: words[0], arguments: Array(words.dropFirst()) + more,
                environment: environment, output: output.write, errors: errors.write
            ).start()
        } catch {
            throw .failed("\(what): \(error)")
        }
        output.closeWrite()
        errors.closeWrite()
        return try watch(pid, what, output, errors)
    }

    private func watch(
        _ pid: pid_t, _ what: String, _ output: Pipe, _ errors: Pipe
    ) throws(ProvisionerError) -> Outcome {
        var outputBytes: [UInt8] = []
        var errorBytes: [UInt8] = []
        let end = ContinuousClock.now.advanced(by: timeMax)
        // Processes that the program left running may keep the pipes open. So its own end counts,
        // not theirs.
        while true {
            wait(for: [output, errors])
            // The pipes are read after this check, so they have all output of an ended program.
            let ended = ChildProcesses.status(of: pid)
            output.read(into: &outputBytes, max: outputBytesMax + 1)
            errors.read(into: &errorBytes, max: errorBytesMax)
            guard outputBytes.count <= outputBytesMax else {
                if ended == nil { Self.end(pid) }
                throw .invalidOutput("\(what) printed more than \(outputBytesMax) bytes")
            }
            if let ended {
                return Outcome(
                    ending: ProcessEnding(status: ended), output: outputBytes, errors: errorBytes)
            }
            guard ContinuousClock.now < end else {
                Self.end(pid)
                throw .timedOut(what, timeMax)
            }
        }
    }

    /// Kills the program with its process group, which it leads.
    private static func end(_ pid: pid_t) {
        kill(-pid, SIGKILL)
        ChildProcesses.waitForEnd(of: pid)
    }

    /// Waits until a pipe has data, but only briefly: the end of the program makes no descriptor
    /// readable.
    private func wait(for pipes: [Pipe]) {
        var polled = pipes.map { pollfd(fd: $0.readable, events: Int16(POLLIN), revents: 0) }
        poll(&polled, nfds_t(polled.count), 20)
    }
}

/// A pipe that children don't inherit by default. Reading never blocks.
private final class Pipe {
    private var readEnd: CInt
    private(set) var write: CInt
    private var isOpen = true

    init() throws(SystemError) {
        (readEnd, write) = try File.pipe()
        _ = fcntl(readEnd, F_SETFL, O_NONBLOCK)
    }

    deinit {
        close(readEnd)
        closeWrite()
    }

    /// The descriptor for `poll`. After the end of the data it is -1, which `poll` ignores.
    var readable: CInt { isOpen ? readEnd : -1 }

    func closeWrite() {
        if write >= 0 { close(write) }
        write = -1
    }

    /// Reads all available data. Bytes beyond `max` are discarded.
    func read(into bytes: inout [UInt8], max: Int) {
        var chunk = [UInt8](repeating: 0, count: 16 << 10)
        while isOpen {
            let count = Glibc.read(readEnd, &chunk, chunk.count)
            if count < 0, errno == EINTR { continue }
            if count == 0 { isOpen = false }
            guard count > 0 else { return }
            bytes += chunk.prefix(min(count, Swift.max(0, max - bytes.count)))
        }
    }
}
