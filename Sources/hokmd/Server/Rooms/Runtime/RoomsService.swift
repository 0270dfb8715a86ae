public import Core
public import Game
public import Gossip
public import Keys
public import Link
public import Logging
public import NIOCore
public import PlayerProtocol
public import RoomMessages
public import Sockets
package import StoreMessages

/// Runs the rooms and the lobby of a server on one event loop. Gateways of the same process call it
/// directly; gateways of other nodes and the other servers use links.
public final class RoomsService: RoomsPort {
    /// How this server takes part in its cluster.
    public struct Node: Sendable {
        public var identity: LinkIdentity
        public var keyring: Keyring
        public var timing: LinkTiming
        /// The address on which it accepts links.
        public var listen: Address

        public init(
            identity: LinkIdentity, keyring: Keyring, timing: LinkTiming = LinkTiming(),
            listen: Address
        ) {
            self.identity = identity
            self.keyring = keyring
            self.timing = timing
            self.listen = listen
        }
    }

    /// Receives how long commits, pauses and failovers took, and the notes about rooms. Called on the rooms' event loop.
    public struct Observer: Sendable {
        public var commit: @Sendable (Duration) -> Void
        public var pause: @Sendable (Duration) -> Void
        public var failover: @Sendable (Duration) -> Void
        public var note: @Sendable (RoomNote) -> Void

        public init(
            commit: @escaping @Sendable (Duration) -> Void,
            pause: @escaping @Sendable (Duration) -> Void,
            failover: @escaping @Sendable (Duration) -> Void,
            note: @escaping @Sendable (RoomNote) -> Void
        ) {
            self.commit = commit
            self.pause = pause
            self.failover = failover
            self.note = note
        }
    }

    /// The address on which this server accepts links, with the port that the system chose for port
    /// 0.
    public let linkAddress: Address
    private let loop: SocketLoop
    private let state: NIOLoopBound<RoomsLoop>
    private let subscription: ClusterSubscription

    /// - Parameters:
    ///   - loop: the event loop on which the rooms run.
    ///   - botWorkers: finds the moves of strong bots.
    /// - Throws: if the server cannot listen on the address for links.
    public init(
        settings: RoomSettings, tokens: SeatTokens, node: Node, gossip: GossipService,
        reports: ReportStore, observer: Observer, loop: SocketLoop, botWorkers: BotWorkers,
        logger: Logger
    ) async throws {
        self.loop = loop
        let instance = ServerInstance(
            id: NodeID(name: node.identity.name), instance: node.identity.instance)
        let state = try await loop.submit {
            let hub = try LinkHub(
                eventLoop: loop, identity: node.identity, keyring: node.keyring,
                timing: node.timing, timeScale: gossip.timeScale, logger: logger)
            return NIOLoopBound(
                RoomsLoop(
                    settings: settings, tokens: tokens, instance: instance, hub: hub,
                    gossip: gossip,
                    reports: reports, observer: observer, botWorkers: botWorkers, logger: logger),
                eventLoop: loop)
        }.get()
        self.state = state
        linkAddress = try await loop.flatSubmit {
            state.value.hub.listen(on: node.listen)
        }.get()
        subscription = gossip.subscribe(on: loop) { state.value.handle($0) }
        reports.onWeight { factor in
            loop.execute { state.value.setWeightFactor(factor) }
        }
    }

    /// Registers a gateway's event loop. Call this before it sends anything.
    public func register(_ gateway: GatewayID, _ port: any GatewayPort) {
        loop.execute { self.state.value.register(gateway, port) }
    }

    /// Removes gateways whose event loops end. They receive nothing any more.
    public func unregister(_ gateways: [GatewayID]) async {
        try? await loop.submit { for gateway in gateways { self.state.value.unregister(gateway) } }
            .get()
    }

    public func send(_ frames: [GatewayFrame], from gateway: GatewayID) {
        loop.execute { self.state.value.receive(frames, from: gateway) }
    }

    /// The current totals, for metrics.
    public func totals() -> EventLoopFuture<RoomsTotals> {
        loop.submit { self.state.value.totals }
    }

    /// After this time, a drain moves all remaining rooms at once.
    public func hurry(after time: Duration) {
        loop.scheduleTask(in: TimeAmount(time)) { self.state.value.hurry() }
    }

    /// Waits until this server holds no room any more, because each has moved or ended.
    ///
    /// - Returns: whether that happened within this time.
    public func drained(within time: Duration) async -> Bool {
        let promise = loop.makePromise(of: Bool.self)
        loop.execute { self.state.value.whenDrained(promise) }
        loop.scheduleTask(in: TimeAmount(time)) { promise.succeed(false) }
        return (try? await promise.futureResult.get()) ?? false
    }

    /// Stops all rooms for good, and waits at most this long until the store has them.
    public func park(within time: Duration) async {
        try? await loop.flatSubmit { self.state.value.park(within: TimeAmount(time)) }.get()
    }

    /// Closes all links. Call this once, at the end.
    public func stop() async {
        subscription.cancel()
        try? await loop.flatSubmit { self.state.value.stop() }.get()
    }

    /// The rooms that run here, in the order of their codes.
    public func listing() -> EventLoopFuture<[RoomListing]> {
        loop.submit { self.state.value.listing }
    }

    /// A room that runs here or of which this server holds a copy.
    public func listing(of room: RoomCode) -> EventLoopFuture<RoomListing?> {
        loop.submit { self.state.value.listing(of: room) }
    }

    /// Handles a site's request about a match. The answer comes within four seconds.
    public func answer(_ request: MatchRequest) async -> MatchAnswer {
        await withCheckedContinuation { waiter in
            loop.execute { self.state.value.handle(request, waiter) }
        }
    }

    /// Nil while rooms are moving to this server.
    package func matches(_ filter: RunningMatches.Filter) -> EventLoopFuture<RunningMatches?> {
        loop.submit { self.state.value.matches(filter) }
    }

    /// Removes the users whose tokens are refused now. With nil, signed users wait for the next call.
    package func use(_ revocations: Revocations?) -> EventLoopFuture<Void> {
        loop.submit { self.state.value.use(revocations) }
    }

    /// Sends a notice to every session in every room that runs here.
    public func announce(_ text: String) -> EventLoopFuture<Void> {
        loop.submit { self.state.value.announce(text) }
    }
}

extension RoomsService: LocalServer {
    package var presentInstance: ServerInstance { state.value.instance }

    package func attach(_ store: some LocalStore) { state.value.store = store }

    package func storeLink(isUp: Bool) { state.value.localStoreLink(isUp: isUp) }

    package func receive(fromStore batch: FrameBatch<StoreFrame>) {
        state.value.receiveLocally(.store(batch))
    }
}
