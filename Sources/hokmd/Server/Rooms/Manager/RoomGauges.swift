/// Counts that are summed over all running rooms. Each room updates its part when it changes, so
/// that no report has to visit the rooms.
struct RoomGauges: Equatable {
    private(set) var unreplicated = 0
    private(set) var paused = 0
    private(set) var pausedPlayers = 0
    private(set) var spectators = 0

    init() {}

    init(of running: ReplicatedRoom) {
        unreplicated = running.replication.hasSuccessor ? 0 : 1
        spectators = running.room.state.audience.spectatorCount
        if running.isPauseAnnounced {
            paused = 1
            pausedPlayers = running.room.state.players.count
        }
    }

    /// Replaces a room's part of these sums.
    mutating func replace(_ part: inout RoomGauges, by new: RoomGauges) {
        unreplicated += new.unreplicated - part.unreplicated
        paused += new.paused - part.paused
        pausedPlayers += new.pausedPlayers - part.pausedPlayers
        spectators += new.spectators - part.spectators
        part = new
    }
}
