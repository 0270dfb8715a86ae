internal import Core
internal import Game
internal import NIOCore
public import NIOPosix
internal import Synchronization

/// Threads that find the moves of strong bots.
public final class BotWorkers: Sendable {
    private let pool: NIOThreadPool
    private let jobs = Mutex<[RoomCode: Job]>([:])
    private let budget = Mutex(SearchBudget())

    /// A search for a move that can be cancelled.
    private final class Job: Sendable {
        let isCancelled = Atomic<Bool>(false)
    }

    /// - Parameter pool: a running pool, which the caller shuts down.
    public init(pool: NIOThreadPool) {
        self.pool = pool
    }

    /// Finds a move and passes it to `deliver` on the loop, unless the search was cancelled.
    func findMove(
        _ request: BotMoveRequest, for loop: any EventLoop,
        then deliver: @escaping (Action) -> Void
    ) {
        let now = Milliseconds(loop.now.uptimeNanoseconds / 1_000_000)
        let isGranted = !request.isBudgeted || budget.withLock { $0.take(at: now) }
        let strength = isGranted ? request.strength : .normal
        let job = Job()
        jobs.withLock { $0[request.room] = job }
        let delivery = NIOLoopBound(deliver, eventLoop: loop)
        pool.submit { [self] state in
            var generator = SplitMix64(seed: request.seed)
            // While the pool shuts down, the job only has to end soon.
            let isActive = state == .active
            let move = Bot(isActive ? strength : .easy).choose(
                request.view, using: &generator,
                isCancelled: { job.isCancelled.load(ordering: .relaxed) })
            jobs.withLock { if $0[request.room] === job { $0[request.room] = nil } }
            guard let move, isActive, !job.isCancelled.load(ordering: .relaxed) else { return }
            loop.execute { delivery.value(move) }
        }
    }

    /// Cancels the search for this room, because the bot's turn is over.
    func cancel(_ room: RoomCode) {
        jobs.withLock { $0.removeValue(forKey: room) }?
            .isCancelled.store(true, ordering: .relaxed)
    }
}

/// Limits the CPU time that players can take from a server by choosing strong bots. Beyond it, a
/// normal bot makes the move.
struct SearchBudget {
    /// A search takes up to 10 ms, so this is at most a quarter of one core.
    private static let interval: Milliseconds = 40
    /// The searches of ten seconds.
    private static let burst: Milliseconds = 250

    private var spentUntil = Milliseconds.min

    mutating func take(at now: Milliseconds) -> Bool {
        let start = max(spentUntil, now)
        guard start - now < Self.interval * Self.burst else { return false }
        spentUntil = start + Self.interval
        return true
    }
}
