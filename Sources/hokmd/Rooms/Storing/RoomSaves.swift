internal import Core
internal import Game

/// Tracks which revisions of one room the store must have before players see them.
///
/// The store gets a revision only after the successors. Otherwise it could have a result that a
/// failover then plays differently.
struct RoomSaves {
    /// The first and the last revision that need a record. A later revision stands for an earlier one.
    private(set) var unstored: ClosedRange<UInt64>?
    /// The latest revision that `update` has seen; nil before this server's first.
    private(set) var revision: UInt64?
    /// Whether the stored record is certainly exact, and whether it may be.
    private(set) var isExact = false
    private var mayBeExact = false
    /// False while no server has sent the room to the store.
    private(set) var mayBeStored = true
    /// Whether a command is on its way. A room has one at a time.
    var isSending = false
    /// Since when players have waited for the store; nil if they don't.
    var pendingSince: Milliseconds?

    /// Players may see the revisions up to this one.
    var released: UInt64 { pendingSince == nil ? .max : unstored.map { $0.lowerBound - 1 } ?? .max }

    /// Whether a server that continues from the present revision must store it first.
    var isOwed: Bool { unstored != nil || mayBeExact }

    /// Call this before the first `update`.
    mutating func begin(isNew: Bool, isOwed: Bool) { (mayBeStored, mayBeExact) = (!isNew, isOwed) }

    /// Whether the stored record has the wrong kind, and no other is due.
    func needsOtherKind(wantsExact: Bool) -> Bool { unstored == nil && wantsExact != mayBeExact }

    /// Each revision after an exact record is needed too, or the hand could go back to that record.
    mutating func update(to newest: UInt64, isNeeded: Bool) {
        guard exchange(&revision, with: newest) != newest, isNeeded || mayBeExact else { return }
        unstored = (unstored?.lowerBound ?? newest)...newest
    }

    /// Makes earlier revisions wait for the next record too.
    mutating func include(from first: UInt64) {
        unstored = unstored.map { min(first, $0.lowerBound)...$0.upperBound }
    }

    /// Makes all revisions so far wait for a record, because `update` has not seen them.
    mutating func includeAll(through newest: UInt64) { unstored = 1...max(1, newest) }

    mutating func sent(asExact: Bool) {
        invariant(!isSending, "a room has one command at a time")
        (isSending, mayBeStored, isExact) = (true, true, isExact && asExact)
        guard asExact, let first = unstored?.lowerBound, let revision else { return }
        (mayBeExact, unstored) = (true, first...revision)
    }

    mutating func stored(_ stored: UInt64, asExact: Bool) {
        (isSending, isExact, mayBeExact) = (false, asExact, asExact)
        unstored = unstored.flatMap { $0.upperBound > stored ? (stored + 1)...$0.upperBound : nil }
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
        _ room: borrowing RoomState, into writer: inout WireWriter, now: Milliseconds
    ) {
        writer.byte(room.duty.rawValue)
    }

    static func decode(from reader: inout WireReader, into room: inout RoomState) throws(WireError)
    {
        room.duty = StoreDuty(rawValue: try reader.byte()) ?? .save
    }
}
