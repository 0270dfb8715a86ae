package import Gossip
package import Keys
package import Link
package import Logging
internal import NIOCore
package import Sockets
package import StoreMessages
package import StoreReplication
internal import Synchronization

/// Runs queries on the rows of a node's store.
package protocol StoreReading: Sendable {
    func read<Value: Sendable>(
        _ body: @escaping @Sendable (any StoreReader) throws(StoreFailure) -> Value
    ) async throws -> Value
}

/// Runs the store of a node with a state directory on one event loop: the loop of the node's rooms, if it runs rooms.
package final class StoreService: StoreReading {
    private let state: NIOLoopBound<StoreLoop>
    let disk: StoreThread
    private let drainTimedOut = Atomic(false)

    /// It leaves time for the refusal to reach the node that has asked.
    private static let answerTimeMax = TimeAmount.seconds(3)
    /// How long the start waits for the file. A node whose disk hangs starts without it.
    private static let loadingMax = Duration.seconds(5)
    /// A disk that takes longer to close its file hangs.
    private static let closingTimeMax = Duration.seconds(2)
    private static let notServing = StoreFailure("the store is changing its primary or replicas")

    package init(
        _ disk: StoreThread, identity: LinkIdentity, keyring: Keyring, gossip: GossipService,
        loop: SocketLoop, log: Logger
    ) async throws {
        self.disk = disk
        state = try await loop.submit {
            let hub = try LinkHub(
                eventLoop: loop, identity: identity, keyring: keyring,
                timing: LinkTiming(region: gossip.snapshot.own.region),
                timeScale: gossip.timeScale, logger: log)
            return NIOLoopBound(
                StoreLoop(hub: hub, disk: disk, gossip: gossip, log: log), eventLoop: loop)
        }.get()
    }

    package var site: SiteWebhook? { disk.site }
    package var meter: StoreMeter { disk.meter }
    package var status: StoreStatus { disk.meter.status }

    // MARK: Start and stop

    package func open(within time: Duration = loadingMax) async {
        let hasFile = StoredState(folder: meter.totals.folder).hasStoreFile
        try? await wait(TimeAmount(time)) { $0.open(hasFile: hasFile, $1) }
    }

    package func attach(_ rooms: some LocalServer) async {
        try? await state.eventLoop.submit { self.state.value.attach(rooms) }.get()
    }

    /// Waits until another disk has this one's place. The node's server must have parked, and must
    /// keep its links, since it may relay for the replicas.
    package func drain(within time: Duration) async {
        do { try await wait(TimeAmount(time)) { $0.drain($1) } } catch {
            drainTimedOut.store(true, ordering: .relaxed)
        }
    }

    package var hasFailedToDrain: Bool { drainTimedOut.load(ordering: .relaxed) }

    package func stop(within time: Duration) async {
        try? await wait(TimeAmount(min(time, Self.closingTimeMax))) { $0.close($1) }
    }

    // MARK: Results

    /// Runs `body` on the disk's thread. Outside `committed`, it may see an uncommitted batch.
    package func read<Value: Sendable>(
        _ body: @escaping @Sendable (any StoreReader) throws(StoreFailure) -> Value
    ) async throws -> Value {
        try await perform { backend throws(StoreFailure) in try body(backend.reader) }
    }

    /// Whether this node's file, or the database of which it is the primary, needs no other key.
    package func isSealed(with key: Key) async throws -> Bool {
        try await perform { [isPrimary = status.isPrimary] backend throws(StoreFailure) in
            try backend.isSealed(with: key, isPrimary: isPrimary)
        }
    }

    /// Returns nil if there is no database to which this node objects.
    package func recoverDatabase() async throws -> String? {
        guard status.isPrimary else { throw Self.notServing }
        return try await perform { backend throws(StoreFailure) in
            try (backend as? DatabaseBackend)?.recover()
        }
    }

    /// Deletes the outdated `store.db` of a node that is no longer a replica, and so gets no erasure.
    /// The file stays while the store lacks a disk, because it may be needed then.
    package func discardSpareFile(before erasure: Revocation, in snapshot: ClusterSnapshot)
        async throws
    {
        guard let view = snapshot.view, !snapshot.replicas.contains(snapshot.own.id),
            snapshot.presentReplicas.count == StoreView.replicasMax
        else { return }
        try await perform { backend throws(StoreFailure) in
            guard let file = (backend as? FileBackend)?.file else { return }
            try file.discard(ifBefore: erasure, lineage: view.lineage, view: view.number)
        }
    }

    private func perform<Value: Sendable>(
        _ body: @escaping @Sendable (any StoreBackend) throws(StoreFailure) -> Value
    ) async throws -> Value {
        try await wait(orFail: disk.hanging) { [disk] in disk.perform(body, into: $1) }
    }

    /// Returns only if all that `reads` has seen is committed, and it has missed no earlier commit.
    ///
    /// The primary's disk may be one batch ahead. That batch has committed before the barrier, unless
    /// the view has changed.
    package func committed<Value>(_ reads: () async throws -> Value) async throws -> Value {
        guard let view = status.servingView else { throw Self.notServing }
        let value = try await reads()
        try await submit([.barrier], in: view)
        return value
    }

    package func post(_ event: SiteEntry) async throws { try await submit([.post(event)]) }

    /// - Parameter isFirst: whether the events go before the backlog.
    package func resend(_ keys: [String], isFirst: Bool) async throws {
        try await submit(keys.map { .resend($0, isFirst: isFirst) })
    }

    /// - Returns: how many of the events were undelivered.
    package func giveUp(_ keys: [String]) async throws -> Int {
        try await submit(keys.map { .giveUp($0) }).count { $0 == .done }
    }

    /// Ends a pause that the site has asked for.
    package func resumeDeliveries() { disk.resumeDeliveries() }

    func endImport(in view: UInt64) {
        state.eventLoop.execute { self.state.value.endImport(in: view) }
    }

    /// Throws unless this node serves in one view, which is `view` if given, until the last answer.
    @discardableResult
    package func submit(_ commands: [StoreCommand], in view: UInt64? = nil) async throws
        -> [StoreReply]
    {
        guard !commands.isEmpty else { return [] }
        return try await wait { store, promise in
            var replies: [StoreReply] = []
            store.submit(commands) { reply, servingView in
                guard let reply, view == nil || view == servingView else {
                    return promise.fail(Self.notServing)
                }
                replies.append(reply)
                if replies.count == commands.count { promise.succeed(replies) }
            }
        }
    }

    /// Runs `body` on the event loop, and waits for its promise.
    private func wait<Value: Sendable>(
        _ time: TimeAmount = answerTimeMax,
        orFail failure: StoreFailure = StoreFailure("the store can't commit"),
        _ body: @escaping @Sendable (StoreLoop, EventLoopPromise<Value>) -> Void
    ) async throws -> Value {
        let promise = state.eventLoop.makePromise(of: Value.self)
        state.eventLoop.execute { body(self.state.value, promise) }
        let limit = state.eventLoop.scheduleTask(in: time) { promise.fail(failure) }
        defer { limit.cancel() }
        return try await promise.futureResult.get()
    }
}
