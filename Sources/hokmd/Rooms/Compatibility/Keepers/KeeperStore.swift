internal import Core
internal import Gossip
internal import Logging
internal import NIOCore
internal import Store

/// The metrics of a node's keeper, and the problems of its store.
public struct KeeperTotals: Equatable, Sendable {
    /// The state directory; nil if the node stores no rooms.
    public var folder: String?
    /// Whether the cluster stores its rooms here.
    public var isInUse = false
    public var rooms = 0
    /// Stored rooms that no server runs.
    public var orphans = 0
    public var bytes = 0
    /// Why the latest write failed.
    public var failure: String?
    /// Why stored rooms were not loaded, and how long ago that was.
    public var discarded: String?
    public var discardedAge = Duration.zero
    /// The rooms that were loaded nevertheless.
    public var salvagedRooms = 0
    /// The time of a running or recent write for which servers would not wait.
    public var slowWrite: Duration?

    public init() {}
}

/// Connects a keeper's event loop with the thread of its store, and logs what happens there.
/// Confined to that loop.
final class KeeperStore {
    private let store: SealedStore?
    private let loop: any EventLoop
    private let logger: Logger
    private let observeWrite: @Sendable (Duration) -> Void
    private var state = KeeperTotals()
    private var hasFile = false
    private var busySince: ContinuousClock.Instant?
    private var discardedAt = ContinuousClock.now
    private var slowAt = ContinuousClock.now

    private static let slowWriteMin = Duration.milliseconds(KeeperFeed.patience)
    private static let slowWriteShownFor = Duration.seconds(15)

    /// - Parameter folder: nil for a keeper without a disk.
    init(
        folder: String?, keyring: Keyring, loop: any EventLoop, logger: Logger,
        observeWrite: @escaping @Sendable (Duration) -> Void
    ) {
        store = folder.map { SealedStore(directory: $0, keyring: keyring) }
        (state.folder, self.loop, self.observeWrite) = (folder, loop, observeWrite)
        var logger = logger
        logger[metadataKey: "file"] = folder.map { "\($0)/rooms.db" }
        self.logger = logger
    }

    var totals: KeeperTotals {
        var totals = state
        totals.bytes = store?.sizeBytes ?? 0
        totals.discardedAge = discardedAt.duration(to: .now)
        if slowAt.duration(to: .now) > Self.slowWriteShownFor { totals.slowWrite = nil }
        if let running = busySince?.duration(to: .now),
            running > totals.slowWrite ?? Self.slowWriteMin
        {
            totals.slowWrite = running
        }
        return totals
    }

    func use(_ keyring: Keyring) { store?.use(keyring) }

    /// Calls `body` with a keeper that has the stored records.
    ///
    /// - Parameter loads: false if the file is outdated. It may not even be readable then.
    func open(as node: NodeID, loads: Bool, _ body: @escaping (Keeper) -> Void) {
        guard let store else { return body(Keeper(node: node, hasDisk: false)) }
        guard loads else {
            putAside()
            return body(Keeper(node: node, hasDisk: true))
        }
        hasFile = true
        let (start, loaded) = (ContinuousClock.now, loop.makePromise(of: SealedStore.Contents.self))
        busySince = start
        let bound = NIOLoopBound(self, eventLoop: loop)
        store.open { problem in
            bound.eventLoop.execute { bound.value.finish(.failure(problem)) }
        } completion: {
            loaded.succeed($0)
        }
        loaded.futureResult.assumeIsolated().whenSuccess { [self] contents in
            (busySince, state.failure) = (nil, nil)
            let keeper = makeKeeper(node, contents)
            let milliseconds = Int(start.duration(to: .now) / .milliseconds(1))
            logger.info(
                "store opened",
                metadata: ["rooms": "\(keeper.roomCount)", "milliseconds": "\(milliseconds)"])
            body(keeper)
        }
    }

    private func makeKeeper(_ node: NodeID, _ contents: SealedStore.Contents) -> Keeper {
        if contents.loss == nil {
            guard let header = contents.header else { return Keeper(node: node, hasDisk: true) }
            if let keeper = try? Keeper(node: node, header: header, records: contents.records) {
                return keeper
            }
        }
        let keeper = Keeper(node: node, salvaging: contents.header, records: contents.records)
        discarded((contents.loss ?? .damaged).description, keeping: keeper.roomCount)
        return keeper
    }

    /// Reports that rooms of the file are given up, and has the file kept for the operator.
    func discarded(_ reason: String, keeping rooms: Int = 0) {
        store?.retireFile()
        state.salvagedRooms = rooms
        (state.discarded, discardedAt) = (reason, .now)
        logger.error(
            "stored rooms discarded", metadata: ["reason": "\(reason)", "rooms-kept": "\(rooms)"])
    }

    /// If this fails, the next write or the next start puts the file aside.
    func putAside() {
        (hasFile, state.failure) = (false, nil)
        store?.putAside { [logger] in if $0 { logger.info("file put aside") } }
    }

    func write(_ write: KeeperWrite, _ completion: @escaping (_ hasSucceeded: Bool) -> Void) {
        hasFile = true
        let (start, done) = (ContinuousClock.now, NIOLoopBound((self, completion), eventLoop: loop))
        busySince = start
        let change = SealedStore.Change(
            replacesAll: write.replacesAll, header: write.header, records: write.records)
        store?.write(change) { result in
            done.eventLoop.execute {
                let (owner, completion) = done.value
                owner.finish(result)
                completion(owner.state.failure == nil)
            }
        }
    }

    private func finish(_ result: Result<Duration, StoreProblem>) {
        busySince = nil
        switch result {
        case .success(let time):
            if state.failure != nil { logger.notice("store written again") }
            state.failure = nil
            if time > Self.slowWriteMin { (state.slowWrite, slowAt) = (time, .now) }
            observeWrite(time)
        case .failure(let problem):
            if state.failure != problem.description {
                logger.error("store not written", metadata: ["reason": "\(problem)"])
            }
            state.failure = problem.description
        }
    }

    func close(rooms: Int) -> EventLoopFuture<Void> {
        guard let store else { return loop.makeSucceededVoidFuture() }
        let closed = loop.makePromise(of: Void.self)
        store.close { [logger, hasFile, saved = state.failure == nil ? rooms : 0] in
            if hasFile { logger.info("store closed", metadata: ["rooms": "\(saved)"]) }
            closed.succeed()
        }
        return closed.futureResult
    }
}
