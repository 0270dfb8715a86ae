public import Game
public import Gossip
public import Link

/// The messages that servers exchange about rooms. Each is sent together with the number of the
/// sender's view.
public enum PeerFrame: Equatable, Sendable {
    /// The owner's latest state of a room, for the successor to store.
    case copy(RoomCopy)
    /// The successor has stored the copy.
    case copied(RoomCode, epoch: UInt64, revision: UInt64)
    /// The successor has not stored the copy, for this reason.
    case refused(RoomCode, epoch: UInt64, revision: UInt64, CopyRefusal)
    /// The room is stored elsewhere under this epoch, or has ended. Older copies can be deleted.
    case drop(RoomCode, epoch: UInt64)
    /// A copy for the room's owner in the new view.
    case offer(RoomOffer)
    /// The sender has offered all of its copies for the view that this frame names.
    case offered
    /// From a room's new owner to a former holder that has offered no copy.
    case tombstoneRequested(RoomCode)
    case tombstone(RoomCode, Tombstone)
    /// Requests the views with these numbers, as far as the receiver has them.
    case viewsRequested(from: UInt64, through: UInt64)
    case views([View])
    /// All rooms that the sender runs in the view of this frame are fully replicated: every server
    /// that the view assigns to them has a copy, and the sender has taken over all rooms that
    /// others offered.
    case replicated
    /// Sent with `views`: the numbers of those views for which every server sent `renewed`.
    case replicatedViews([UInt64])
    /// To the owner of the lobby: a public room has this many free seats.
    case vacancy(RoomCode, freeSeats: Int, OpenTable? = nil)
    /// To the owner of the lobby: a player that it sent to a room has a seat there, or no longer
    /// wants one.
    case arrived(SessionID)
    /// To the owner of the lobby: the digests of the users who play the match of a pool in this room;
    /// none when it has ended.
    case poolMatch(RoomCode, users: [UInt64])
}

/// What a server remembers of a room of which it has no copy.
public struct Tombstone: Equatable, Sendable {
    /// The room has ended or gone on after the copies up to this epoch; 0 if the server has no such
    /// entry.
    public var obsoleteThrough: UInt64
    /// The server has deleted entries of rooms that ran in epochs up to this one; 0 if it has all.
    public var forgottenThrough: UInt64

    public init(obsoleteThrough: UInt64, forgottenThrough: UInt64) {
        self.obsoleteThrough = obsoleteThrough
        self.forgottenThrough = forgottenThrough
    }
}

/// A room's state as sent to a successor.
public struct RoomCopy: Equatable, Sendable {
    public var room: RoomCode
    /// The number of the view in which the current owner and successor took over the room.
    public var epoch: UInt64
    /// The number of this state, counted over all states that were sent to successors.
    public var revision: UInt64
    /// The revision of the same epoch that the state is compressed against; `nil` if there is none.
    public var base: UInt64?
    /// The size after decompression.
    public var byteCount: Int
    public var compressed: [UInt8]

    public init(
        room: RoomCode, epoch: UInt64, revision: UInt64, base: UInt64?, byteCount: Int,
        compressed: [UInt8]
    ) {
        self.room = room
        self.epoch = epoch
        self.revision = revision
        self.base = base
        self.byteCount = byteCount
        self.compressed = compressed
    }
}

/// Why a successor did not store a copy of a room.
public enum CopyRefusal: UInt8, Equatable, Sendable {
    /// The successor does not have the base, or the data is damaged. The owner must send the
    /// complete state.
    case needsWhole = 0
    /// The successor's view names another owner or successor. One of the two servers must fetch a
    /// newer view.
    case otherPair = 1
}

/// A copy of a room that a server offers to the room's new owner.
public struct RoomOffer: Equatable, Sendable {
    public var room: RoomCode
    public var epoch: UInt64
    public var revision: UInt64
    /// The servers that held the room in that epoch, starting with the owner.
    public var pair: [ServerInstance]
    /// The number of the latest view in which, as far as the sender knows, those servers still held
    /// the room.
    public var validated: UInt64
    public var record: [UInt8]

    public init(
        room: RoomCode, epoch: UInt64, revision: UInt64, pair: [ServerInstance], validated: UInt64,
        record: [UInt8]
    ) {
        self.room = room
        self.epoch = epoch
        self.revision = revision
        self.pair = pair
        self.validated = validated
        self.record = record
    }
}

extension OpenTable {
    public var code: RoomCode { RoomCode(room) }
}
