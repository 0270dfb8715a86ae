internal import Glibc
package import NIOCore
internal import NIOPosix
package import Platform
internal import Synchronization

/// A process that this program started, with the lines of its standard error and its exit status.
package final class ChildProcess: Sendable {
    package let pid: Int32
    private let contents = Mutex(Contents())

    private struct Contents {
        var lines: [String] = []
        var rest: [UInt8] = []
        var ending: ProcessEnding?
        var isOutputComplete = false
    }

    /// All children whose exit was not noticed yet.
    private static let running = Mutex<[ChildProcess]>([])

    private init(pid: pid_t) {
        self.pid = pid
    }

    /// The lines that it has written to standard error so far.
    package var lines: [String] { contents.withLock { $0.lines } }

    /// Removes and returns these lines; nil once there are none and the process can write no more.
    package func takeLines() -> [String]? {
        contents.withLock {
            $0.isOutputComplete && $0.lines.isEmpty ? nil : exchange(&$0.lines, with: [])
        }
    }

    /// How the process ended; nil while it runs.
    package var ending: ProcessEnding? { contents.withLock { updateEnding(&$0) } }

    package func send(_ signal: Int32) {
        contents.withLock { contents in
            // After the process has ended, another one may have its PID.
            guard updateEnding(&contents) == nil else { return }
            kill(pid, signal)
        }
    }

    /// Kills all processes that this program started.
    package static func killAll() {
        for child in running.withLock({ $0 }) { child.send(SIGKILL) }
    }

    private func updateEnding(_ contents: inout Contents) -> ProcessEnding? {
        if contents.ending == nil, let status = ChildProcesses.status(of: pid) {
            contents.ending = ProcessEnding(status: status)
        }
        return contents.ending
    }

    /// Starts a program. It gets only the given environment variables, a `PATH`, and a setting that
    /// turns off Swift's backtraces.
    package static func start(_ words: [String], environment: [String] = []) throws -> ChildProcess
    {
        let errors = try File.pipe()
        defer { close(errors.write) }
        let variables = ["PATH=/usr/sbin:/usr/bin:/sbin:/bin", "SWIFT_BACKTRACE=enable=no"]
        let pid: pid_t
        do throws(SystemError) {
            // The program has its own process group, so Ctrl-C on the terminal ends only this one.
            pid = try Spawning(
                program: words.first ?? "", arguments: Array(words.dropFirst()),
                environment: variables + environment, errors: errors.write, leads: .group
            ).start()
        } catch {
            close(errors.read)
            throw IOError(errnoCode: error.number, reason: "starting \(words)")
        }
        let child = ChildProcess(pid: pid)
        running.withLock { running in
            running.removeAll { $0.ending != nil }
            running.append(child)
        }
        child.watch(errors.read)
        return child
    }

    private func watch(_ descriptor: Int32) {
        NIOPipeBootstrap(group: NIOSingletons.posixEventLoopGroup).channelInitializer { channel in
            channel.eventLoop.makeCompletedFuture {
                try channel.pipeline.syncOperations.addHandler(Reader { self.add($0) })
                channel.closeFuture.whenComplete { _ in self.reap(on: channel.eventLoop) }
            }
        }.takingOwnershipOfDescriptor(input: descriptor).whenComplete { _ in }
    }

    /// Leaves no zombie, even if no caller reads `ending`. The kernel closes the pipe shortly before
    /// the exit status is ready.
    private func reap(on loop: any EventLoop) {
        contents.withLock { $0.isOutputComplete = true }
        guard ending == nil else { return }
        loop.scheduleTask(in: .milliseconds(10)) { self.reap(on: loop) }
    }

    private func add(_ bytes: ByteBufferView) {
        contents.withLock { contents in
            contents.rest += bytes
            while let feed = contents.rest.firstIndex(of: UInt8(ascii: "\n")) {
                contents.lines.append(String(decoding: contents.rest[..<feed], as: UTF8.self))
                contents.rest.removeSubrange(...feed)
            }
        }
    }

    private final class Reader: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer

        private let handler: (ByteBufferView) -> Void

        init(_ handler: @escaping (ByteBufferView) -> Void) {
            self.handler = handler
        }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            handler(unwrapInboundIn(data).readableBytesView)
        }
    }
}

/// A condition that a run depends on did not become true, or not in time.
package struct ConditionNotMet: Error, CustomStringConvertible {
    /// The expected condition, often followed by the actual state.
    package let what: String

    package init(what: String) {
        self.what = what
    }

    package var description: String { "did not happen, or not in time: \(what)" }
}

/// Waits for a given time, for example between two faults of a storm.
package func pause(_ time: TimeAmount) async throws {
    try await NIOSingletons.posixEventLoopGroup.next().scheduleTask(in: time) {}.futureResult.get()
}

/// Checks a condition every 10 ms until it is true. Throws `ConditionNotMet` after `time`.
package func until(
    _ what: String, within time: TimeAmount = .seconds(30), _ isMet: () async throws -> Bool
) async throws {
    let end = NIODeadline.now() + time
    while try await !isMet() {
        guard NIODeadline.now() < end else { throw ConditionNotMet(what: what) }
        try await pause(.milliseconds(10))
    }
}
