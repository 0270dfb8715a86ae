import Admin
import Delivery
import Glibc
import Gossip
import Link
import Logging
import NIOCore
import Rooms
import Sockets
import Store

/// Runs both of a node's ways to store rooms and results, and answers from the one that the view uses
/// (docs/decisions/migration.md). Outside a migration, the other one has no file, link or timer.
final class NodeStorage: Sendable {
    /// Nil without a state directory.
    let store: StoreService?
    private let keeper: KeeperService
    private let gossip: GossipService
    /// The state directory of a node with `durability: off`.
    private let folderWithoutRooms: String?
    private let movedMarker: String?

    /// How long the start waits for the files. A node whose disk hangs starts without them.
    private static let loadingMax = Duration.seconds(5)

    init(
        _ settings: Settings, node: LocalNode, keyring: Keyring, gossip: GossipService,
        loop: SocketLoop, log: Logger
    ) async throws {
        let observeWrite: @Sendable (Duration) -> Void = { [counted = node.counted] in
            counted.storeWrites.record($0)
        }
        var store: StoreService?
        if let folder = settings.stateDirectory?.text {
            let disk = try StoreThread(
                folder: folder, database: node.storeURL, settings, keyring: keyring, log: log,
                observeWrite: observeWrite)
            disk.meter.record(loss: node.storeLoss)
            ForeignResults(disk, NodeQueries(node: node, gossip: gossip), log: log).start()
            store = try await StoreService(
                disk, identity: settings.linkIdentity(.store, of: gossip), keyring: keyring,
                gossip: gossip, loop: loop, log: log)
        }
        keeper = try await KeeperService(
            folder: settings.storeFolder,
            ledger: settings.makeLedger(webhook: store?.site, gossip: gossip, log: log),
            identity: settings.linkIdentity(.keeper, of: gossip), keyring: keyring, gossip: gossip,
            loop: loop, logger: log, observeWrite: observeWrite)
        (self.store, self.gossip) = (store, gossip)
        movedMarker = settings.stateDirectory.map { "\($0.text)/rooms.moved" }
        folderWithoutRooms = settings.storeFolder == nil ? settings.stateDirectory?.text : nil
    }

    private var usesStore: Bool { gossip.snapshot.view?.usesStore ?? true }

    var results: (any ResultStore)? { usesStore ? store : keeper.ledger }

    /// The faults of the file with results that is not in use, which a migration needs.
    var passiveFaults: LedgerTotals? {
        guard let all = usesStore ? keeper.ledger?.totals : store?.resultTotals else { return nil }
        var faults = LedgerTotals(folder: all.folder, bytesMax: all.bytesMax)
        (faults.discarded, faults.discardedAt) = (all.discarded, all.discardedAt)
        faults.failure = all.failure
        return faults
    }

    func totals() -> EventLoopFuture<KeeperTotals> {
        guard usesStore, let store else { return keeper.totals() }
        // The start that has lost rooms may be followed by a migration within a second.
        return store.totals().and(keeper.totals()).map { totals, former in
            guard former.discarded != nil, totals.discarded == nil else { return totals }
            var totals = totals
            (totals.discarded, totals.discardedAge) = (former.discarded, former.discardedAge)
            totals.salvagedRooms = former.salvagedRooms
            return totals
        }
    }

    func open() async {
        // The file would become outdated. `StoredRoomsCheck` has protected its rooms.
        if let folderWithoutRooms { try? SealedStore.putAside(in: folderWithoutRooms) }
        // A keeper removes this marker when it has opened its file.
        if gossip.snapshot.view?.hasKeepers == false, let movedMarker { unlink(movedMarker) }
        let end = ContinuousClock.now + Self.loadingMax
        await store?.open(within: Self.loadingMax)
        await keeper.open(within: max(.zero, end - .now))
    }

    /// Connects both with the server that runs on their event loop.
    func attach(_ rooms: RoomsService) async {
        await keeper.attach(rooms)
        await store?.attach(rooms)
    }

    /// After `time` it returns, even if the disk hangs.
    func stop(within time: Duration, flushes: Bool) async {
        let closing = Task { await store?.stop(within: time) }
        await keeper.stop(
            within: usesStore ? min(time, StoreService.closingTimeMax) : time, flushes: flushes)
        await closing.value
    }
}
