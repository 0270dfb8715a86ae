public import Core

/// How the rooms of a server are stored, for alarms.
public struct StorageStatus: Equatable, Sendable {
    /// The store's replicas; none with `durability: off`.
    public var replicas: [NodeID] = []
    /// Whether the store does not answer this server.
    public var isStalled = false
    /// Whether a stop has stored all rooms exactly.
    public var hasFlushed = false
    /// Stored rooms that this server must not restore yet.
    public var heldRooms = 0
    /// The nodes for which they wait, because these may still run rooms.
    public var unprovenServers: [NodeID] = []
    /// Whether the rooms are paused because this server has seen no majority for too long.
    public var isLeaseOver = false
    /// The longest time for which a room has waited for the store to commit its order or result.
    public var resultsWaitedFor: Duration = .zero

    public init() {}

    public var isStoring: Bool { !replicas.isEmpty && !isStalled }
}
