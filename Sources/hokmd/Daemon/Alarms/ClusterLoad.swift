import Gossip
import Link

/// The total load of all servers of the cluster, from the latest report of each.
struct ClusterLoad: Equatable {
    var rooms = 0
    var unreplicatedRooms = 0
    var pausedRooms = 0
    var players = 0
    var capacity = 0
    var queue = 0

    /// - Parameter members: the members that are present and belong to the cluster.
    init(of members: [ClusterMember], on reports: ReportStore) {
        for load in members.compactMap({ reports.load(of: $0.id) }) {
            rooms += load.rooms
            unreplicatedRooms += load.unreplicatedRooms
            pausedRooms += load.pausedRooms
            players += load.players
            capacity += load.capacity
            queue += load.queue
        }
    }
}
