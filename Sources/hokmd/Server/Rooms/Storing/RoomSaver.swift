internal import Core
internal import Game
internal import StoreMessages

/// Applies a server's durability to the `StoreGate` of each room, and turns what they release into commands.
struct RoomSaver {
    struct Policy: Equatable {
        /// Whether the cluster has a disk.
        var isActive = false
        /// Whether all servers, or nodes that the cluster needs, are stopping, so that every record must be exact.
        var isStopping = false
        /// Whether tables without a stake play on although the store can't commit.
        var playsOn = false
        /// After the lease, only a commit proves that no other server has restored the room.
        var isLeaseOver = false
        /// The servers on other machines. Only their copies outlast a power cut of this one.
        var serversApart: Set<NodeID> = []
    }

    struct Save {
        let running: ReplicatedRoom
        let content: StoreGate.Save
    }

    let durability: Durability
    var policy = Policy()
    /// The rooms that the store lacks.
    private(set) var unstored: [RoomCode: ReplicatedRoom] = [:]
    /// The rooms in `unstored` that have changed in this turn.
    private var changed: [ReplicatedRoom] = []

    init(_ durability: Durability) { self.durability = durability }

    /// Handles a room that may have a new revision, before it is copied.
    ///
    /// - Parameter isListed: whether the store had the room when the session began; nil if unknown.
    mutating func update(
        _ running: ReplicatedRoom, isListed: @autoclosure () -> Bool?, in turn: inout RoomsTurn
    ) {
        if policy.isActive, !running.gate.hasSeenRoom, isListed() == (durability == .off) {
            running.gate.requireRecord()
        }
        let demand = StoreGate.Demand(
            storesRoom: durability != .off, isExact: wantsExact(running),
            needsEachRevision: policy.isLeaseOver, playsOn: playsOn(running))
        let wait = running.gate.update(
            &running.room.state, committed: running.replication.committed,
            hasSuccessor: running.replication.hasSuccessor, demand: policy.isActive ? demand : nil,
            now: turn.now)
        if running.gate.isStoreBehind {
            unstored[running.code] = running
            changed.append(running)
        }
        if let wait { running.endWaitForStore(after: wait, in: &turn) }
    }

    private func playsOn(_ running: ReplicatedRoom) -> Bool {
        durability == .off || policy.playsOn && running.room.isOpen()
    }

    /// A new deal would change who wins a stake. A room that waits for its players stays exact, so that
    /// another crash costs no further deal.
    private func wantsExact(_ running: ReplicatedRoom) -> Bool {
        guard !playsOn(running), !running.room.hasEnded else { return false }
        return durability == .move || policy.isStopping || !running.room.isOpen()
            || running.room.isHeld()
            || !running.replication.holders.contains { policy.serversApart.contains($0.id) }
    }

    /// Has all unstored rooms sent again, in a new session.
    mutating func startOver() {
        unstored = unstored.filter { $1.gate.isStoreBehind }
        changed = unstored.values.sorted { $0.code.number < $1.code.number }
        for running in changed { running.gate.forgetCommand() }
    }

    /// Returns the next command of this turn.
    mutating func popSave(in turn: borrowing RoomsTurn) -> (StoreCommand, Save)? {
        while let running = changed.popLast() {
            guard !running.hasStopped, running.replication.isSafe,
                let content = running.gate.nextSave(
                    of: running.room.state, committed: running.replication.committed,
                    isExact: wantsExact(running))
            else { continue }
            let event = content.event.flatMap { MatchJSON.entry(for: $0, in: running.room.state) }
            let code = running.code
            let instance = running.room.state.instance
            var command = StoreCommand.remove(code.id, instance: instance, event)
            if !running.room.hasEnded, durability != .off {
                guard let record = running.committedRecord(at: turn.now) else { continue }
                let room = SavedRoom(
                    instance: instance, revision: content.revision, isExact: content.isExact,
                    savedAt: turn.tokens.latest, record: record)
                command = .save(code.id, room, event)
            }
            running.gate.sent(content)
            return (command, Save(running: running, content: content))
        }
        return nil
    }

    /// Call this instead of `popSave` while there is no session.
    mutating func skipTurn() { changed.removeAll(keepingCapacity: true) }

    mutating func stored(_ save: Save, in turn: inout RoomsTurn) {
        let running = save.running
        let wait = running.gate.stored(save.content, &running.room.state, now: turn.now)
        if !running.gate.isStoreBehind { forget(running.code) }
        guard let wait else { return }
        // The disk takes the place of the successor, whose acknowledgement is measured otherwise.
        if !running.replication.hasSuccessor, !running.isPauseAnnounced {
            turn.effects.append(.committed(after: wait, endsPause: false))
        }
        running.endWaitForStore(after: wait, in: &turn)
    }

    mutating func forget(_ code: RoomCode) { unstored[code] = nil }
}
