public import Core
public import Keys
public import Logging
public import NIOCore
internal import NIOPosix

/// A node's part in its cluster: membership and views over real sockets. It runs on an event loop
/// of its own, so that a busy game never delays gossip.
///
/// All methods may be called from any thread and take effect shortly afterwards. Subscribers
/// receive the changes in order, on the event loop that they choose.
public final class GossipService: Sendable {
    /// The event loop that gossip runs on. It MUST NOT be blocked.
    public let eventLoop: any EventLoop
    /// The address that gossip listens on. If port 0 was requested, this contains the chosen port.
    public let boundAddress: Address
    /// Errors that make it impossible to continue. The process must end after one.
    public let failures: AsyncStream<GossipError>
    /// The speed of this node's clock.
    public let timeScale: TimeScale
    /// Whether this node ran before and never met another node.
    public let wasSingleNode: Bool

    private let group: MultiThreadedEventLoopGroup
    private let pool: NIOThreadPool
    private let driver: NIOLoopBound<GossipDriver>
    private let cell: SnapshotCell
    private let failing: AsyncStream<GossipError>.Continuation

    /// How long a founder waits for its first view: its search for a larger cluster, and a few writes.
    private static let foundingMax = TimeAmount.seconds(4)

    /// Opens the sockets and starts gossip. If the node founds its cluster alone, the cluster
    /// exists when this method returns.
    ///
    /// - Throws: `GossipError` if the host, the port or the state directory can't be used.
    public static func start(_ options: GossipOptions, log: Logger) async throws -> GossipService {
        // One thread for writing to disk.
        let pool = NIOThreadPool(numberOfThreads: 1)
        pool.start()
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let (failures, failing) = AsyncStream.makeStream(
            of: GossipError.self, bufferingPolicy: .bufferingOldest(1))
        do {
            let start = try await pool.runIfActive {
                try GossipStart(options, log: log) { failing.yield($0) }
            }
            let cell = SnapshotCell(start.firstSnapshot)
            let loop = group.next()
            let driver = try await loop.submit {
                let driver = GossipDriver(start, eventLoop: loop, pool: pool, cell: cell)
                return NIOLoopBound(driver, eventLoop: loop)
            }.get()
            let service = GossipService(
                group: group, pool: pool, driver: driver, cell: cell, start: start,
                failures: failures,
                failing: failing)
            try await service.open(isOnlyFounder: start.options.foundersCount == 1)
            return service
        } catch {
            try? await pool.shutdownGracefully()
            try? await group.shutdownGracefully()
            throw error
        }
    }

    private init(
        group: MultiThreadedEventLoopGroup, pool: NIOThreadPool,
        driver: NIOLoopBound<GossipDriver>, cell: SnapshotCell, start: GossipStart,
        failures: AsyncStream<GossipError>,
        failing: AsyncStream<GossipError>.Continuation
    ) {
        self.group = group
        self.pool = pool
        self.driver = driver
        self.cell = cell
        timeScale = start.options.timeScale
        wasSingleNode = start.promises.view != nil && start.peers.isEmpty
        self.failures = failures
        self.failing = failing
        eventLoop = driver.eventLoop
        boundAddress = start.sockets.address
    }

    private func open(isOnlyFounder: Bool) async throws {
        let founded = eventLoop.makePromise(of: Void.self)
        try await eventLoop.flatSubmit { [driver, eventLoop] in
            let driver = driver.value
            return driver.transport.openListener(driver: driver).flatMap {
                let driver = self.driver.value
                return driver.transport.openDatagrams(driver: driver)
            }.map {
                self.driver.value.begin(founded: founded)
                eventLoop.scheduleTask(in: Self.foundingMax) { founded.succeed() }
            }
        }.get()
        if isOnlyFounder { try await founded.futureResult.get() }
    }

    // MARK: State

    public var snapshot: ClusterSnapshot { cell.snapshot }

    /// Counts of packets. They are at most a second old.
    public var counters: Counts { cell.counters }

    /// Calls `body` with the current state and then with each change, on `loop` or on the gossip
    /// loop.
    @discardableResult
    public func subscribe(
        on loop: (any EventLoop)? = nil, _ body: @escaping @Sendable (ClusterUpdate) -> Void
    ) -> ClusterSubscription {
        let subscription = ClusterSubscription(on: loop ?? eventLoop, body)
        run { $0.publisher.add(subscription, driver: $0) }
        return subscription
    }

    /// Waits until the state meets a condition, but not longer than `time`. Returns whether it does.
    @discardableResult
    public func wait(
        within time: Duration, until condition: @escaping @Sendable (ClusterSnapshot) -> Bool
    ) async -> Bool {
        let promise = eventLoop.makePromise(of: Bool.self)
        let subscription = subscribe { if condition($0.snapshot) { promise.succeed(true) } }
        let limit = eventLoop.scheduleTask(in: TimeAmount(time)) { promise.succeed(false) }
        defer {
            limit.cancel()
            subscription.cancel()
        }
        return (try? await promise.futureResult.get()) ?? false
    }

    // MARK: Messages to other nodes

    /// Changes this node's metadata, such as its state, ports and capacity. Changes of `disk` and
    /// `lineage` are ignored.
    public func update(_ change: @escaping @Sendable (inout Metadata) -> Void) {
        run { driver in
            driver.input { now in
                var metadata = driver.swim.own.metadata
                change(&metadata)
                metadata.disk = driver.swim.own.metadata.disk
                metadata.lineage = driver.swim.own.metadata.lineage
                // A node that is leaving stays in the state `draining`.
                if driver.departure != nil || driver.swim.own.metadata.state == .draining {
                    metadata.state = .draining
                }
                driver.swim.update(metadata, now: now)
            }
        }
    }

    /// Reports that a link to the node broke or was refused. Gossip then probes the node at once.
    public func hint(_ id: NodeID) {
        run { driver in driver.input { driver.swim.hint(id, now: $0) } }
    }

    /// Reports that the node has no version of the link protocol in common with this one.
    public func linkRefused(by node: String, ours: ClosedRange<UInt16>, theirs: ClosedRange<UInt16>)
    {
        run { driver in
            driver.input { _ in
                driver.versions.linkRefused(by: node, ours: ours, theirs: theirs, driver: driver)
            }
        }
    }

    /// Replaces the broken links of one of this node's event loops, and announces the broken links of all loops.
    package func report(_ links: [BrokenLink], of source: ObjectIdentifier) {
        run { driver in
            driver.input { now in
                driver.brokenLinks[source] = links.isEmpty ? nil : links
                var metadata = driver.swim.own.metadata
                metadata.brokenLinks = BrokenLink.merged(driver.brokenLinks.values) {
                    driver.swim.table[$0]?.member.metadata.state == .joining
                }
                driver.swim.update(metadata, now: now)
            }
        }
    }

    /// Reports that something was received from the node over a link.
    public func confirmAlive(_ id: NodeID) {
        run { driver in driver.input { _ in driver.viewInputs.append(.confirmAlive(id)) } }
    }

    /// Reports that the node has a view of this number, or can be expected to have it.
    public func newerView(_ number: UInt64, at id: NodeID) {
        run { driver in driver.input { _ in driver.viewInputs.append(.newer(number, at: id)) } }
    }

    /// Sends a broadcast of at most `GossipLimits.announcementBytesMax` bytes to every other node. Each
    /// node receives it once.
    public func announce(_ bytes: [UInt8]) {
        precondition(
            bytes.count <= GossipLimits.announcementBytesMax,
            "an announcement has at most 512 bytes")
        run { driver in
            driver.input { driver.swim.announce(Envelope.announcement(bytes).bytes, now: $0) }
        }
    }

    /// Declares to all nodes that the node's current instance is gone. An operator requested this.
    public func forget(_ id: NodeID) {
        run { driver in
            driver.input { now in
                let instance =
                    driver.swim.table[id]?.member.incarnation.instance
                    ?? driver.views.installed?.instance(of: id) ?? 0
                driver.dismiss(id, instance: instance, now: now)
                let envelope = Envelope.dismissal(id, instance: instance)
                driver.swim.announce(envelope.bytes, now: now)
            }
        }
    }

    /// Continues the cluster without these voters, which an operator declares lost for good.
    ///
    /// - Returns: the first view of the recovered cluster.
    /// - Throws: `RecoveryRefusal`, or `GossipClosed`.
    public func recover(without lost: Set<NodeID>) async throws -> View {
        let promise = eventLoop.makePromise(of: View.self)
        run {
            $0.recover(without: lost, promise: promise)
        } orElse: {
            promise.fail(GossipClosed())
        }
        return try await promise.futureResult.get()
    }

    /// Reports servers that a provisioner launched and does not list any more, so they have ended.
    ///
    /// - Parameter areCertain: false if they may run on the machine of another scaler. A cluster with
    ///   a store ignores such a report, since it would restore their rooms at once.
    public func reportEnded(_ ids: Set<NodeID>, areCertain: Bool = false) {
        run { driver in
            guard areCertain || driver.views.view?.awaitsImport != false else { return }
            driver.input { _ in driver.viewInputs.append(.ended(ids)) }
        }
    }

    /// Ends the node, as an error of gossip itself does.
    public func fail(_ error: GossipError) { failing.yield(error) }

    /// Passes a request of this node's store to the voters, and repeats it until a later view exists.
    public func request(_ request: ReplicaRequest) {
        run { driver in driver.input { _ in driver.viewInputs.append(.replicas(request)) } }
    }

    /// Passes a request of this node's scaler to the voters, once.
    public func request(_ request: CordonRequest) {
        run { driver in driver.input { _ in driver.viewInputs.append(.cordon(request)) } }
    }

    /// Asks a node to give its rooms to other servers. An operator requested this. The node then announces the
    /// state `draining` itself.
    public func drain(_ id: NodeID) {
        run { driver in
            driver.input { now in
                guard let member = driver.swim.table[id]?.member else { return }
                let instance = member.incarnation.instance
                driver.drain(id, instance: instance, now: now)
                driver.swim.announce(
                    Envelope.drain(id, instance: instance).bytes, now: now)
            }
        }
    }

    /// Lets this node hand over its rooms, its vote and its data for good. An operator requested this.
    public func retire() {
        run { driver in driver.input { driver.retire(now: $0) } }
    }

    // MARK: The configuration

    /// Passes a request for another configuration to the voters, once.
    public func request(_ request: ConfigurationRequest) {
        run { driver in driver.input { _ in driver.viewInputs.append(.configure(request)) } }
    }

    /// Sends a member a message about the configuration, without a guarantee of delivery.
    package func send(configuration bytes: [UInt8], to target: NodeID) {
        run { driver in
            driver.input { now in
                let message = Envelope.configuration(bytes).bytes
                driver.messages.send(message, to: target, by: &driver.swim, now: now)
            }
        }
    }

    /// Sets the function that receives such messages, on the event loop of gossip.
    package func receiveConfiguration(_ handler: @escaping @Sendable ([UInt8], NodeID) -> Void) {
        run { $0.onConfigurationMessage = handler }
    }

    // MARK: Keys

    /// Applies the keys of a key file that was read again, if they have changed.
    public func setKeyring(_ keyring: Keyring) {
        run { $0.keys.applyKeyFile(keyring, driver: $0) }
    }

    /// Sets the function that answers invited nodes, which have no key yet.
    package func answerGuests(_ handler: @escaping GuestStream.Handler) {
        run { $0.transport.guests = handler }
    }

    /// The keys that this node accepts now.
    public func keyring() async throws -> Keyring {
        try await eventLoop.submit { [driver] in driver.value.swim.keyring }.get()
    }

    /// The keys with which this node would start again; nil if it stores none.
    package func keyFile() async throws -> (keyring: Keyring, isReadOnly: Bool)? {
        try await eventLoop.submit { [driver] in
            let options = driver.value.options
            guard options.keyFile != nil || options.stateDirectory != nil else { return nil }
            return (driver.value.keys.fileContent, driver.value.keys.isKeyFileReadOnly)
        }.get()
    }

    /// Asks every present member to make the change, and returns their answers.
    ///
    /// - Throws: `KeyRefusal` if this node can't make the change itself, or is running another one.
    public func change(_ change: KeyChange) async throws -> KeyReport {
        let promise = eventLoop.makePromise(of: KeyReport.self)
        run {
            $0.keys.change(change, promise: promise, driver: $0)
        } orElse: {
            promise.fail(GossipClosed())
        }
        return try await promise.futureResult.get()
    }

    // MARK: Handing over to a new process

    /// Stops gossip, and returns when the write in progress is on disk; nil if gossip is closed.
    package func suspend() async -> GossipSuspension? {
        await withCheckedContinuation { continuation in
            run { [pool] driver in
                let suspension = GossipSuspension(driver)
                pool.submit { _ in continuation.resume(returning: suspension) }
                suspension.block(driver)
            } orElse: {
                continuation.resume(returning: nil)
            }
        }
    }

    /// Lets a process that has inherited the node write and vote, once the old one has retired.
    package func beginVoting() {
        run { $0.store.queue.isHeld = false }
    }

    // MARK: Closing

    /// Leaves the cluster in an orderly way. The node announces that it is draining, waits at most
    /// `drainTime` until the views no longer need it, and then tells all members that it leaves.
    ///
    /// - Returns: the names of the members that have not acknowledged this.
    @discardableResult
    public func leave(drainTime: Duration = .milliseconds(1_500)) async -> [String] {
        let promise = eventLoop.makePromise(of: [String].self)
        run {
            $0.depart(within: drainTime, promise: promise)
        } orElse: {
            promise.succeed([])
        }
        return (try? await promise.futureResult.get()) ?? []
    }

    /// Stops without informing other nodes, and completes the writes that wait. Call it once, after
    /// `leave` if the departure is planned.
    public func close() async {
        let closed = eventLoop.flatSubmit { [driver] in
            driver.value.close()
            let store = driver.value.store
            // Releasing a shared lock would release it for the other process too.
            let locked = store.queue.isHeld ? nil : store.directory
            return store.queue.finish().map { locked }
        }
        let state = try? await closed.get()
        failing.finish()
        // The thread pool ends before the event loop, because it reports its results there.
        try? await pool.shutdownGracefully()
        state?.release()
        try? await group.shutdownGracefully()
    }

    private func run(
        _ body: @escaping @Sendable (GossipDriver) -> Void,
        orElse closed: @escaping @Sendable () -> Void = {}
    ) {
        eventLoop.execute { [driver] in
            guard !driver.value.isClosed else { return closed() }
            body(driver.value)
        }
    }
}

extension GossipStart {
    fileprivate var firstSnapshot: ClusterSnapshot {
        let own = ClusterMember(
            Member(
                name: configuration.name, address: configuration.address,
                incarnation: Incarnation(instance: configuration.instance),
                metadata: configuration.metadata))
        return ClusterSnapshot(cluster: configuration.cluster, own: own, members: [own])
    }
}

/// The service was closed before it could answer.
public struct GossipClosed: Error {
    public init() {}
}
