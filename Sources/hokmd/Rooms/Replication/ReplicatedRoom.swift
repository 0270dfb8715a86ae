internal import Game
internal import Link

/// A running room together with the state of its copies on the successors.
///
/// This is a class because a room is large: it is changed in place and never copied.
final class ReplicatedRoom {
    var room: Room
    var replication: RoomReplication
    /// Whether the players were told that the room is paused.
    private(set) var isPauseAnnounced = false
    /// When the connection to the previous owner was lost; nil after the first commit on this
    /// server.
    var ownerLostAt: Milliseconds?
    /// Whether the room is in the list of rooms to replicate at the end of the turn.
    var isMarkedChanged = false
    /// `nextDeadline` at the end of the last turn in which the room changed.
    var plannedDeadline: Milliseconds?
    var matches = MatchTally()

    init(_ room: Room, _ replication: RoomReplication) {
        self.room = room
        self.replication = replication
    }

    /// The next time at which the room needs attention. The game is paused while a copy is
    /// unacknowledged.
    var nextDeadline: Milliseconds? {
        guard let since = replication.pendingSince else { return room.ownDeadline() }
        let notice = isPauseAnnounced ? nil : since + RoomSettings.pauseNoticeDelay
        guard let notice, let retry = replication.retryAt else {
            return notice ?? replication.retryAt
        }
        return min(notice, retry)
    }

    /// Sends the newest state to the successors that lack it, and releases the frames of every
    /// state that all successors hold.
    func replicate(compressedBy codec: CopyCodec, in turn: inout RoomsTurn) {
        room.state.audience.closeRevision()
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
        room.state.audience.release(through: replication.committed, into: &turn.effects)
        matches.commit(through: replication.committed, into: &turn.counters)
        guard replication.isSafe else { return }
        if let lost = ownerLostAt {
            ownerLostAt = nil
            turn.recordFailover(after: turn.now - lost)
        }
        guard !replication.formerHolders.isEmpty else { return }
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

    /// Tells the players that the room is paused once a copy has been unacknowledged for long
    /// enough.
    func announceLongPause(in turn: inout RoomsTurn) {
        guard let since = replication.pendingSince, !isPauseAnnounced,
            turn.now >= since + RoomSettings.pauseNoticeDelay
        else { return }
        isPauseAnnounced = true
        turn.counters.pauses += 1
        announcePause(true, in: &turn)
    }

    private func endPause(after pause: Milliseconds, in turn: inout RoomsTurn) {
        if pause > RoomSettings.ignoredPauseMax { room.postpone(by: pause, at: turn.now) }
        guard isPauseAnnounced else { return }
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
