import Dispatch
import Glibc
import NIOCore
import NIOPosix
import Synchronization

/// Writes lines to a descriptor on a thread of its own, so that a stopped reader or a stalled disk
/// blocks no event loop. It drops and counts the lines that do not fit into its queue.
final class LogWriter: Sendable {
    /// The writer of standard error, once a node runs in this process.
    static let standard = Mutex<LogWriter?>(nil)

    /// About 8,000 lines: many minutes of a busy node at the level `info`.
    private static let queueBytesMax = 1 << 20
    /// How long a caller waits for its line. So a crash loses no line while the reader keeps up.
    private static let waitMax = DispatchTimeInterval.milliseconds(10)
    /// How long callers do not wait at all after one has waited in vain.
    private static let waitPause = TimeAmount.seconds(10)
    /// How long the end of the process waits. A node in mode `all` has this much of its 5 s left.
    private static let flushTimeMax = DispatchTimeInterval.milliseconds(400)

    private struct State {
        var queuedBytes = 0
        /// Set from an overflow until the queue is empty, so that the log has one gap, not many.
        var isDropping = false
        var dropped = 0
        /// How many of the dropped lines the log has reported.
        var reported = 0
        var waitsFrom = NIODeadline.distantPast
    }

    private let descriptor: CInt
    private let gapLine: @Sendable (_ dropped: Int) -> [UInt8]
    private let thread = NIOThreadPool(numberOfThreads: 1)
    private let state = Mutex(State())

    /// - Parameter gapLine: returns the line that stands in the place of dropped ones.
    init(descriptor: CInt, gapLine: @escaping @Sendable (_ dropped: Int) -> [UInt8]) {
        self.descriptor = descriptor
        self.gapLine = gapLine
        thread.start()
    }

    deinit { thread.shutdownGracefully { _ in } }

    var droppedCount: Int { state.withLock { $0.dropped } }

    func write(_ line: [UInt8]) {
        let (fits, waits) = state.withLock { state in
            if state.queuedBytes >= Self.queueBytesMax { state.isDropping = true }
            if state.isDropping { state.dropped += 1 } else { state.queuedBytes += line.count }
            return (!state.isDropping, state.waitsFrom <= .now())
        }
        guard fits else { return }
        let written = submit { self.dequeue(line) }
        guard waits, written.wait(timeout: .now() + Self.waitMax) == .timedOut else { return }
        state.withLock { $0.waitsFrom = .now() + Self.waitPause }
    }

    /// Waits a short time for the lines in the queue.
    func flush() { _ = submit {}.wait(timeout: .now() + Self.flushTimeMax) }

    private func submit(_ work: @escaping @Sendable () -> Void) -> DispatchSemaphore {
        let done = DispatchSemaphore(value: 0)
        thread.submit { _ in
            work()
            done.signal()
        }
        return done
    }

    private func dequeue(_ line: [UInt8]) {
        let isWritten = send(line)
        let gap = state.withLock { state in
            state.queuedBytes -= line.count
            if !isWritten { state.dropped += 1 }
            guard state.queuedBytes == 0 else { return 0 }
            state.isDropping = false
            return state.dropped - state.reported
        }
        if gap > 0, send(gapLine(gap)) { state.withLock { $0.reported += gap } }
    }

    /// Blocks. Returns false if the reader is gone or the disk is full.
    private func send(_ line: [UInt8]) -> Bool {
        var rest = line[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
            if count > 0 {
                rest = rest.dropFirst(count)
            } else if errno == EAGAIN {
                // The parent process has made the descriptor non-blocking.
                var wanted = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
                poll(&wanted, 1, -1)
            } else if errno != EINTR {
                return false
            }
        }
        return true
    }
}
