internal import Link

/// Decides when a server with `capacity: auto` reports the default capacity of release 0.3.0.
///
/// Servers share the rooms by their capacities. With its own, the first upgraded server or a canary would take
/// nearly all rooms from the older ones.
struct EqualShares {
    static let capacity = RoomSettings().capacity

    private(set) var applies = false
    private var olderServers: Set<ServerInstance> = []

    mutating func update(from manager: borrowing RoomManager) {
        let hadOlder = !olderServers.isEmpty
        // A link that breaks for a moment must move no room.
        let view = manager.map.view
        olderServers = olderServers.filter { view?.server($0.id)?.instance == $0.instance }
            .union(manager.cluster.olderServers)
        guard olderServers.isEmpty == hadOlder else { return }
        // An older server that joins a busy cluster must not make it look full.
        applies = !hadOlder && manager.counters.players < Self.capacity
    }
}
