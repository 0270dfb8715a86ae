internal import Core
internal import Glibc
internal import NIOPosix
internal import Platform
internal import Policy
internal import Synchronization

/// Runs policy comparisons on a thread of the lowest priority, which starts with the first one.
final class ComparisonThread: Sendable {
    private let pool = NIOThreadPool(numberOfThreads: 1)
    private let isStopped = Atomic(false)
    private let threadID = Mutex<String?>(nil)

    /// The limit is CPU time, so that on a busy machine a comparison ends late and not never.
    private static let timeMax = Duration.seconds(60)

    /// The name of the thread in /proc/self/task; nil before the first run.
    var id: String? { threadID.withLock { $0 } }

    func compare(
        _ policy: ScalingPolicy, history: DemandHistory, startTime: Duration?, at now: Moment,
        then deliver: @escaping @Sendable (PolicyComparison) -> Void
    ) {
        pool.start()
        pool.submit { [self] state in
            guard case .active = state else { return }
            lowerPriority()
            let began = ContinuousClock.now
            let limit = SystemClock.threadTime + Self.timeMax
            var result = PolicyComparison(policy, history: history, startTime: startTime, at: now) {
                !isStopped.load(ordering: .relaxed) && SystemClock.threadTime < limit
            }
            result.took = ContinuousClock.now - began
            if !isStopped.load(ordering: .relaxed) { deliver(result) }
        }
    }

    func stop() {
        isStopped.store(true, ordering: .relaxed)
        pool.shutdownGracefully { _ in }
    }

    private func lowerPriority() {
        // On Linux each thread has its own nice value. The service's sandbox forbids SCHED_IDLE.
        _ = nice(40)
        let number = (try? File.read("/proc/thread-self/stat", bytesMax: 32))?.prefix { $0 != 0x20 }
        threadID.withLock { $0 = String(decoding: number ?? [], as: UTF8.self) }
    }
}
