internal import Core

/// Decides which revisions of one room the store must have, and so whether players may see them.
///
/// The store gets a revision only after the successors. Otherwise it could have a result that a
/// failover then plays differently.
///
/// The rules of a room only ask for the store: they set `needsCheckpoint`, or add an event to
/// `site.unstored`. This type alone clears both, and sets the `duty` that the successors get.
struct StoreGate {
    enum State: Equatable {
        /// Players see each revision that the successors have. The store may be behind.
        case open
        /// Players see nothing from this revision on, until the store has a record of it.
        case awaitingRecord(firstHidden: UInt64, since: Instant)
        /// The same for an order or a result. No policy opens the gate before the store has it.
        case awaitingEvent(firstHidden: UInt64, since: Instant)
    }

    /// What the store has of the room, as far as this server can tell.
    private enum Record {
        /// No server has sent the room to the store.
        case none
        /// A checkpoint, or nothing.
        case checkpoint
        /// A command is on its way that stores or replaces an exact record, or a former owner's was.
        case possiblyExact
        case exact
    }

    /// What the server's durability and the state of the cluster require of this room now.
    struct Demand {
        /// False with `durability: off`: the store then gets only events.
        var storesRoom: Bool
        /// Whether the stored record must be exact.
        var isExact: Bool
        /// Whether each revision needs a commit, which proves that the server still owns the room.
        var needsEachRevision: Bool
        /// Whether players go on although the store lacks a record.
        var playsOn: Bool
    }

    /// What one command stores.
    struct Save {
        let revision: UInt64
        let isExact: Bool
        let event: SiteEvent?
    }

    private(set) var state = State.open
    /// The first and the last revision that need a record. A later revision stands for an earlier one.
    private var unstored: ClosedRange<UInt64>?
    /// The latest revision that `update` has seen; nil before this server's first.
    private var revision: UInt64?
    private var record = Record.checkpoint
    private var isRecordDue = false
    private var playsOn = true
    /// Whether a command is on its way. A room has one at a time.
    private var isSending = false

    /// Players may see the revisions up to this one.
    var lastVisible: UInt64 {
        switch state {
        case .open: .max
        case .awaitingRecord(let first, _), .awaitingEvent(let first, _): first - 1
        }
    }

    var closedSince: Instant? {
        switch state {
        case .open: nil
        case .awaitingRecord(_, let since), .awaitingEvent(_, let since): since
        }
    }

    var isStoreBehind: Bool { unstored != nil }
    func awaitsRecord(upTo revision: UInt64) -> Bool {
        unstored.map { $0.lowerBound <= revision } ?? false
    }
    var hasExactRecord: Bool { record == .exact }
    var hasSeenRoom: Bool { revision != nil }
    private var mayBeExact: Bool { record == .possiblyExact || record == .exact }

    /// Has the present state stored although no rule asks for it.
    mutating func requireRecord() { isRecordDue = true }

    /// Call this for a room that was just read from the store. Its record is replaced before the next move.
    mutating func restored(_ room: inout RoomState) { room.duty = .save }

    /// Call this when the room ends. Its end is a revision that successors and store must have.
    mutating func ended(_ room: inout RoomState) {
        room.duty = .remove
        isRecordDue = true
    }

    /// Handles a room that may have a new revision, before it is copied.
    ///
    /// - Parameters:
    ///   - committed: the latest revision that all successors have.
    ///   - demand: nil while the cluster has no store.
    /// - Returns: for how long players have waited, if that wait is over.
    mutating func update(
        _ room: inout RoomState, committed: UInt64, hasSuccessor: Bool, demand: Demand?,
        now: Instant
    ) -> Duration? {
        if let demand {
            findUnstored(in: &room, isNew: committed == 0, demand)
            // Revisions that still wait for the successors were made under the former demand. They now
            // wait for the store too, if the last successor has just gone or the room must become exact.
            if let range = unstored, !hasSuccessor || demand.isExact && !mayBeExact {
                unstored = min(committed + 1, range.lowerBound)...range.upperBound
            }
            if room.duty != .remove { room.duty = isStoreBehind || mayBeExact ? .save : .nothing }
            playsOn = demand.playsOn
        }
        let since = closedSince
        state = nextState(eventRevision: room.site?.heldRevision, since: since ?? now)
        return state == .open ? since.map { now - $0 } : nil
    }

    private mutating func findUnstored(in room: inout RoomState, isNew: Bool, _ demand: Demand) {
        var isDue = exchange(&room.needsCheckpoint, with: false)
        if exchange(&isRecordDue, with: false) { isDue = true }
        if revision == nil {
            record = isNew ? .none : room.duty == .nothing ? .checkpoint : .possiblyExact
            isDue = isDue || isNew
        }
        let hasEvent = room.site?.unstored.isEmpty == false
        if room.duty == .remove || !demand.storesRoom, record == .none, !hasEvent {
            unstored = nil
            revision = room.audience.revision
            return
        }
        if unstored == nil, hasEvent || demand.isExact != mayBeExact { isDue = true }
        // The successors' copy must show that this revision is owed.
        if isDue, (revision ?? 0) == room.audience.revision {
            room.audience.markChanged()
            room.audience.closeRevision()
        }
        let newest = room.audience.revision
        guard exchange(&revision, with: newest) != newest else { return }
        // Each revision after an exact record is needed too, or the hand could go back to that record.
        if isDue || demand.isExact || demand.needsEachRevision || mayBeExact {
            unstored = (unstored?.lowerBound ?? newest)...newest
        }
    }

    private func nextState(eventRevision: UInt64?, since: Instant) -> State {
        let recordRevision = playsOn ? nil : unstored?.lowerBound
        if let eventRevision {
            let first = min(eventRevision, recordRevision ?? .max)
            return .awaitingEvent(firstHidden: first, since: since)
        }
        return recordRevision.map { .awaitingRecord(firstHidden: $0, since: since) } ?? .open
    }

    // MARK: Commands

    /// What the store can get now; nil if the successors don't have it yet, or a command is on its way.
    ///
    /// - Parameter committed: the latest revision that all successors have.
    func nextSave(of room: borrowing RoomState, committed: UInt64, isExact: Bool) -> Save? {
        guard let unstored, !isSending,
            committed >= (room.duty == .remove ? unstored.upperBound : unstored.lowerBound)
        else { return nil }
        let event = room.site?.unstored.first.flatMap { $0.revision <= committed ? $0.event : nil }
        return Save(revision: committed, isExact: isExact, event: event)
    }

    mutating func sent(_ save: Save) {
        invariant(!isSending, "a room has one command at a time")
        isSending = true
        switch record {
        case .none, .checkpoint: record = save.isExact ? .possiblyExact : .checkpoint
        case .possiblyExact: break
        case .exact: record = save.isExact ? .exact : .possiblyExact
        }
        guard save.isExact, let first = unstored?.lowerBound, let revision else { return }
        unstored = first...revision
    }

    /// Call this when the session of the command has ended without an answer.
    mutating func forgetCommand() { isSending = false }

    /// Handles the store's answer.
    ///
    /// - Returns: for how long players have waited, if they may see more now.
    mutating func stored(_ save: Save, _ room: inout RoomState, now: Instant) -> Duration? {
        invariant(isSending, "the store answers each command once")
        isSending = false
        record = save.isExact ? .exact : .checkpoint
        if let range = unstored {
            let isComplete = range.upperBound <= save.revision
            unstored = isComplete ? nil : (save.revision + 1)...range.upperBound
        }
        if save.event != nil { room.site?.unstored.removeFirst() }
        guard let since = closedSince else { return nil }
        // The wait for an event counts as one, however many records precede it.
        let eventRevision = room.site?.heldRevision
        state = nextState(eventRevision: eventRevision, since: eventRevision == nil ? now : since)
        return eventRevision == nil ? now - since : nil
    }
}

/// What the next owner of a room must do about the store.
enum StoreDuty: UInt8, RecordPart {
    /// The stored checkpoint holds, so a failover waits for no disk.
    case nothing
    case save
    /// The room has ended. Its end is copied like a move, so that no failover brings it back.
    case remove

    static let tag: UInt8 = 0x55
    static func isNeeded(by room: borrowing RoomState) -> Bool { room.duty != .nothing }

    static func encode(
        _ room: borrowing RoomState, into writer: inout WireWriter, now: Instant
    ) {
        writer.byte(room.duty.rawValue)
    }

    static func decode(from reader: inout WireReader, into room: inout RoomState) throws(WireError)
    {
        room.duty = StoreDuty(rawValue: try reader.byte()) ?? .save
    }
}
