internal import Core
internal import Link

/// Builds the load reports of a server, and tracks the scalers that receive them.
struct LoadReporter {
    let capacity: Int
    private let weight: UInt32
    /// The scaler multiplies `weight` by it: 0 for a server whose release it rolls back.
    var weightFactor: UInt32 = 1
    /// Nil until the server is given a role.
    private(set) var role: ServerRole?
    private let viewWeight: UInt32
    /// The latest measurements of this node.
    var ownReport: NodeReport?
    /// Links of scalers. They receive load reports, and each other's messages.
    private(set) var scalers: [LinkID] = []
    /// The reports of balancers and scalers since this server's last report. A node may report to
    /// another server next, and then the old report must not be repeated.
    private var forwarded: [NodeID: NodeReport.Status] = [:]

    init(settings: RoomSettings) {
        capacity = settings.capacity
        weight = settings.weight
        viewWeight = settings.viewWeight
        role = settings.startsOnStandby ? .standby : nil
    }

    /// Returns whether the role has changed.
    mutating func assign(_ new: ServerRole) -> Bool {
        defer { role = new }
        return role != new
    }

    func readiness(servers: Int) -> ServerReadiness {
        ServerReadiness(
            isOnStandby: role == .standby,
            weight: role?.viewWeight(usual: viewWeight, servers: servers))
    }

    mutating func addScaler(_ link: LinkID) { scalers.append(link) }
    mutating func removeScaler(_ link: LinkID) { scalers.removeAll { $0 == link } }

    /// Includes the report of a node without rooms in this server's next report.
    mutating func include(_ report: NodeReport) { forwarded[report.id] = report.status }
    mutating func startNextInterval() { forwarded = [:] }

    /// The part of the load that the lobby needs to place players.
    func load(players: Int) -> NodeReport.Load {
        let weight = role?.reportedWeight(usual: weight) ?? weight
        var load = NodeReport.Load(
            players: players, capacity: capacity, weight: weight &* weightFactor)
        load.role = role
        return load
    }

    func load(of manager: borrowing RoomManager, on node: NodeID, queueLength: Int)
        -> NodeReport.Load
    {
        var load = load(players: manager.counters.players)
        load.rooms = manager.roomCount
        load.unreplicatedRooms = manager.unreplicatedCount
        load.pausedRooms = manager.pausedCount
        load.queue = queueLength
        load.statuses = forwarded
        if let ownReport { load.statuses[node] = ownReport.status }
        return load
    }
}
