import Gossip
import Logging
import NIOCore
import Synchronization

/// Brings the data that a node has outside the store into it (docs/decisions/import.md).
final class Importer: Sendable {
    let files: FileExport
    private let rooms: RoomImport
    private let gossip: GossipService
    private let drainTimedOut = Atomic(false)

    private static let pollInterval = TimeAmount.milliseconds(100)

    init(_ store: StoreService, found: FormerRoomsCheck.Found, _ queries: NodeQueries, log: Logger)
    {
        files = FileExport(store.disk, found: found, queries, log: log)
        rooms = RoomImport(store, queries, log: log)
        gossip = queries.gossip
    }

    /// What the import waits for at this node; nil if it has no part in one.
    var obstacle: String? { files.obstacle ?? rooms.obstacle }
    var hasFailedToDrain: Bool { drainTimedOut.load(ordering: .relaxed) }

    /// Returns when the store is in use. `files` goes on after that.
    func run() async {
        files.start()
        while !Task.isCancelled, gossip.snapshot.view?.awaitsImport != false {
            await rooms.advance()
            await pause()
        }
        rooms.end()
    }

    /// Waits until the store has all of this node's files. The last disks keep theirs for their next start.
    func drain(within time: Duration) async {
        let end = ContinuousClock.now + time
        while files.hasUnsent, !gossip.snapshot.heirs.isEmpty {
            guard .now < end else { return drainTimedOut.store(true, ordering: .relaxed) }
            await pause()
        }
    }

    private func pause() async {
        try? await gossip.eventLoop.scheduleTask(in: Self.pollInterval) {}.futureResult.get()
    }
}
