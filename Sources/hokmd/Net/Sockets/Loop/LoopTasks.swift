internal import CEpoll
internal import Glibc
internal import Synchronization

/// The tasks that wait for an event loop, in their order. Any thread may add one.
final class LoopTasks: DescriptorOwner, Sendable {
    typealias Work = @Sendable () -> Void

    /// Wakes the loop.
    let descriptor = hokmd_eventfd()
    /// `nil` once the loop has ended.
    private let queue = Mutex<[Work]?>([])
    private let isWaiting = Atomic(false)

    deinit { Glibc.close(descriptor) }

    var isEmpty: Bool { !isWaiting.load(ordering: .acquiring) }

    /// - Parameter wakes: `false` on the loop's thread, which looks for tasks before it sleeps.
    /// - Returns: `false` if the loop has ended.
    @discardableResult
    func add(_ task: @escaping Work, wakes: Bool) -> Bool {
        let count = queue.withLock { queue in
            queue?.append(task)
            isWaiting.store(true, ordering: .releasing)
            return queue?.count
        }
        if wakes, count == 1 {
            var one: UInt64 = 1
            write(descriptor, &one, MemoryLayout<UInt64>.size)
        }
        return count != nil
    }

    /// Runs the tasks that wait now, but not those that they add.
    func run() {
        let tasks = queue.withLock { queue in
            isWaiting.store(false, ordering: .releasing)
            return exchange(&queue, with: []) ?? []
        }
        for task in tasks { task() }
    }

    /// Refuses further tasks, unless one waits.
    ///
    /// - Returns: whether none did.
    func endIfEmpty() -> Bool {
        queue.withLock { queue in
            if queue?.isEmpty == true { queue = nil }
            return queue == nil
        }
    }

    func handle(_ readiness: Readiness) {
        var count: UInt64 = 0
        read(descriptor, &count, MemoryLayout<UInt64>.size)
    }

    /// Other threads may still write to the descriptor, so only `deinit` closes it.
    func close() {}
}
