package import Calls
internal import Gossip
internal import Link
package import Logging
internal import NIOCore
package import StoreMessages
package import StoreSQLite
internal import Synchronization

/// Imports the data that a node has outside the store into the store (docs/decisions/releases.md#import).
package final class Importer: Sendable {
    /// Returns nil if no server could restore the room. The store itself reads no record.
    package typealias RoomReader = @Sendable (FormerRoom) -> SavedRoom?

    package let files: FileExport
    private let rooms: RoomImport
    private let gossip: GossipService
    private let drainTimedOut = Atomic(false)

    private static let pollInterval = TimeAmount.milliseconds(100)

    package init(
        _ store: StoreService, found: FoundRooms, _ queries: NodeQueries, log: Logger,
        readRoom: @escaping RoomReader
    ) {
        files = FileExport(store.disk, found: found, queries, log: log)
        rooms = RoomImport(store, queries, readRoom: readRoom, log: log)
        gossip = queries.gossip
    }

    /// What the import waits for at this node; nil if it has no part in one.
    package var obstacle: String? { files.obstacle ?? rooms.obstacle }
    package var hasFailedToDrain: Bool { drainTimedOut.load(ordering: .relaxed) }

    /// Returns when the store is in use. `files` goes on after that.
    package func run() async {
        files.start()
        while !Task.isCancelled, gossip.snapshot.view?.awaitsImport != false {
            await rooms.advance()
            await pause()
        }
        rooms.end()
    }

    /// Waits until the store has all of this node's files. The last disks keep theirs for their next start.
    package func drain(within time: Duration) async {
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

/// What a node has read from `rooms.db` at its start.
package struct FoundRooms: Sendable {
    let rooms: FormerRooms
    /// Why rooms are missing.
    let loss: String?

    package init(rooms: FormerRooms = FormerRooms(), loss: String? = nil) {
        self.rooms = rooms
        self.loss = loss
    }
}
