internal import CEpoll
package import Core
public import Dispatch
internal import Glibc
public import NIOCore
internal import Platform
internal import Synchronization

/// Collects output during a turn of its event loop and writes it at the end.
package protocol Flushable: AnyObject {
    func flush()
}

/// The event loop of players' sockets, links and rooms: a thread that waits in epoll
/// (docs/decisions/network.md#event-loop).
///
/// A turn reads the sockets that are ready, runs timers and tasks, and writes what they produced.
/// So a single message leaves at once, and the messages of a busy turn leave together. With many
/// players, a `TurnPacer` gathers their messages.
///
/// NIO's futures and timers work on it. NIO's bootstraps do not.
public final class SocketLoop: EventLoop, @unchecked Sendable {
    // `@unchecked` is safe: other threads use only `tasks` and `thread`.
    package let poller = Poller()
    let buffers = SocketBuffers()
    let meter = TrafficMeter()
    private let tasks = LoopTasks()
    private let timers = LoopTimers()
    let probe = DelayProbe()
    package var pacer = TurnPacer()
    /// The TLS handshakes that wait for their `HandshakeBudget`.
    package internal(set) var waitingHandshakes = 0
    private let thread = Atomic<pthread_t>(0)
    private var unflushed: [any Flushable] = []
    /// Not empty once the loop is to end.
    private var whenEnded: [() -> Void] = []

    /// Starts the thread.
    public init() {
        do {
            try poller.add(tasks.descriptor, for: .readable, owner: tasks)
            try poller.add(timers.descriptor, for: .readable, owner: timers)
            try poller.add(probe.descriptor, for: .readable, owner: probe, takesTurns: true)
            try DetachedThread.start { self.run() }
        } catch { preconditionFailure("cannot create an event loop: \(error)") }
    }

    private func run() {
        hokmd_name_thread("hokmd-loop")
        thread.store(pthread_self(), ordering: .relaxed)
        while whenEnded.isEmpty {
            let hasClient = poller.poll(waits: tasks.isEmpty)
            if timers.isDue { timers.run() }
            if !tasks.isEmpty { tasks.run() }
            flush()
            if pacer.isActive, hasClient || !isEntrance { pauseUnlessBehind() }
            probe.countTurn()
        }
        repeat {
            poller.closeAll()
            tasks.run()
            flush()
        } while !tasks.endIfEmpty()
        // A later thread may get the same ID.
        thread.store(0, ordering: .relaxed)
        for callback in whenEnded { callback() }
    }

    /// Whether players' messages enter the cluster here. Such a loop gathers only these, and serves its links at once.
    private var isEntrance: Bool { pacer.interval > .zero }

    private func pauseUnlessBehind() {
        let now = now
        guard !poller.isBehind, !probe.hasBacklog, tasks.isEmpty, timers.wakesAt > now,
            let end = pacer.pause(at: Instant(nanoseconds: Int64(now.uptimeNanoseconds)))
        else { return }
        probe.pausedUntil = .uptimeNanoseconds(UInt64(end.nanoseconds))
        if isEntrance {
            poller.holdClients(until: probe.pausedUntil)
        } else {
            hokmd_sleep_until(probe.pausedUntil.uptimeNanoseconds)
        }
    }

    /// How long a message has lately waited for this loop.
    package var delay: Duration { .nanoseconds(probe.estimate.nanoseconds) }

    /// The same, without the memory of recent peaks.
    var presentDelay: Duration { .nanoseconds(probe.estimate.mean) }

    /// Notes that this turn leaves messages of other nodes for the next one. That adds to `delay`.
    package func recordBacklog() { probe.hasBacklog = true }

    /// Like `scheduleTask`, for a caller on the loop that needs neither a future nor cancellation.
    package func run(after delay: TimeAmount, _ task: @escaping () -> Void) {
        // The timer runs on this thread.
        nonisolated(unsafe) let task = task
        timers.add(LoopTimers.Timer { if $0 == nil { task() } }, at: now + delay)
    }

    /// Runs a task on the loop and waits for it. Returns at once if the loop has ended.
    package func runUnlessEnded(_ task: @escaping @Sendable () -> Void) async {
        await withCheckedContinuation { continuation in
            let work: LoopTasks.Work = { continuation.resume(returning: task()) }
            if !tasks.add(work, wakes: true) { continuation.resume() }
        }
    }

    /// Calls `flush` at the end of this turn, once for each call of this method.
    package func flushLater(_ writer: any Flushable) { unflushed.append(writer) }

    private func flush() {
        // The list may grow meanwhile: the sessions' frames go to a link, which then is flushed too.
        var index = 0
        while index < unflushed.count {
            let writer = unflushed[index]
            writer.flush()
            index += 1
        }
        unflushed.removeAll(keepingCapacity: true)
    }
}

// MARK: - NIO's interface

extension SocketLoop {
    public var inEventLoop: Bool { thread.load(ordering: .relaxed) == pthread_self() }

    public var now: NIODeadline { .now() }

    public func execute(_ task: @escaping @Sendable () -> Void) {
        guard !tasks.add(task, wakes: !inEventLoop) else { return }
        let message = "ERROR: Cannot schedule tasks on an EventLoop that has already shut down.\n"
        write(STDERR_FILENO, message, message.utf8.count)
    }

    @discardableResult
    public func scheduleTask<T>(
        deadline: NIODeadline, _ task: @escaping @Sendable () throws -> T
    ) -> Scheduled<T> {
        let promise = makePromise(of: T.self)
        let timer = LoopTimers.Timer { error in
            if let error { return promise.fail(error) }
            promise.assumeIsolated().completeWith(Result(catching: task))
        }
        if inEventLoop {
            timers.add(timer, at: deadline)
        } else {
            execute { self.timers.add(timer, at: deadline) }
        }
        return Scheduled(promise: promise) { timer.complete(.cancelled) }
    }

    @discardableResult
    public func scheduleTask<T>(
        in delay: TimeAmount, _ task: @escaping @Sendable () throws -> T
    ) -> Scheduled<T> {
        scheduleTask(deadline: now + delay, task)
    }

    /// Closes all sockets, fails all timers, runs the remaining tasks and ends the thread.
    public func shutdownGracefully(
        queue: DispatchQueue, _ callback: @escaping @Sendable ((any Error)?) -> Void
    ) {
        let done: @Sendable () -> Void = { queue.async { callback(nil) } }
        if !tasks.add({ self.whenEnded.append(done) }, wakes: true) { done() }
    }
}

/// The buffers that all sockets of an event loop share, so that an idle socket needs none.
final class SocketBuffers {
    static let bytesMax = 64 << 10

    /// Takes one read.
    let received = UnsafeMutableRawBufferPointer.allocate(byteCount: bytesMax, alignment: 64)
    /// Takes the TLS records of one write.
    var ciphertext = ByteBuffer()

    deinit { received.deallocate() }
}

extension ByteBuffer {
    /// Empties a buffer that is only written to. Its memory is kept unless it exceeds `bytes`.
    package mutating func empty(keepingAtMost bytes: Int) {
        if capacity <= bytes { moveWriterIndex(to: 0) } else { self = ByteBuffer() }
    }
}
