internal import Core
internal import Delivery
internal import DequeModule
internal import Game
internal import Gossip
internal import Link

/// A server's side of the keepers (docs/decisions/durability.md). Its rooms go to them, and come back
/// if no other server has a copy. `MigratingStore` passes it the links and the turns.
final class KeeperClient: RoomStore {
    private let settings: RoomSettings
    // These never call back into this class, and checks for that would cost each turn 4 %.
    @exclusivity(unchecked) var feed: KeeperFeed
    @exclusivity(unchecked) private(set) var restorer = Restorer()
    @exclusivity(unchecked) var ledgers = LedgerClient()
    private(set) var roster = KeeperRoster()
    /// Whether a node of the cluster has a ledger, or will have one again.
    private var hasLedger = false
    private(set) var reportsResults = false
    /// Rooms that wait for a disk, with the number of their batch, in its order.
    private var unstored: Deque<(sequence: UInt64, room: ReplicatedRoom)> = []

    /// Within this time a server that has a missing view sends it, or is removed for its broken link.
    private static let viewsAwaitedMax: Milliseconds = 10_000

    init(_ settings: RoomSettings) {
        (self.settings, feed) = (settings, KeeperFeed(settings.durability))
    }

    var storesRooms: Bool { settings.durability != .off }
    var isIdle: Bool { ledgers.isIdle }
    var copiesEnds: Bool { false }
    func mayHave(_ code: RoomCode) -> Bool { false }

    func status(of manager: RoomManager) -> StorageStatus {
        var status = StorageStatus()
        if !ledgers.isIdle || !ledgers.awaitingDisks.isEmpty {
            let since = manager.rooms.all.values.lazy.compactMap(\.heldSince).min()
            status.resultsWaitedFor = since.map { manager.turn.now - $0 } ?? 0
        }
        guard storesRooms, let view = manager.map.view else { return status }
        let links = feed.links
        status.keepers = links.filter(\.isAwaited).map(\.node).sorted()
        status.lateKeepers = links.filter { $0.hasDisk && !$0.isAwaited }.map(\.node).sorted()
        status.unlinkedKeepers = roster.keepers(in: view).subtracting(links.map(\.node)).sorted()
        status.heldRooms = restorer.mayRestore ? 0 : restorer.orphans.count
        status.unprovenServers = restorer.unproven.map(\.id)
        status.isLeaseOver = feed.lease.isOver(at: manager.turn.now)
        return status
    }

    // MARK: The cluster

    func update(_ newer: KeeperRoster, in view: View?) {
        roster = newer
        if storesRooms { restorer.roster = roster }
        guard let view else { return }
        (ledgers.quorum, hasLedger) = (DiskQuorum(voters: view.voters), roster.hasDisk(in: view))
        let isWanted = roster.deliversResults(in: view, ifUnknown: reportsResults)
        reportsResults = hasLedger && (isWanted || settings.reportsResults)
    }

    func installed(_ cluster: ClusterStatus, after before: [ServerInstance], now: Milliseconds) {
        update(roster, in: cluster.map.view)
        guard let view = cluster.map.view, !view.usesStore else {
            (feed.lease, unstored) = (RoomLease(), [])
            feed.setWriter(nil, lineage: 0)
            return ledgers.dropRequests()
        }
        guard storesRooms else { return }
        restorer.installed(cluster.map, after: before, now: now)
        if cluster.isInView { feed.setWriter(cluster.own, lineage: view.lineage) }
    }

    func instanceChanged() { feed.setWriter(nil, lineage: 0) }

    func majorityChanged() {
        feed.lease.loseMajority()
        restorer.requestReview()
    }

    func linkUp(_ link: LinkID, from node: NodeID, at own: ServerInstance) {
        guard storesRooms else { return feed.send(.abstain(own), on: link) }
        feed.linkUp(link, from: node)
        if let horizon = restorer.horizon { feed.send(.horizon(horizon), on: link) }
    }

    func linkDown(_ link: LinkID) {
        feed.linkDown(link)
        restorer.linkDown(link)
        ledgers.linkDown(link)
    }

    func receive(
        _ message: ServerLinkMessage, on link: LinkID, from node: NodeID,
        _ manager: inout RoomManager
    ) {
        let now = manager.turn.now
        if case .ledger(let batch) = message {
            for frame in batch.frames {
                ledgers.receive(frame, view: batch.view, on: link, now: now)
            }
        }
        guard case .keeper(let batch) = message, feed.links.contains(where: { $0.id == link })
        else { return }
        for frame in batch.frames {
            switch frame {
            case .status(let disk, let isStopping):
                feed.update(link, disk: disk, isStopping: isStopping)
            case .stored(let sequence): feed.acknowledged(sequence, on: link, now: now)
            case .orphan(let stored): restorer.add(stored, on: link)
            case .inventory(let header, let orphans):
                restorer.completeInventory(
                    header, orphanCount: orphans, view: batch.view, on: link, from: node)
            }
        }
    }

    // MARK: Turns

    /// `.max` if nothing is due.
    func deadline(after now: Milliseconds) -> Milliseconds {
        // Before the first turn both times are `.min`, from which a caller can't subtract.
        min(max(restorer.deadline ?? .max, max(now, 0)), feed.nextReview)
    }

    /// Does what is due for the lease, for late keepers and for orphans.
    func advance(_ manager: inout RoomManager) {
        let now = manager.turn.now
        if feed.nextReview <= now {
            feed.lease.renew(seesMajority: manager.cluster.seesMajority, now: now)
            feed.requestReview()
        }
        if restorer.deadline ?? .max <= now { reviewOrphans(&manager) }
        if feed.needsReview { wakeRooms(&manager) }
    }

    /// Sends the records and the events of this turn.
    func endTurn(_ manager: inout RoomManager) {
        while feed.hasWork {
            let all = feed.needsAllRecords ? allRecords(of: manager) : []
            feed.flush(all: all, now: manager.turn.now)
            // Without a keeper to wait for, the batch is confirmed at once.
            wakeRooms(&manager)
            manager.endTurn()
        }
        if ledgers.hasEvents { ledgers.postEvents(after: feed, now: manager.turn.now) }
    }

    func takeOutgoing(view: UInt64, effects: inout Deque<RoomServerEffect>) {
        feed.takeOutgoing(view: view, effects: &effects)
        ledgers.takeOutgoing(view: view, effects: &effects)
    }

    /// Lets the rooms continue whose records are on disk, and has all rooms decide again if the
    /// keepers need other records now.
    private func wakeRooms(_ manager: inout RoomManager) {
        if feed.review(now: manager.turn.now) {
            for running in manager.rooms.sorted() { manager.wake(running) }
        }
        while let first = unstored.first, first.sequence <= feed.confirmed {
            manager.wake(unstored.removeFirst().room)
        }
    }

    // MARK: Storing

    func save(_ running: ReplicatedRoom, in turn: inout RoomsTurn) {
        if let pause = running.storage.confirm(through: feed.confirmed, now: turn.now) {
            running.endWaitForDisks(after: pause, in: &turn)
        }
        let (policy, isLeaseOver) = (feed.policy, feed.lease.isOver(at: turn.now))
        guard policy.isActive || isLeaseOver else { return running.storage.forget() }
        // No player knows a new room before its successor has it. If this server were cut off now,
        // a record would make the repeated `create` wait for the lease.
        guard running.replication.committed > 0 || !running.replication.hasSuccessor else { return }
        // A room that waits for its players stays exact, so that another crash costs no further deal.
        let isExact =
            running.replication.hasSuccessor && running.room.state.restoration.heldUntil == nil
            ? policy.isExactWithSuccessor : policy.isExactWithoutSuccessor
        let isDue = running.storage.needsRecord(
            revision: running.room.state.audience.revision, epoch: running.replication.epoch,
            isExact: isExact,
            eachRevision: isExact || isLeaseOver)
        guard isDue || running.room.state.needsCheckpoint else { return }
        running.room.state.needsCheckpoint = false
        running.storage.wrote(
            epoch: running.replication.epoch, isExact: isExact, in: feed.sequence, now: turn.now)
        feed.put(record(of: running, in: turn))
        unstored.append((feed.sequence, running))
    }

    func save(
        _ copy: inout HeldCopy, of code: RoomCode, _ cluster: ClusterStatus, in turn: RoomsTurn
    ) {
        guard feed.policy.isActive else { return }
        copy.storedIn = feed.sequence
        feed.put(record(of: copy, code, cluster, in: turn))
    }

    func remove(_ code: RoomCode, through epoch: UInt64) { feed.remove(code, through: epoch) }

    /// The records of the running rooms, and of those that wait here for their new owner.
    private func allRecords(of manager: RoomManager) -> [StoredRoom] {
        manager.rooms.sorted().compactMap { record(of: $0, in: manager.turn) }
            + manager.copies.sorted.compactMap {
                record(of: $1, $0, manager.cluster, in: manager.turn)
            }
    }

    private func record(of running: ReplicatedRoom, in turn: RoomsTurn) -> StoredRoom? {
        feed.record(
            running.storage.isExact ? .exact : .checkpoint, of: running.code,
            epoch: running.replication.epoch, revision: running.room.state.audience.revision,
            savedAt: turn.tokens.latest, running.room.ownRecord(at: turn.now))
    }

    /// A copy keeps the batch number of its room's last record. So a keeper that has deleted that
    /// record does not accept the copy, whose room may have ended elsewhere.
    private func record(
        of copy: HeldCopy, _ code: RoomCode, _ cluster: ClusterStatus, in turn: RoomsTurn
    ) -> StoredRoom? {
        guard copy.storedIn != nil || (feed.hasEnded && copy.validated + 1 >= cluster.map.number)
        else { return nil }
        // The record must replace that of the server that drained, which deletes its own.
        let revision = copy.revision + (copy.holders.contains(cluster.own) ? 0 : 1)
        var stored = feed.record(
            feed.hasEnded ? .final : .exact, of: code, epoch: copy.epoch, revision: revision,
            savedAt: turn.tokens.latest, copy.record)
        if let sequence = copy.storedIn { stored?.sequence = sequence }
        return stored
    }

    /// Stores all copies of a parked server as they are.
    func park(_ manager: inout RoomManager) {
        guard storesRooms, !manager.isParked else { return }
        manager.park(now: manager.turn.now)
        feed.end()
        for stored in allRecords(of: manager) { feed.put(stored) }
    }

    /// Whether every keeper has stored what `park` sent, or can't.
    func hasParked(_ manager: RoomManager) -> Bool {
        guard storesRooms, feed.writer != nil else { return true }
        let hasAllLinks = manager.copies.isEmpty || status(of: manager).unlinkedKeepers.isEmpty
        return hasAllLinks
            && feed.links.allSatisfy { link in
                link.disk != nil && (link.disk != .working || link.stored == link.sent)
            }
    }

    // MARK: Orders and results

    func refusal(ofOrder isOrder: Bool) -> String? {
        !hasLedger ? StoreRefusal.noDisk : isOrder && roster.hasFullLedger ? StoreRefusal.full : nil
    }

    func post(from running: ReplicatedRoom) { ledgers.posting.append(running) }

    func lookUp(_ id: String, query: UInt64, now: Milliseconds) {
        ledgers.start(.lookUp(id), for: .query(query), now: now)
    }

    func review(now: Milliseconds, isNeeded: (UInt64) -> Bool) {
        ledgers.review(now: now, isNeeded: isNeeded)
    }

    func popAnswer(now: Milliseconds) -> StoreAnswer? { ledgers.popAnswer(now: now) }

    // MARK: Restoring

    var isSearching: Bool { restorer.isWaiting }
    func hasAllRooms(in map: ServerMap) -> Bool { restorer.hasAllRooms(in: map) }
    func forget(_ code: RoomCode) { restorer.forget(code) }

    private func reviewOrphans(_ manager: inout RoomManager) {
        let (own, map, now) = (manager.instance, manager.map, manager.turn.now)
        let (horizon, wasWaiting) = (restorer.horizon, restorer.isWaiting)
        let outdated = restorer.review(
            at: own, in: map, seesMajority: manager.cluster.seesMajority,
            hasAllOffers: manager.takeovers.hasAllOffers(in: map, at: own), now: now)
        guard let view = map.view, !manager.isParked else { return }
        // No view can be chosen without the only voter, so that node needs no lease.
        if view.voters.members.map(\.node) == [own.id] {
            feed.lease = RoomLease()
        } else if !roster.keepers(in: view).isEmpty {
            feed.lease.begin(now: now)
        }
        if let newer = restorer.horizon, newer != horizon {
            for link in feed.links { feed.send(.horizon(newer), on: link.id) }
        }
        // The keepers' status may have arrived in this turn.
        wakeRooms(&manager)
        for stored in outdated
        where manager.rooms[stored.room] == nil && !isReplacedByCopy(stored, at: manager) {
            feed.remove(stored.room, through: stored.epoch)
        }
        for code in restorer.orphans.keys { manager.expect(code) }
        if !restorer.unproven.isEmpty, !restorer.isWaiting, feed.policy.isActive {
            for stored in restorer.takeUnsharedOrphans(in: map.number) { feed.put(stored) }
        }
        guard wasWaiting || !outdated.isEmpty || !manager.takeovers.pending.isEmpty else { return }
        manager.decideTakeovers()
    }

    /// Whether a server of the view has stored this room for one that drained. Its record has the same
    /// epoch, so the removal of the outdated record would delete both.
    private func isReplacedByCopy(_ stored: StoredRoom, at manager: RoomManager) -> Bool {
        var offers = manager.takeovers.pending[stored.room]?.offers ?? [:]
        offers[manager.instance] = manager.copies[stored.room]?.offer(of: stored.room)
        return offers.contains { server, copy in
            manager.map.contains(server) && !copy.pair.contains(server)
                && copy.epoch == stored.epoch
                && copy.revision >= stored.revision
        }
    }

    func restore(_ missing: MissingRoom, by map: ServerMap, in turn: inout RoomsTurn)
        -> RestoreOutcome
    {
        let (code, copy) = (missing.code, missing.copy)
        guard let stored = restorer.orphans[code] ?? record(for: missing, map, in: turn) else {
            return .notStored
        }
        let hasEnded = missing.endedIn.map { $0 >= stored.epoch } ?? false
        // The missing views may still show that the copy is the newest.
        let patientUntil = (missing.takeover.possiblyStaleSince ?? turn.now) + Self.viewsAwaitedMax
        if let copy, map.missing?.upperBound ?? 0 > copy.validated, turn.now < patientUntil {
            restorer.requestReview(at: patientUntil)
            return .wait
        }
        guard restorer.mayRestore || hasEnded else { return .wait }
        restorer.forget(code)
        guard !hasEnded, let room = room(from: stored, or: copy, view: map.number, in: &turn) else {
            return .ended(epoch: max(stored.epoch, missing.endedIn ?? 0))
        }
        invariant(restorer.unproven.isEmpty, "no former holder of a restored room can play on")
        return .restored(room)
    }

    /// A record is no orphan while its writer is in the view, even if that server has stopped the room
    /// for others that died. The copy then stands for the record: had the others continued the room,
    /// the keepers would have sent theirs.
    private func record(for missing: MissingRoom, _ map: ServerMap, in turn: RoomsTurn)
        -> StoredRoom?
    {
        guard let copy = missing.copy, feed.links.contains(where: \.hasDisk) else { return nil }
        let isStored =
            missing.isOwnCopyStored
            || missing.takeover.offers.contains { map.contains($0) && $1.isStored(by: $0) }
        guard isStored else { return nil }
        return feed.record(
            kind(of: copy), of: copy.room, epoch: copy.epoch, revision: copy.revision,
            savedAt: turn.tokens.latest, copy.record)
    }

    /// With `move` or without a successor, players have seen no state that has no record.
    private func kind(of copy: RoomOffer) -> StoredRoom.Kind {
        settings.durability == .move || copy.pair.count == 1 ? .exact : .checkpoint
    }

    private func room(
        from stored: StoredRoom, or copy: RoomOffer?, view: UInt64, in turn: inout RoomsTurn
    ) -> Room? {
        var (record, revision, kind) = (stored.record, stored.revision, stored.kind)
        if let copy, (copy.epoch, copy.revision) > (stored.epoch, stored.revision) {
            // Once a holder has stopped, its epoch commits nothing more. The copy then has all that
            // players have seen, and some changes that they have not.
            let isFinal =
                kind == .final && copy.epoch == stored.epoch && copy.pair.contains(stored.writer)
            (record, revision) = (copy.record, copy.revision)
            if !isFinal { kind = self.kind(of: copy) }
        }
        guard
            var room = try? Room(
                record: record, revision: revision, settings: settings, now: turn.now),
            room.state.restore(from: kind, inView: view)
        else {
            turn.counters.recordsUnusable += 1
            return nil
        }
        return StoredRooms.admits(room, savedAt: stored.savedAt, in: &turn) ? room : nil
    }
}
