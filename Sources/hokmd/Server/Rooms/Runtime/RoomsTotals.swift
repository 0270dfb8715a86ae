public import Core
public import Link

/// The metrics of a server's rooms.
public struct RoomsTotals: Sendable {
    /// The counters of the rooms and of their links.
    public var counters = Counts()
    public var players = 0
    public var rooms = 0
    /// Rooms that no other server has a copy of.
    public var unreplicatedRooms = 0
    /// Rooms that are paused because a successor is not connected.
    public var pausedRooms = 0
    /// Copies of other servers' rooms.
    public var copies = 0
    public var capacity: Int
    /// Players who wait for a seat; 0 if another server has the lobby.
    public var queueLength = 0
    /// What a server that is still joining waits for.
    public var missingLinks: [MissingLink] = []
    public var spectators = 0
    /// Players whose room is paused.
    public var pausedPlayers = 0
    public var storage = StorageStatus()
    /// The latest invariant that a room has broken.
    public var brokenRule: String?
}

/// A server or balancer that a joining server waits for, because a link between them is missing.
public struct MissingLink: Sendable, Equatable {
    public let server: NodeID
    /// Whether only the link that the other node dials is missing.
    public let isDialled: Bool
    /// Why the last attempt failed.
    public let reason: String?
}
