public import Core
public import Game

/// How the rooms of a server are stored, for alarms.
public struct StorageStatus: Equatable, Sendable {
    /// The keepers that the rooms wait for.
    public var keepers: [NodeID] = []
    /// Keepers whose disks are slow or fail.
    public var lateKeepers: [NodeID] = []
    /// Nodes that should be keepers, but have no link to this server.
    public var unlinkedKeepers: [NodeID] = []
    /// Stored rooms that this server must not restore yet.
    public var heldRooms = 0
    /// The nodes for which they wait, because these may still run rooms.
    public var unprovenServers: [NodeID] = []
    /// Whether the rooms are paused because this server has seen no majority for too long.
    public var isLeaseOver = false
    /// The longest time for which a room has waited for the ledgers to store its order or result.
    public var resultsWaitedFor: Milliseconds = 0
    /// What keeps this server from its part in a migration.
    public var migrationObstacle: String?

    public init() {}
}
