internal import ClusterStore
internal import Core
internal import Delivery
internal import DequeModule
internal import Game
internal import Gossip
internal import Link

/// A server's part in moving the cluster's data between the keepers and the store, in either direction
/// (docs/decisions/migration.md).
///
/// It is a participant of a two-phase commit within one view. The view's first server copies the
/// results while games go on. When all servers are ready, each pauses its rooms, waits for the events
/// that are under way, and copies its rooms. The first one then copies the last results. Both sides
/// now have everything, so the next view may name either.
struct Migration {
    private enum Stage {
        case preparing
        case ready
        /// The successors lack these revisions, which were made before the pause.
        case settling([(room: ReplicatedRoom, revision: UInt64)])
        case copyingRooms(RoomTransfer)
        case roomsCopied
        case copyingLastResults
        case done
        /// The next view begins again.
        case calledOff
    }

    private let store: StoreClient
    private let keepers: KeeperClient
    private var view: View?
    private var session: StoreSessionID?
    private var stage = Stage.preparing
    /// The step that all servers have reached.
    private var reached = MigrationStep.preparing
    private var results: ResultTransfer
    private var pausedAt: Milliseconds?
    private var notBefore = Milliseconds.min
    /// When `advance` is due; `.max` while there is nothing to do.
    private(set) var deadline = Milliseconds.max
    /// Why this server is not ready.
    private(set) var obstacle: String?

    private static let reviewInterval: Milliseconds = 20
    /// Attempts that fail take at most a twentieth of the players' time.
    private static let retryFactor: Milliseconds = 20

    init(_ store: StoreClient, _ keepers: KeeperClient) {
        (self.store, self.keepers, results) = (store, keepers, ResultTransfer(store, keepers))
    }

    var isPaused: Bool { pausedAt != nil }

    mutating func wake() { if view?.store != nil { deadline = .min } }

    mutating func installed(_ newer: View, now: Milliseconds) {
        // In a view that this server has missed, the copies may have been dropped.
        let isSameCopy =
            newer.number == view.map { $0.number + 1 } && newer.lineage == view?.lineage
            && (newer.store?.phase == view?.store?.phase
                || view?.store?.phase == .entering && newer.store?.phase == .inUse)
        results.interrupt(keepsProgress: isSameCopy)
        endPause(now: now)
        if newer.usesStore != view?.usesStore { notBefore = .min }
        (view, session, stage, reached, obstacle) = (newer, nil, .preparing, .preparing, nil)
    }

    private mutating func endPause(now: Milliseconds) {
        if let start = pausedAt.take() {
            notBefore = now + Self.retryFactor * min(now - start, MigrationStep.pauseMax)
        }
        deadline = .min
    }

    mutating func receive(_ message: ServerLinkMessage, in turn: borrowing RoomsTurn) {
        if case .store(let batch) = message {
            guard deadline != .max, batch.view == view?.number else { return }
            for case .migration(let step) in batch.frames { reached = step }
        } else if case .ledger(let batch) = message, let view, session == store.session {
            for frame in batch.frames { results.receive(frame, in: view, turn) }
        }
        wake()
    }

    mutating func advance(at manager: borrowing RoomManager, isParking: Bool) {
        let now = manager.turn.now
        let isFirst = view?.servers.first?.serverInstance == manager.instance
        guard let view, view.store != nil, isPaused || manager.cluster.isInView,
            view.isMigrating || isFirst && results.hasLedgersToImport
        else { return deadline = .max }
        deadline = now + (isPaused ? 1 : 10) * Self.reviewInterval
        if case .done = stage { return }
        let isNewSession = exchange(&session, with: store.session) != store.session
        if let pausedAt, isNewSession || isParking || pausedAt + MigrationStep.pauseMax <= now {
            stage = .calledOff
            return endPause(now: now)
        }
        if isNewSession {
            results.interrupt(keepsProgress: true)
            if case .ready = stage { stage = .preparing }
        }
        guard session != nil else {
            return obstacle = view.isMigrating ? "the store can't commit" : nil
        }
        guard view.isMigrating else { return results.advance(in: view, now: now) }
        while !isParking, let next = nextStage(in: view, at: manager, isFirst: isFirst) {
            stage = next
        }
    }

    /// Nil while the present stage lasts.
    private mutating func nextStage(in view: View, at manager: borrowing RoomManager, isFirst: Bool)
        -> Stage?
    {
        let now = manager.turn.now
        switch stage {
        case .preparing:
            if isFirst { results.advance(in: view, now: now) }
            obstacle =
                isFirst && !results.hasCopiedAll(in: view)
                ? "results are being copied" : obstacle(in: view, at: manager)
            guard obstacle == nil else { return nil }
            store.report(.ready)
            return .ready
        case .ready:
            if isFirst { results.advance(in: view, now: now, beginsPage: reached < .ready) }
            guard reached >= .ready, results.isIdle, obstacle(in: view, at: manager) == nil else {
                return nil
            }
            (pausedAt, deadline) = (now, now + Self.reviewInterval)
            // Its answer also shows that the store has answered all earlier commands.
            store.send(forMigration: .list(manager.instance), now: now)
            return .settling(
                manager.rooms.sorted { !$0.isSettled }.map { ($0, $0.room.state.audience.revision) }
            )
        case .settling(let unsettled):
            guard
                unsettled.allSatisfy({
                    $0.hasStopped || $0.replication.isSafe && $0.replication.committed >= $1
                }),
                view.usesStore || !manager.rooms.all.values.contains(where: \.isPosting),
                case .rooms(let listed, _)? = store.migrationReplies.popFirst()
            else { return nil }
            return .copyingRooms(
                view.usesStore
                    ? RoomTransfer(of: manager, in: view, to: keepers)
                    : RoomTransfer(of: manager, replacing: listed, in: store))
        case .copyingRooms(let transfer):
            guard transfer.isComplete else { return nil }
            store.migrationReplies = []
            store.report(isFirst ? .roomsCopied : .done)
            return isFirst ? .roomsCopied : .done
        case .roomsCopied:
            guard reached >= .roomsCopied else { return nil }
            results.interrupt(keepsProgress: true)
            return .copyingLastResults
        case .copyingLastResults:
            results.advance(in: view, now: now)
            guard results.hasCopiedAll(in: view) else { return nil }
            store.report(.done)
            return .done
        case .done, .calledOff: return nil
        }
    }

    /// Only running rooms are copied, so the side in use must have no other room of this server.
    private func obstacle(in view: View, at manager: borrowing RoomManager) -> String? {
        guard notBefore <= manager.turn.now else { return "an attempt has failed lately" }
        guard manager.cluster.seesMajority, manager.cluster.draining.isEmpty,
            manager.cluster.hasAnnouncedView, manager.takeovers.pending.isEmpty
        else { return "rooms are moving between servers" }
        guard
            !keepers.storesRooms
                || keepers.roster.keepers(in: view).allSatisfy({ node in
                    keepers.feed.links.contains { $0.node == node && $0.disk != nil }
                })
        else { return "a node with stored rooms has no link" }
        let runsAll =
            view.usesStore
            ? store.runsAllStoredRooms
            : !keepers.storesRooms || keepers.restorer.horizon?.view == view.number
        return runsAll ? nil : "stored rooms may still have to be restored"
    }
}
