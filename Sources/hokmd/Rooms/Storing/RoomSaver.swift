internal import ClusterStore
internal import Core
internal import Delivery
internal import Game

/// Decides when the rooms of a server go to the store, and when their players wait for it.
struct RoomSaver {
    struct Policy: Equatable {
        /// Whether the cluster has a disk.
        var isActive = false
        /// Whether all servers or all replicas are stopping, so that every record must be exact.
        var isStopping = false
        /// Whether tables without a stake play on although the store can't commit.
        var playsOn = false
        /// After the lease, only a commit proves that no other server has restored the room.
        var isLeaseOver = false
    }

    struct Save {
        let running: ReplicatedRoom
        let revision: UInt64
        let isExact: Bool
        let hasEvent: Bool
    }

    let durability: Durability
    var policy = Policy()
    /// The rooms that the store lacks.
    private(set) var unstored: [RoomCode: ReplicatedRoom] = [:]
    /// Those of them that have changed in this turn.
    private var changed: [ReplicatedRoom] = []

    init(_ durability: Durability) { self.durability = durability }

    /// Handles a room that may have a new revision, before it is copied.
    ///
    /// - Parameter isListed: whether the store had the room when the session began; nil if unknown.
    mutating func update(
        _ running: ReplicatedRoom, isListed: @autoclosure () -> Bool?, in turn: inout RoomsTurn
    ) {
        guard policy.isActive else { return }
        var isDue = exchange(&running.room.state.needsCheckpoint, with: false)
        let hasEnded = running.room.hasEnded
        if running.saves.revision == nil {
            let isNew = running.replication.committed == 0
            running.saves.begin(isNew: isNew, isOwed: running.room.state.duty != .nothing)
            isDue = isDue || isNew || isListed() == (durability == .off)
        }
        let hasEvent = running.room.state.site?.unstored.isEmpty == false
        let wantsExact = wantsExact(running)
        if hasEnded || durability == .off, !running.saves.mayBeStored, !hasEvent {
            running.saves.stored(.max, asExact: false)
            running.saves.update(to: running.room.state.audience.revision, isNeeded: false)
        } else {
            isDue =
                isDue || running.saves.needsOtherKind(wantsExact: wantsExact)
                || hasEvent && running.saves.unstored == nil
            // The successors' copy must show that this revision is owed.
            if isDue, running.saves.revision ?? 0 == running.room.state.audience.revision {
                running.room.state.audience.markChanged()
                running.room.state.audience.closeRevision()
            }
            running.saves.update(
                to: running.room.state.audience.revision,
                isNeeded: isDue || wantsExact || policy.isLeaseOver)
        }
        if !hasEnded { running.room.state.duty = running.saves.isOwed ? .save : .nothing }
        if running.saves.unstored != nil {
            // The successor that has just gone may have lacked some revisions.
            if !running.replication.hasSuccessor {
                running.saves.include(from: running.replication.committed + 1)
            }
            unstored[running.code] = running
            changed.append(running)
        }
        if running.saves.unstored != nil, !playsOn(running) {
            running.saves.pendingSince = running.saves.pendingSince ?? turn.now
        } else if let since = running.saves.pendingSince.take() {
            running.endWaitForDisks(after: turn.now - since, in: &turn)
        }
    }

    private func playsOn(_ running: ReplicatedRoom) -> Bool {
        durability == .off || policy.playsOn && running.room.state.isOpen
    }

    /// A room that waits for its players stays exact, so that another crash costs no further deal.
    private func wantsExact(_ running: ReplicatedRoom) -> Bool {
        (durability == .move || policy.isStopping || !running.replication.hasSuccessor
            || running.room.state.restoration.heldUntil != nil)
            && !playsOn(running) && !running.room.hasEnded
    }

    /// Has all unstored rooms sent again, in a new session.
    mutating func startOver() {
        unstored = unstored.filter { !$1.hasStopped && $1.saves.unstored != nil }
        changed = unstored.values.sorted { $0.code.number < $1.code.number }
        for running in changed { running.saves.isSending = false }
    }

    /// Returns the next command of this turn.
    mutating func popSave(in turn: borrowing RoomsTurn) -> (StoreCommand, Save)? {
        while let running = changed.popLast() {
            let (revision, hasEnded) = (running.replication.committed, running.room.hasEnded)
            guard let needed = running.saves.unstored, !running.saves.isSending,
                !running.hasStopped,
                running.replication.isSafe,
                revision >= (hasEnded ? needed.upperBound : needed.lowerBound)
            else { continue }
            let event = running.room.state.site?.unstored.first.flatMap {
                $0.revision <= revision
                    ? MatchJSON.entry(for: $0.event, in: running.room.state) : nil
            }
            let save = Save(
                running: running, revision: revision, isExact: wantsExact(running),
                hasEvent: event != nil)
            let (code, instance) = (running.code, running.room.state.instance)
            if hasEnded || durability == .off {
                running.saves.sent(asExact: false)
                return (.remove(code, instance: instance, event), save)
            }
            guard let record = running.committedRecord(at: turn.now) else { continue }
            running.saves.sent(asExact: save.isExact)
            let room = SavedRoom(
                instance: instance, revision: revision, isExact: save.isExact,
                savedAt: turn.tokens.latest, record: record)
            return (.save(code, room, event), save)
        }
        return nil
    }

    /// Call this instead of `popSave` while there is no session.
    mutating func skipTurn() { changed.removeAll(keepingCapacity: true) }

    mutating func stored(_ save: Save, in turn: inout RoomsTurn) {
        let running = save.running
        running.saves.stored(save.revision, asExact: save.isExact)
        if running.saves.unstored == nil { forget(running.code) }
        guard let since = running.saves.pendingSince else { return }
        running.saves.pendingSince = running.saves.unstored == nil ? nil : turn.now
        // The disk takes the place of the successor, whose acknowledgement is measured otherwise.
        if !running.replication.hasSuccessor, !running.isPauseAnnounced {
            turn.effects.append(.committed(after: turn.now - since, endsPause: false))
        }
        running.endWaitForDisks(after: turn.now - since, in: &turn)
    }

    mutating func forget(_ code: RoomCode) { unstored[code] = nil }
}
