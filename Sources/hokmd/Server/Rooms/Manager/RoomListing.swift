public import Core
public import Game
public import Link

/// A room as operators see it: its progress and the number of players. It has no card and no name.
public struct RoomListing: Equatable, Sendable {
    /// What a paused room waits for.
    public enum Awaited: Equatable, Sendable {
        /// This server has not confirmed its copy.
        case server(NodeID)
        case store
    }

    public var code: RoomCode
    /// The owner first, then the successors.
    public var holders: [ServerInstance]
    public var epoch: UInt64
    /// Nil unless the room runs here and is paused.
    public var awaited: Awaited?
    public var version: UInt64
    public var phase: TableView.Phase
    /// Connected or not.
    public var players: Int
    public var bots: Int
    public var spectators: Int
}

extension RoomManager {
    /// Every room that runs here, in the order of their codes.
    public var listing: [RoomListing] { rooms.sorted().map { RoomListing($0) } }

    /// A room that runs here or of which this server holds a copy.
    public func listing(of code: RoomCode) -> RoomListing? {
        if let running = rooms[code] { return RoomListing(running) }
        guard let copy = copies[code],
            let room = try? Room(
                record: copy.record, revision: copy.revision, settings: settings, now: turn.now)
        else { return nil }
        return RoomListing(room, holders: copy.holders, epoch: copy.epoch, awaited: nil)
    }
}

extension RoomListing {
    init(_ running: ReplicatedRoom) {
        self.init(
            running.room, holders: running.replication.holders, epoch: running.replication.epoch,
            awaited: running.awaited)
    }

    init(_ room: Room, holders: [ServerInstance], epoch: UInt64, awaited: Awaited?) {
        self.holders = holders
        self.epoch = epoch
        self.awaited = awaited
        let position = room.state.table.position
        code = room.state.code
        version = room.state.table.version
        phase =
            switch position.phase {
            case .waiting: .waiting
            case .choosingTrump: .choosingTrump
            case .playing: .playing
            case .over: .over
            }
        players = room.state.players.count
        bots = Seat.all.count { position.seats[$0.index]?.isBot == true }
        spectators = room.state.audience.spectatorCount
    }
}
