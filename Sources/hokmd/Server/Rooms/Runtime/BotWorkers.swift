internal import Core
internal import Game
internal import Gossip
internal import NIOCore
public import NIOPosix
internal import Synchronization

/// Threads that find the moves of strong bots.
public final class BotWorkers: Sendable {
    private let pool: NIOThreadPool
    private let jobs = Mutex<[RoomCode: Job]>([:])
    private let budget = Mutex(BotWorkers.searchRate)

    /// Limits the CPU time that players can take from a server by choosing strong bots. Beyond it, a normal bot
    /// makes the move. A search takes up to 10 ms, so this is a quarter of one core, with bursts of ten seconds.
    static let searchRate = CellRate(interval: .milliseconds(40), burst: 250)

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
        let now = TimeScale.real.instant(loop.now)
        let isGranted = !request.isBudgeted || budget.withLock { $0.allows(at: now) }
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
