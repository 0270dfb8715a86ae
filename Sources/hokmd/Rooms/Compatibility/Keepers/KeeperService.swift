package import Delivery
package import Gossip
package import Link
package import Logging
public import NIOCore
package import Sockets

/// Runs the keeper of a node on one event loop: that of the node's rooms, if it has some.
public final class KeeperService: Sendable {
    /// Nil without a state directory. It starts and stops with the keeper.
    package let ledger: LedgerService?
    private let state: NIOLoopBound<KeeperLoop>

    /// - Parameters:
    ///   - folder: where the rooms are stored; nil for a keeper without a disk.
    ///   - observeWrite: receives the time of each write, on the event loop.
    package init(
        folder: String?, ledger: LedgerService?, identity: LinkIdentity, keyring: Keyring,
        gossip: GossipService,
        loop: SocketLoop, logger: Logger, observeWrite: @escaping @Sendable (Duration) -> Void
    ) async throws {
        self.ledger = ledger
        state = try await loop.submit {
            let hub = try LinkHub(
                eventLoop: loop, identity: identity, keyring: keyring,
                timing: LinkTiming(region: gossip.snapshot.own.region),
                timeScale: gossip.timeScale, logger: logger)
            let store = KeeperStore(
                folder: folder, keyring: keyring, loop: loop, logger: logger,
                observeWrite: observeWrite)
            return NIOLoopBound(
                KeeperLoop(hub: hub, store: store, ledger: ledger, gossip: gossip), eventLoop: loop)
        }.get()
    }

    /// Loads the store and starts the keeper. After `time` it returns, and the start continues.
    public func open(within time: Duration) async {
        let opened = state.eventLoop.makePromise(of: Void.self)
        state.eventLoop.execute { self.state.value.open(opened) }
        state.eventLoop.scheduleTask(in: TimeAmount(time)) { opened.succeed() }
        try? await opened.futureResult.get()
    }

    /// Connects the keeper with the server that runs on its event loop.
    public func attach(_ rooms: RoomsService) async {
        try? await state.eventLoop.submit { self.state.value.attach(rooms.state.value) }.get()
    }

    public func totals() -> EventLoopFuture<KeeperTotals> {
        state.eventLoop.submit { self.state.value.totals }
    }

    /// Closes the links and the store. After `time` it returns, even if the disk hangs.
    ///
    /// - Parameter flushes: whether it first stores what the servers still send.
    public func stop(within time: Duration, flushes: Bool) async {
        try? await state.eventLoop.flatSubmit {
            self.state.value.stop(within: TimeAmount(time), flushes: flushes)
        }.get()
    }
}
