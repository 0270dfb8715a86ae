public import Game
public import Link

/// The state of a room on its owner, for programs that check a cluster. It has no card and no name.
public struct RoomStatus: Equatable, Sendable {
    public var code: RoomCode
    /// Distinguishes the room from a later one with the same code.
    public var instance: UInt64
    public var version: UInt64
    public var epoch: UInt64
    /// The owner first, then the successors.
    public var holders: [ServerInstance]
    /// Whether a revision was committed under this epoch.
    public var isSafe: Bool
    /// Whether this server has continued the room from the store's record.
    public var wasRestored: Bool
}

extension RoomManager {
    /// Every room that runs here, in the order of their codes.
    public var roomStatuses: [RoomStatus] {
        rooms.sorted().map { running in
            RoomStatus(
                code: running.code, instance: running.room.state.instance,
                version: running.room.metrics().version,
                epoch: running.replication.epoch, holders: running.replication.holders,
                isSafe: running.replication.isSafe,
                wasRestored: running.room.state.restoration.wasRestoredHere)
        }
    }

    /// The full state of a room with all hands, to check what players are shown.
    public func table(of code: RoomCode) -> Table? { rooms[code]?.room.state.table }

    /// Whether this server holds a copy of a room that it does not run.
    public func holdsCopy(of code: RoomCode) -> Bool { copies[code] != nil }
}
