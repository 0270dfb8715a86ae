internal import ClusterStore
internal import Core
internal import DequeModule
internal import Game
internal import Gossip
internal import Link

/// The copying of a server's paused rooms to the side that is not in use. They replace all rooms that
/// it has from earlier times.
enum RoomTransfer {
    case toStore(StoreClient, commands: Int)
    case toKeepers(KeeperClient, batch: UInt64)

    init(of manager: borrowing RoomManager, replacing listed: [RoomCode], in store: StoreClient) {
        let commands: [MigrationCommand] =
            listed.map { .room($0, nil) } + Self.records(of: manager).map { .room($0.code, $1) }
        let now = manager.turn.now
        for command in commands { store.send(forMigration: .migration(command), now: now) }
        self = .toStore(store, commands: commands.count)
    }

    init(of manager: borrowing RoomManager, in view: View, to keepers: KeeperClient) {
        self = .toKeepers(keepers, batch: keepers.feed.sequence)
        guard keepers.storesRooms else { return }
        // The horizon voids the records of former servers, and a new writer's first batch its own.
        for link in keepers.feed.links { keepers.feed.send(.horizon(Horizon(view)), on: link.id) }
        keepers.feed.setWriter(manager.instance, lineage: view.lineage)
        _ = keepers.feed.review(now: manager.turn.now)
        let records = Self.records(of: manager).compactMap { running, saved in
            // This server may miss the deciding view. The room then stops, and its copy stands for the record.
            running.storage.latestBatch = keepers.feed.sequence
            return keepers.feed.record(
                saved.isExact ? .exact : .checkpoint, of: running.code,
                epoch: running.replication.epoch, revision: saved.revision, savedAt: saved.savedAt,
                saved.record)
        }
        keepers.feed.flush(all: records, now: manager.turn.now)
    }

    var isComplete: Bool {
        switch self {
        case .toStore(let store, let commands): store.migrationReplies.count == commands
        case .toKeepers(let keepers, let batch):
            !keepers.storesRooms
                || keepers.feed.links.contains(where: \.hasDisk)
                    && keepers.feed.links.allSatisfy { !$0.hasDisk || $0.stored >= batch }
                    && keepers.feed.isStored(batch, by: keepers.ledgers.quorum)
        }
    }

    private static func records(of manager: borrowing RoomManager) -> [(ReplicatedRoom, SavedRoom)]
    {
        let (durability, now, savedAt) = (
            manager.settings.durability, manager.turn.now, manager.turn.tokens.latest
        )
        guard durability != .off else { return [] }
        return manager.rooms.sorted { !$0.room.hasEnded && $0.replication.committed > 0 }.map {
            running in
            let isExact =
                durability == .move || !running.replication.hasSuccessor
                || running.room.state.restoration.heldUntil != nil
            // Any later owner must replace an exact record before the next move.
            if isExact { running.room.state.duty = .save }
            let saved = SavedRoom(
                instance: running.room.state.instance, revision: running.replication.committed,
                isExact: isExact, savedAt: savedAt,
                record: running.replication.committedRecord ?? running.room.ownRecord(at: now))
            return (running, saved)
        }
    }
}
