import Link

/// The launched servers on one side of a rollout, the old or the new one.
struct ServerSet {
    /// The servers that are ready or starting.
    let planned: [Instance]
    /// The ready servers that gossip sees now.
    let serving: [Instance]
    let draining: Int
    let rooms: Int
    private let servers: [ClusterState.Server]

    init(_ instances: [Instance], members: [String: ClusterState.Server]) {
        planned = instances.filter(\.isPlanned)
        serving = planned.filter { $0.phase == .ready && members[$0.id.name]?.state == .ready }
        servers = serving.compactMap { members[$0.id.name] }
        draining = instances.count { $0.phase == .draining }
        rooms = instances.reduce(0) { $0 + (members[$1.id.name]?.rooms ?? 0) }
    }

    var starting: Int { planned.count { $0.phase == .launching } }
    var isGone: Bool { planned.isEmpty && draining == 0 }
    var followsRoles: Bool { servers.allSatisfy(\.followsRoles) }
    var takesRooms: Bool { has(.active) || has(.preferred) }

    /// Whether the view has this role for each server that can follow one.
    func has(_ role: ServerRole) -> Bool {
        servers.allSatisfy { !$0.followsRoles || $0.role ?? .active == role && $0.isRoleInEffect }
    }
}

extension ClusterState.Server {
    /// A server of version 0.1.0 is always active.
    var followsRoles: Bool { version != "0.1.0" }
}
