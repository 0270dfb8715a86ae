public import Core
internal import Game

/// How the rooms of a server are stored, for alarms.
public struct StorageStatus: Equatable, Sendable {
    /// The replicas that the rooms wait for; none while the store can't commit.
    public var replicas: [NodeID] = []
    /// The replicas, if all have links and the store still can't commit.
    public var lateReplicas: [NodeID] = []
    /// The replicas that have no link to this server.
    public var unlinkedReplicas: [NodeID] = []
    /// Stored rooms that this server must not restore yet.
    public var heldRooms = 0
    /// The nodes for which they wait, because these may still run rooms.
    public var unprovenServers: [NodeID] = []
    /// Whether the rooms are paused because this server has seen no majority for too long.
    public var isLeaseOver = false
    /// The longest time for which a room has waited for the store to commit its order or result.
    public var resultsWaitedFor: Duration = .zero

    public init() {}
}
