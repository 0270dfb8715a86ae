public import Core
public import Link

/// The metrics of a server's rooms.
public struct RoomsTotals: Sendable {
    public var counters: RoomCounters
    public var rooms: Int
    /// Rooms that no other server has a copy of.
    public var unreplicatedRooms: Int
    /// Rooms that are paused because a successor is not connected.
    public var pausedRooms: Int
    /// Copies of other servers' rooms.
    public var copies: Int
    public var capacity: Int
    /// Players who wait for a seat; 0 if another server has the lobby.
    public var queueLength: Int
    public var links: LinkCounters
    /// What a server that is still joining waits for.
    public var missingLinks: [MissingLink]
    public var spectators: Int
    /// Players whose room is paused.
    public var pausedPlayers: Int
    public var storage = StorageStatus()

    public init(
        counters: RoomCounters = RoomCounters(), rooms: Int = 0, unreplicatedRooms: Int = 0,
        pausedRooms: Int = 0, copies: Int = 0, capacity: Int, queueLength: Int = 0,
        links: LinkCounters = LinkCounters(), missingLinks: [MissingLink] = [],
        spectators: Int = 0, pausedPlayers: Int = 0
    ) {
        self.spectators = spectators
        self.pausedPlayers = pausedPlayers
        self.counters = counters
        self.rooms = rooms
        self.unreplicatedRooms = unreplicatedRooms
        self.pausedRooms = pausedRooms
        self.copies = copies
        self.capacity = capacity
        self.queueLength = queueLength
        self.missingLinks = missingLinks
        self.links = links
    }
}

/// A server or balancer that a joining server waits for, because a link between them is missing.
public struct MissingLink: Sendable, Equatable {
    public let server: NodeID
    /// Whether only the link that the other node dials is missing.
    public let isDialled: Bool
    /// Why the last attempt failed.
    public let reason: String?
}
