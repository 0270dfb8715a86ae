internal import Game
internal import Link

/// A running room together with the state of its copies on the successors and on disks.
///
/// This is a class because a room is large: it is changed in place and never copied.
final class ReplicatedRoom {
    var room: Room
    var replication: RoomReplication
    private(set) var storage = RoomStorage()
    /// Whether the players were told that the room is paused.
    private(set) var isPauseAnnounced = false
    /// When the connection to the previous owner was lost; nil after the first commit on this
    /// server.
    var ownerLostAt: Milliseconds?
    /// Whether other servers have continued the room in a view that this one has not installed yet.
    var isSuperseded = false
    /// Whether the room is in the list of rooms to replicate at the end of the turn.
    var isMarkedChanged = false
    /// `nextDeadline` at the end of the last turn in which the room changed.
    var plannedDeadline: Milliseconds?
    /// What this room adds to `RunningRooms.gauges`.
    var gauges = RoomGauges()
    var matches = MatchTally()
    /// Whether the room's first event for the ledgers is on its way.
    private var isPosting = false
    /// Since when the players have waited for the ledgers.
    private(set) var heldSince: Milliseconds?

    init(_ room: Room, _ replication: RoomReplication) {
        self.room = room
        self.replication = replication
    }

    /// Since when the game has been paused because a copy, a record or a result is unacknowledged.
    var pendingSince: Milliseconds? {
        replication.pendingSince ?? storage.pendingSince ?? heldSince
    }

    /// The next time at which the room needs attention.
    var nextDeadline: Milliseconds? {
        guard let since = pendingSince else { return room.ownDeadline() }
        let notice = isPauseAnnounced ? nil : since + RoomSettings.pauseNoticeDelay
        guard let notice, let retry = replication.retryAt else {
            return notice ?? replication.retryAt
        }
        return min(notice, retry)
    }

    /// Closes the room's revision, and writes its record if one is due.
    ///
    /// - Returns: whether the room now waits for the batch of this turn.
    func store(in turn: inout RoomsTurn) -> Bool {
        room.state.audience.closeRevision()
        if let pause = storage.confirm(through: turn.feed.confirmed, now: turn.now) {
            endWaitForDisks(after: pause, in: &turn)
        }
        let (policy, isLeaseOver) = (turn.feed.policy, turn.feed.lease.isOver(at: turn.now))
        guard policy.isActive || isLeaseOver else {
            storage.forget()
            return false
        }
        // No player knows a new room before its successor has it. If this server were cut off now,
        // a record would make the repeated `create` wait for the lease.
        guard replication.committed > 0 || !replication.hasSuccessor else { return false }
        // A room that waits for its players stays exact, so that another crash costs no further deal.
        let isExact =
            replication.hasSuccessor && room.state.restoration.heldUntil == nil
            ? policy.isExactWithSuccessor : policy.isExactWithoutSuccessor
        let isDue = storage.needsRecord(
            revision: room.state.audience.revision, epoch: replication.epoch, isExact: isExact,
            eachRevision: isExact || isLeaseOver)
        guard isDue || room.state.needsCheckpoint else { return false }
        room.state.needsCheckpoint = false
        storage.wrote(
            epoch: replication.epoch, isExact: isExact, in: turn.feed.sequence, now: turn.now)
        turn.feed.put(record(in: turn))
        return true
    }

    /// The room's present state for the keepers.
    func record(in turn: borrowing RoomsTurn) -> StoredRoom? {
        turn.feed.record(
            storage.isExact ? .exact : .checkpoint, of: room.state.code, epoch: replication.epoch,
            revision: room.state.audience.revision, savedAt: turn.tokens.latest,
            room.ownRecord(at: turn.now))
    }

    /// Sends the newest state to the successors that lack it, and releases the frames of every
    /// state that all successors hold.
    func replicate(compressedBy codec: CopyCodec, in turn: inout RoomsTurn) {
        let now = turn.now
        if let pause = replication.commitWithoutSuccessor(room.state.audience.revision, now: now) {
            if isPauseAnnounced { turn.effects.append(.committed(after: pause, endsPause: true)) }
            endPause(after: pause, in: &turn)
        }
        while let (target, sent, base) = replication.sendNextCopy(
            of: room.state.audience.revision, now: now, record: { room.ownRecord(at: now) })
        {
            let compressed = codec.compress(sent.record, against: base?.record ?? [])
            turn.counters.copiesSent += 1
            turn.counters.copyBytesSent += UInt64(compressed.count)
            if base == nil { turn.counters.copiesSentWhole += 1 }
            turn.send(
                .copy(
                    RoomCopy(
                        room: room.state.code, epoch: replication.epoch, revision: sent.revision,
                        base: base?.revision, byteCount: sent.record.count,
                        compressed: compressed)), to: target)
        }
        releaseCommitted(in: &turn)
    }

    /// Releases the frames of committed states. Once a state is committed under this epoch, the
    /// former holders are told to drop their copies.
    private func releaseCommitted(in turn: inout RoomsTurn) {
        var released = min(replication.committed, storage.released)
        if let first = room.state.site?.unstored.first?.revision {
            if first <= released, replication.isSafe, !isPosting {
                isPosting = true
                turn.posting.append(self)
            }
            if let held = room.state.site?.heldRevision {
                (released, heldSince) = (min(released, held - 1), heldSince ?? turn.now)
            }
        }
        room.state.audience.release(through: released, into: &turn.effects)
        matches.commit(through: replication.committed, into: &turn.counters)
        guard replication.isSafe else { return }
        if let lost = ownerLostAt {
            ownerLostAt = nil
            turn.recordFailover(after: turn.now - lost)
        }
        guard !replication.formerHolders.isEmpty, storage.hasStoredEpoch else {
            return
        }
        for holder in replication.takeFormerHolders().sorted() {
            turn.send(.drop(room.state.code, epoch: replication.epoch), to: holder)
        }
    }

    /// Handles a successor's acknowledgement of a copy.
    func acknowledged(by successor: ServerInstance, revision: UInt64, in turn: inout RoomsTurn) {
        let pause = replication.acknowledged(
            by: successor, revision: revision, newest: room.state.audience.revision, now: turn.now)
        guard let pause else { return }
        turn.effects.append(.committed(after: pause, endsPause: isPauseAnnounced))
        endPause(after: pause, in: &turn)
    }

    /// Handles the ledgers' acknowledgement of the room's first event.
    func posted(in turn: inout RoomsTurn) {
        room.state.site?.unstored.removeFirst()
        isPosting = false
        guard room.state.site?.heldRevision == nil, let since = heldSince.take() else { return }
        endWaitForDisks(after: turn.now - since, in: &turn)
    }

    /// Tells the players that the room is paused once a copy has been unacknowledged for long
    /// enough.
    func announceLongPause(in turn: inout RoomsTurn) {
        guard let since = pendingSince, !isPauseAnnounced,
            turn.now >= since + RoomSettings.pauseNoticeDelay
        else { return }
        isPauseAnnounced = true
        turn.counters.pauses += 1
        announcePause(true, in: &turn)
    }

    /// The keepers have the room's record, or the ledgers its order or result.
    private func endWaitForDisks(after pause: Milliseconds, in turn: inout RoomsTurn) {
        if isPauseAnnounced, pendingSince == nil {
            turn.effects.append(.committed(after: pause, endsPause: true))
        }
        endPause(after: pause, in: &turn)
    }

    private func endPause(after pause: Milliseconds, in turn: inout RoomsTurn) {
        if pause > RoomSettings.ignoredPauseMax { room.postpone(by: pause, at: turn.now) }
        guard isPauseAnnounced, pendingSince.map({ $0 == turn.now }) ?? true else { return }
        isPauseAnnounced = false
        announcePause(false, in: &turn)
    }

    private func announcePause(_ isPaused: Bool, in turn: inout RoomsTurn) {
        room.state.audience.connections.forEachGateway { gateway, sessions in
            turn.send(.paused(sessions, isPaused), to: gateway)
        }
    }
}

/// The metrics of a room that `RoomCounters` sums up.
struct RoomMetrics {
    var players: Int
    var heldSeats: Int
    var version: UInt64
    var isInMatch: Bool
}

// These methods change nothing. They are `mutating` so that Swift reads the room in place instead
// of copying it.
extension Room {
    mutating func metrics() -> RoomMetrics {
        RoomMetrics(
            players: hasEnded ? 0 : occupancy.present, heldSeats: hasEnded ? 0 : occupancy.seats,
            version: state.table.version, isInMatch: state.position.isRunning)
    }

    fileprivate mutating func ownDeadline() -> Milliseconds? { nextDeadline }
    fileprivate mutating func ownRecord(at now: Milliseconds) -> [UInt8] { record(at: now) }
}

/// Counts the starts and ends of one room's matches.
///
/// A start or end counts when it is committed. Otherwise the next owner, which continues from the
/// committed state, would count it again.
struct MatchTally {
    private var uncommitted: [(revision: UInt64, isStart: Bool)] = []

    /// - Parameter revision: the first revision that contains the change.
    mutating func record(isStart: Bool, in revision: UInt64) {
        uncommitted.append((revision, isStart))
    }

    mutating func commit(through revision: UInt64, into counters: inout RoomCounters) {
        while let first = uncommitted.first, first.revision <= revision {
            uncommitted.removeFirst()
            // Frees the buffer, so that later moves do not have to load it.
            if uncommitted.isEmpty { uncommitted = [] }
            if first.isStart {
                counters.matchesStarted += 1
            } else {
                counters.matchesCompleted += 1
            }
        }
    }
}
