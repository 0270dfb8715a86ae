internal import Core
internal import NIOCore
internal import NIOPosix
internal import Synchronization

/// Resolves the host names among a node's seeds on threads of its own. Without a reachable name
/// server, a single name takes 15 seconds, so the event loop must not wait for it.
final class SeedNames: Sendable {
    /// The greatest number of names that are resolved at the same time.
    private static let threadsMax = 8

    let seeds: [SeedAddress]
    private let resolve: @Sendable (SeedAddress) -> [Address]
    private let pool: NIOThreadPool
    /// Nil after `end()`, because the event loop may have stopped by then.
    private let eventLoop: Mutex<(any EventLoop)?>

    init(
        _ seeds: [SeedAddress], eventLoop: any EventLoop,
        resolve: @escaping @Sendable (SeedAddress) -> [Address] = { $0.resolved() }
    ) {
        self.seeds = seeds
        self.resolve = resolve
        self.eventLoop = Mutex(eventLoop)
        pool = NIOThreadPool(numberOfThreads: min(seeds.count, Self.threadsMax))
        pool.start()
    }

    deinit { pool.shutdownGracefully { _ in } }

    /// Resolves all names. Reports each result on the event loop, with the name's index in `seeds`.
    /// The result is empty if the name does not exist or no name server answers.
    func lookUp(report: @escaping @Sendable (Int, [Address]) -> Void) {
        for (index, seed) in seeds.enumerated() {
            pool.submit { [self] state in
                guard case .active = state, eventLoop.withLock({ $0 != nil }) else { return }
                let addresses = resolve(seed)
                eventLoop.withLock { $0?.execute { report(index, addresses) } }
            }
        }
    }

    /// Stops the reports.
    func end() { eventLoop.withLock { $0 = nil } }
}
