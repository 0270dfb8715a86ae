public import Core
public import Game
internal import Gossip
internal import Link

/// How the rooms of a server are stored, for alarms.
public struct StorageStatus: Equatable, Sendable {
    /// The keepers that the rooms wait for.
    public var keepers: [NodeID] = []
    /// Keepers whose disks are slow or fail.
    public var lateKeepers: [NodeID] = []
    /// Nodes that should be keepers, but have no link to this server.
    public var unlinkedKeepers: [NodeID] = []
    /// Stored rooms that this server must not restore yet.
    public var heldRooms = 0
    /// The nodes for which they wait, because these may still run rooms.
    public var unprovenServers: [NodeID] = []
    /// Whether the rooms are paused because this server has seen no majority for too long.
    public var isLeaseOver = false
    /// The longest time for which a room has waited for the ledgers to store its order or result.
    public var resultsWaitedFor: Milliseconds = 0

    public init() {}
}

// This server's rooms go to the keepers, and come back from them if no other server has a copy.
extension RoomManager {
    /// Within this time a server that has a missing view sends it, or is removed for its broken link.
    private static let viewsAwaitedMax: Milliseconds = 10_000
    /// An older record is not restored: a day without a server, and the lifetime of a deserted room.
    private static let recordAgeMaxSeconds =
        RoomSettings.downtimeMaxSeconds + UInt64(RoomSettings.endAfterDesertion / 1_000)

    public var storageStatus: StorageStatus {
        var status = StorageStatus()
        if !desk.ledgers.isIdle || !desk.awaitingDisks.isEmpty {
            let since = rooms.all.values.lazy.compactMap(\.heldSince).min()
            status.resultsWaitedFor = since.map { turn.now - $0 } ?? 0
        }
        guard settings.durability != .off, let view = map.view else { return status }
        let links = turn.feed.links
        status.keepers = links.filter(\.isAwaited).map(\.node).sorted()
        status.lateKeepers = links.filter { $0.hasDisk && !$0.isAwaited }.map(\.node).sorted()
        status.unlinkedKeepers =
            restorer.roster.keepers(in: view).subtracting(links.map(\.node)).sorted()
        status.heldRooms = restorer.mayRestore ? 0 : restorer.orphans.count
        status.unprovenServers = restorer.unproven.map(\.id)
        status.isLeaseOver = turn.feed.lease.isOver(at: turn.now)
        return status
    }

    // MARK: Keepers

    mutating func update(_ roster: KeeperRoster) {
        updateSite(roster)
        guard settings.durability != .off else { return }
        restorer.roster = roster
    }

    mutating func keeperLinkUp(_ link: LinkID, from node: NodeID) {
        guard let instance else { return }
        guard settings.durability != .off else {
            return turn.feed.send(.abstain(instance), on: link)
        }
        turn.feed.linkUp(link, from: node)
        if let horizon = restorer.horizon { turn.feed.send(.horizon(horizon), on: link) }
    }

    mutating func keeperLinkDown(_ link: LinkID) {
        turn.feed.linkDown(link)
        restorer.linkDown(link)
        desk.ledgers.linkDown(link)
    }

    mutating func receive(
        _ batch: FrameBatch<KeeperFrame>, on link: LinkID, from node: NodeID, now: Milliseconds
    ) {
        guard turn.feed.links.contains(where: { $0.id == link }) else { return }
        turn.advance(to: now)
        for frame in batch.frames {
            switch frame {
            case .status(let disk, let isStopping):
                turn.feed.update(link, disk: disk, isStopping: isStopping)
            case .stored(let sequence): turn.feed.acknowledged(sequence, on: link, now: turn.now)
            case .orphan(let stored): restorer.add(stored, on: link)
            case .inventory(let header, let orphans):
                restorer.completeInventory(
                    header, orphanCount: orphans, view: batch.view, on: link, from: node)
            }
        }
    }

    // MARK: Storing

    /// Does what is due for the lease, for late keepers and for orphans.
    mutating func advanceDurability() {
        let now = turn.now
        if turn.feed.lease.deadline ?? .max <= now || turn.feed.deadline ?? .max <= now {
            turn.feed.lease.renew(seesMajority: seesMajority, now: now)
            turn.feed.requestReview()
        }
        if restorer.deadline ?? .max <= now { reviewOrphans() }
        if turn.feed.needsReview { rooms.reviewStorage(in: &turn) }
    }

    /// Sends the records of this turn to the keepers.
    mutating func flushRecords() {
        turn.feed.flush(all: turn.feed.needsAllRecords ? allRecords() : [], now: turn.now)
        // Without a keeper to wait for, the batch is confirmed at once.
        rooms.reviewStorage(in: &turn)
    }

    /// The records of the running rooms, and of those that wait here for their new owner.
    private func allRecords() -> [StoredRoom] {
        rooms.sortedCodes.compactMap { rooms[$0]?.record(in: turn) }
            + copies.sortedCodes.compactMap(recordOfCopy)
    }

    /// A copy keeps the batch number of its room's last record. So a keeper that has deleted that
    /// record does not accept the copy, whose room may have ended elsewhere.
    func recordOfCopy(of code: RoomCode) -> StoredRoom? {
        guard let copy = copies[code], let instance,
            copy.storedIn != nil || (isParked && copy.validated + 1 >= map.number)
        else { return nil }
        // The record must replace that of the server that drained, which deletes its own.
        let revision = copy.revision + (copy.holders.contains(instance) ? 0 : 1)
        var stored = turn.feed.record(
            isParked ? .final : .exact, of: code, epoch: copy.epoch, revision: revision,
            savedAt: turn.tokens.latest, copy.record)
        if let sequence = copy.storedIn { stored?.sequence = sequence }
        return stored
    }

    /// A copy is stored by the room's former owner, or by a server that got it from one that drained.
    static func storesCopy(_ server: ServerInstance, of holders: [ServerInstance]) -> Bool {
        !holders.dropFirst().contains(server)
    }

    // MARK: A clean stop

    /// Whether the server has stopped its rooms for good. It then ignores players and other servers.
    public var isParked: Bool { turn.feed.hasEnded }

    /// Stops all rooms, and stores them and all copies as they are. Sessions are not sent elsewhere:
    /// the links end soon.
    mutating func park(now: Milliseconds) {
        guard settings.durability != .off, !isParked else { return }
        turn.advance(to: now)
        let sent = turn.effects.count
        for code in rooms.sortedCodes {
            guard let running = rooms[code] else { continue }
            copies[code] = rooms.stop(running, validated: map.number, in: &turn)
        }
        turn.effects.removeLast(turn.effects.count - sent)
        _ = takeovers.interrupt()
        turn.feed.end()
        for stored in allRecords() { turn.feed.put(stored) }
    }

    /// Whether every keeper has stored what `park` sent, or can't.
    var hasParked: Bool {
        guard settings.durability != .off, turn.feed.writer != nil else { return true }
        let hasAllLinks = copies.isEmpty || storageStatus.unlinkedKeepers.isEmpty
        return hasAllLinks
            && turn.feed.links.allSatisfy { link in
                link.disk != nil && (link.disk != .working || link.stored == link.sent)
            }
    }

    // MARK: Restoring

    private mutating func reviewOrphans() {
        let (horizon, wasWaiting) = (restorer.horizon, restorer.isWaiting)
        let outdated = restorer.review(
            at: instance, in: map, seesMajority: seesMajority, now: turn.now)
        guard let instance, let view = map.view, !isParked else { return }
        // No view can be chosen without the only voter, so that node needs no lease.
        if view.voters.members.map(\.node) == [instance.id] {
            turn.feed.lease = RoomLease()
        } else if !restorer.roster.keepers(in: view).isEmpty {
            turn.feed.lease.begin(now: turn.now)
        }
        if let newer = restorer.horizon, newer != horizon {
            for link in turn.feed.links { turn.feed.send(.horizon(newer), on: link.id) }
        }
        // The keepers' status may have arrived in this turn.
        rooms.reviewStorage(in: &turn)
        for stored in outdated where rooms[stored.room] == nil && !isReplacedByCopy(stored) {
            turn.feed.remove(stored.room, through: stored.epoch)
        }
        for code in restorer.orphans.keys where rooms[code] == nil && isOwner(of: code) {
            takeovers.pending[code] = takeovers.pending[code] ?? Takeover()
        }
        if !restorer.unproven.isEmpty, !restorer.isWaiting, turn.feed.policy.isActive {
            for stored in restorer.takeUnsharedOrphans(in: map.number) { turn.feed.put(stored) }
        }
        guard wasWaiting || !outdated.isEmpty || !takeovers.pending.isEmpty else { return }
        decideTakeovers()
    }

    /// Whether a server of the view has stored this room for one that drained. Its record has the same
    /// epoch, so the removal of the outdated record would delete both.
    private func isReplacedByCopy(_ stored: StoredRoom) -> Bool {
        var offers = takeovers.pending[stored.room]?.offers ?? [:]
        if let instance { offers[instance] = copies[stored.room]?.offer(of: stored.room) }
        return offers.contains { server, copy in
            map.contains(server) && !copy.pair.contains(server) && copy.epoch == stored.epoch
                && copy.revision >= stored.revision
        }
    }

    /// Restores a room of which no server has a sure copy, if it is stored and the time has come.
    ///
    /// - Parameter copy: the best copy, which is possibly stale.
    /// - Returns: false if the room is not stored.
    mutating func restoreIfStored(_ code: RoomCode, of takeover: Takeover, copy: RoomOffer?) -> Bool
    {
        guard let stored = restorer.orphans[code] ?? record(for: copy, of: takeover) else {
            return false
        }
        let hasEnded = rooms.ended.epoch(of: code).map { $0 >= stored.epoch } ?? false
        // The missing views may still show that the copy is the newest.
        let patientUntil = (takeover.possiblyStaleSince ?? turn.now) + Self.viewsAwaitedMax
        if let copy, map.missing?.upperBound ?? 0 > copy.validated, turn.now < patientUntil {
            restorer.requestReview(at: patientUntil)
            return true
        }
        guard restorer.mayRestore || hasEnded else { return true }
        restorer.forget(code)
        guard !hasEnded, let (room, revision) = room(from: stored, or: copy) else {
            let epoch = max(stored.epoch, rooms.ended.epoch(of: code) ?? 0)
            rooms.recordEnd(of: code, epoch: epoch, in: &turn)
            return false
        }
        turn.counters.roomsRestored += 1
        if room.state.restoration.isDealtAnew, room.state.restoration.wasOutdated {
            turn.counters.roomsDealtAnew += 1
        }
        start(room, revision: revision, formerHolders: [], of: takeover)
        return true
    }

    /// A record is no orphan while its writer is in the view, even if that server has stopped the room
    /// for others that died. The copy then stands for the record: had the others continued the room,
    /// the keepers would have sent theirs.
    private func record(for copy: RoomOffer?, of takeover: Takeover) -> StoredRoom? {
        guard let copy, turn.feed.links.contains(where: \.hasDisk) else { return nil }
        let isStored =
            copies[copy.room]?.storedIn != nil
            || takeover.offers.contains { map.contains($0) && Self.storesCopy($0, of: $1.pair) }
        guard isStored else { return nil }
        return turn.feed.record(
            kind(of: copy), of: copy.room, epoch: copy.epoch, revision: copy.revision,
            savedAt: turn.tokens.latest, copy.record)
    }

    /// With `move` or without a successor, players have seen no state that has no record.
    private func kind(of copy: RoomOffer) -> StoredRoom.Kind {
        settings.durability == .move || copy.pair.count == 1 ? .exact : .checkpoint
    }

    private mutating func room(from stored: StoredRoom, or copy: RoomOffer?) -> (Room, UInt64)? {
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
            room.state.restore(from: kind, inView: map.number)
        else {
            turn.counters.recordsUnusable += 1
            return nil
        }
        let expiry = stored.savedAt + Self.recordAgeMaxSeconds
        guard expiry <= turn.tokens.wallClock else { return (room, revision) }
        // The writer's clock may have been wrong too, so a match with a stake is never given up.
        let isKept = expiry > turn.tokens.earliest || !room.state.isOpen
        if isKept {
            turn.counters.roomsKeptPastExpiry += 1
        } else {
            turn.counters.roomsStoredTooLong += 1
        }
        return isKept ? (room, revision) : nil
    }
}
