/// Counts what happened in a server's rooms since it started, and its present players.
public struct RoomCounters: Equatable, Sendable {
    /// Players who hold a seat, and are connected or have just lost their connection.
    public internal(set) var players = 0
    /// Players who hold a seat, however long they have been away.
    public internal(set) var heldSeats = 0
    public internal(set) var roomsOpened = 0
    public internal(set) var roomsEnded = 0
    public internal(set) var commits: UInt64 = 0
    public internal(set) var inputs = 0
    /// Refused joins, resumes and spectators.
    public internal(set) var refusedArrivals = 0
    /// Rooms that were taken over from another server.
    public internal(set) var roomsTakenOver = 0
    /// Rooms that went to another server.
    public internal(set) var roomsGivenAway = 0
    /// Rooms that continue from the store's record.
    public internal(set) var roomsRestored = 0
    /// Those among them whose hand was dealt anew.
    public internal(set) var roomsDealtAnew = 0
    /// Stored rooms that were not restored, because no server ran for more than a day.
    public internal(set) var roomsStoredTooLong = 0
    /// Stored rooms that seemed as old, but were restored because a clock may be wrong.
    public internal(set) var roomsKeptPastExpiry = 0
    public internal(set) var copiesSent: UInt64 = 0
    /// Compressed, without the frames around them.
    public internal(set) var copyBytesSent: UInt64 = 0
    /// Copies that were sent without a base.
    public internal(set) var copiesSentWhole: UInt64 = 0
    public internal(set) var copiesRefused: UInt64 = 0
    /// Received copies that did not decompress to a record.
    public internal(set) var copiesUnreadable: UInt64 = 0
    /// Records from which no room could be restored. Each is a defect and a lost room.
    public internal(set) var recordsUnusable = 0
    /// Rooms that ended because only possibly stale copies were left.
    public internal(set) var roomsWithStaleCopies = 0
    /// Rooms that were ended because they broke an invariant.
    public internal(set) var roomsBroken = 0
    /// Pauses that players were told of.
    public internal(set) var pauses = 0
    /// Rooms of which no copy was left when their players returned.
    public internal(set) var roomsVanished = 0
    public internal(set) var matchesStarted = 0
    /// Matches that a team has won.
    public internal(set) var matchesCompleted = 0
    /// Matches whose room ended first, because all players had left.
    public internal(set) var matchesAbandoned = 0
    /// Matches whose room was lost with its servers.
    public internal(set) var matchesLost = 0

    /// Rooms that could not continue on this server.
    public var roomsLost: Int {
        roomsWithStaleCopies + recordsUnusable + roomsVanished + roomsStoredTooLong
    }

    public init() {}
}
