internal import ClusterStore
internal import Core
internal import Delivery
internal import DequeModule
internal import Game
internal import Gossip
internal import Link

/// Passes a server's rooms and results to the store or to the keepers, whichever the view uses. While
/// a `Migration` pauses the rooms, it passes them to neither.
final class MigratingStore: RoomStore {
    private let store: StoreClient
    private let keepers: KeeperClient
    // It never calls back into this class, and checks for that would cost time in each turn.
    @exclusivity(unchecked) private var migration: Migration
    @exclusivity(unchecked) private var usesStore = false
    /// What the rooms were last adjusted to.
    @exclusivity(unchecked) private var applied = (usesStore: false, isPaused: false)
    /// The site's open queries, which the other side must answer after a migration.
    private var lookUps: [UInt64: String] = [:]
    private var isParking = false
    /// When a stop no longer waits for the end of a pause. Only then is it known which side needs the
    /// exact records.
    @exclusivity(unchecked) private var parkAt = Milliseconds.max
    private static let decisionAwaitedMax: Milliseconds = 500

    init(_ settings: RoomSettings) {
        (store, keepers) = (StoreClient(settings), KeeperClient(settings))
        migration = Migration(store, keepers)
    }

    private var active: any RoomStore { usesStore ? store : keepers }

    /// Whether `review` has nothing to do.
    var isIdle: Bool { usesStore ? store.isIdle : keepers.isIdle }

    func status(of manager: RoomManager) -> StorageStatus {
        var status = usesStore ? store.status(of: manager) : keepers.status(of: manager)
        status.migrationObstacle = migration.obstacle
        return status
    }

    // MARK: The cluster

    func update(_ roster: KeeperRoster, in view: View?) {
        store.update(roster, in: view)
        keepers.update(roster, in: view)
        migration.wake()
    }

    func installed(_ cluster: ClusterStatus, after before: [ServerInstance], now: Milliseconds) {
        guard let view = cluster.map.view else { return }
        usesStore = view.usesStore
        store.installed(cluster, after: before, now: now)
        keepers.installed(cluster, after: before, now: now)
        migration.installed(view, now: now)
    }

    func instanceChanged() { keepers.instanceChanged() }

    func majorityChanged() {
        store.majorityChanged()
        keepers.majorityChanged()
    }

    func linkUp(_ link: ServerLink, at own: ServerInstance) {
        link.purpose == .store
            ? store.linkUp(link.id, from: link.peer.id)
            : keepers.linkUp(link.id, from: link.peer.id, at: own)
    }

    func linkDown(_ link: ServerLink) {
        link.purpose == .store ? store.linkDown(link.id) : keepers.linkDown(link.id)
    }

    func receive(
        _ message: ServerLinkMessage, on link: LinkID, from node: NodeID,
        _ manager: inout RoomManager
    ) {
        if case .store(let batch) = message {
            store.receive(batch, on: link, &manager)
        } else {
            keepers.receive(message, on: link, from: node, &manager)
        }
        migration.receive(message, in: manager.turn)
    }

    // MARK: Turns

    /// `.max` if nothing is due.
    func deadline(after now: Milliseconds) -> Milliseconds {
        let next = min(store.deadline(after: now), parkAt, max(migration.deadline, max(now, 0)))
        return usesStore ? next : min(next, keepers.deadline(after: now))
    }

    /// Does what is due, before the rooms' changes are replicated.
    func advance(_ manager: inout RoomManager) {
        if applied.usesStore != usesStore || applied.isPaused && !migration.isPaused {
            resume(&manager)
        }
        if parkAt <= manager.turn.now || parkAt != .max && !migration.isPaused { park(&manager) }
        store.advance(&manager)
        if !usesStore { keepers.advance(&manager) }
    }

    /// Sends the records and the events of this turn.
    func endTurn(_ manager: inout RoomManager) {
        if !usesStore {
            keepers.endTurn(&manager)
        } else if migration.isPaused {
            store.advanceStop(&manager)
        } else {
            store.endTurn(&manager)
        }
        guard migration.deadline <= manager.turn.now else { return }
        migration.advance(at: manager, isParking: isParking)
        if migration.isPaused { applied.isPaused = true }
    }

    func takeOutgoing(view: UInt64, effects: inout Deque<RoomServerEffect>) {
        store.takeOutgoing(view: view, effects: &effects)
        keepers.takeOutgoing(view: view, effects: &effects)
    }

    /// Ends the pause. What has happened in it goes to the side in use before players see it.
    private func resume(_ manager: inout RoomManager) {
        let (hasSwitched, now) = (applied.usesStore != usesStore, manager.turn.now)
        applied = (usesStore, false)
        for running in manager.rooms.sorted() {
            let since = running.storage.pendingSince ?? running.saves.pendingSince
            let wasPaused = running.storage.isPaused
            if !usesStore, !running.room.hasEnded { running.room.state.duty = .nothing }
            if hasSwitched {
                (running.storage, running.saves, running.isPosting) = (
                    RoomStorage(), RoomSaves(), false
                )
            } else if wasPaused {
                running.storage.resume(now: now)
            }
            if wasPaused, usesStore {
                running.room.state.needsCheckpoint = true
                running.saves.includeAll(through: running.room.state.audience.revision)
            }
            if let since, hasSwitched || wasPaused {
                running.endWaitForDisks(after: now - since, in: &manager.turn)
            }
            manager.wake(running)
        }
        if !manager.isParked { manager.decideTakeovers() }
        guard hasSwitched else { return }
        for (query, id) in lookUps.sorted(by: <) { active.lookUp(id, query: query, now: now) }
        if isParking { park(&manager) }
    }

    /// Stores all rooms exactly, and stops them for good.
    func park(_ manager: inout RoomManager) {
        let waits = !exchange(&isParking, with: true) && migration.isPaused
        parkAt = waits ? manager.turn.now + Self.decisionAwaitedMax : .max
        guard !waits else { return }
        usesStore ? store.park(&manager) : keepers.park(&manager)
    }

    /// Whether that is done, or can't be.
    func hasParked(_ manager: RoomManager) -> Bool {
        parkAt == .max && (usesStore ? store.hasParked(manager) : keepers.hasParked(manager))
    }

    // MARK: Rooms

    func save(_ running: ReplicatedRoom, in turn: inout RoomsTurn) {
        if migration.isPaused {
            running.storage.pause(now: turn.now)
            // A successor that continues from this revision must store it.
            if !running.room.hasEnded { running.room.state.duty = .save }
        } else if usesStore {
            store.save(running, in: &turn)
        } else if !running.room.hasEnded {
            keepers.save(running, in: &turn)
        }
    }

    func restore(_ missing: MissingRoom, by map: ServerMap, in turn: inout RoomsTurn)
        -> RestoreOutcome
    {
        migration.isPaused ? .wait : active.restore(missing, by: map, in: &turn)
    }

    func save(
        _ copy: inout HeldCopy, of code: RoomCode, _ cluster: ClusterStatus, in turn: RoomsTurn
    ) {
        active.save(&copy, of: code, cluster, in: turn)
    }

    var copiesEnds: Bool { usesStore || migration.isPaused }
    var isSearching: Bool { active.isSearching }
    func remove(_ code: RoomCode, through epoch: UInt64) { active.remove(code, through: epoch) }
    func mayHave(_ code: RoomCode) -> Bool { active.mayHave(code) }
    func hasAllRooms(in map: ServerMap) -> Bool { active.hasAllRooms(in: map) }
    func forget(_ code: RoomCode) { active.forget(code) }

    // MARK: Orders and results

    var reportsResults: Bool { usesStore ? store.reportsResults : keepers.reportsResults }
    func refusal(ofOrder isOrder: Bool) -> String? { active.refusal(ofOrder: isOrder) }
    func post(from running: ReplicatedRoom) { active.post(from: running) }

    func lookUp(_ id: String, query: UInt64, now: Milliseconds) {
        lookUps[query] = id
        active.lookUp(id, query: query, now: now)
    }

    func review(now: Milliseconds, isNeeded: (UInt64) -> Bool) {
        lookUps = lookUps.filter { isNeeded($0.key) }
        active.review(now: now, isNeeded: isNeeded)
    }

    func popAnswer(now: Milliseconds) -> StoreAnswer? { active.popAnswer(now: now) }
}
