internal import CEpoll
internal import Glibc
internal import HeapModule
internal import NIOCore
internal import Synchronization

/// The timers of an event loop. Used on that loop only.
///
/// A timerfd wakes the loop: a timeout of `epoll_wait` would start a kernel timer for every message.
final class LoopTimers: DescriptorOwner {
    /// A task that runs or fails once, whichever thread comes first.
    final class Timer: Sendable {
        typealias Completion = @Sendable (EventLoopError?) -> Void

        /// See `NodeQueries.Local`.
        private struct Pending {
            let completion: Completion
        }

        private let pending: Mutex<Pending?>

        init(_ completion: @escaping Completion) {
            pending = Mutex(Pending(completion: completion))
        }

        var isComplete: Bool { pending.withLock { $0 == nil } }

        func complete(_ error: EventLoopError?) {
            pending.withLock { $0.take() }?.completion(error)
        }
    }

    private struct Entry: Comparable {
        let deadline: NIODeadline
        let number: UInt64
        let timer: Timer

        static func == (one: Entry, other: Entry) -> Bool { one.number == other.number }

        static func < (one: Entry, other: Entry) -> Bool {
            (one.deadline, one.number) < (other.deadline, other.number)
        }
    }

    let descriptor = hokmd_timerfd()
    /// Whether the loop must call `run`.
    private(set) var isDue = false
    private var entries = Heap<Entry>()
    private var lastNumber: UInt64 = 0
    private(set) var wakesAt = NIODeadline.distantFuture
    private var isClosed = false

    deinit { Glibc.close(descriptor) }

    func add(_ timer: Timer, at deadline: NIODeadline) {
        guard !isClosed else { return timer.complete(.shutdown) }
        lastNumber += 1
        entries.insert(Entry(deadline: deadline, number: lastNumber, timer: timer))
        if deadline < wakesAt, !isDue { wake(at: deadline) }
    }

    func handle(_ readiness: Readiness) { isDue = true }

    /// Runs the timers that are due, but not those that they add.
    func run() {
        let now = NIODeadline.now()
        let last = lastNumber
        while let first = entries.min,
            first.deadline <= now && first.number <= last || first.timer.isComplete
        {
            entries.removeMin()
            first.timer.complete(nil)
        }
        isDue = false
        wake(at: entries.min?.deadline ?? .distantFuture)
    }

    /// Setting the time also ends the descriptor's readiness.
    private func wake(at deadline: NIODeadline) {
        wakesAt = deadline
        hokmd_timerfd_set(descriptor, max(1, deadline.uptimeNanoseconds))
    }

    func close() {
        isClosed = true
        while let entry = entries.popMin() { entry.timer.complete(.shutdown) }
    }
}
