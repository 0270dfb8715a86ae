package import Core
package import Gossip
package import Link
package import PlayerProtocol
package import RoomMessages

/// An input of `RoomServer`.
package enum RoomServerEvent {
    /// The time `RoomServer.nextDeadline` is reached.
    case tick
    /// Due once per `RoomServer.reportInterval`. The usage is in thousandths of the node's limit.
    case report(cpuPermille: Int)
    /// A `processBacklog` effect has asked for this turn.
    case backlog
    /// A change of the rooms from outside: a bot's move, a notice or an erasure.
    case change((inout RoomManager) -> Void)
    /// The users whom the site has removed. They lose their places in the queue and the rooms.
    case revocations(Revocations?)
    /// A request of the site. One `answer` effect with the ticket follows within 4 s.
    case request(MatchRequest, ticket: UInt64)

    /// The seat tokens of the cluster's new keys.
    case tokens(SeatTokens)
    /// Gossip's record of this node. Its instance number rises if other nodes know a newer instance.
    case ownRecord(instance: UInt64, state: Metadata.State)
    case cluster(ClusterChange)
    /// The role that the scaler assigned.
    case role(ServerRole)
    /// The server must stop soon. If it drains, the next view takes all of its rooms.
    case hurry
    /// Stops all rooms for good and stores them. Wait for `RoomServer.hasParked` afterwards.
    case park

    case linkUp(ServerLink)
    case linkDown(ServerLink)
    case message(ServerLinkMessage, on: LinkID, from: NodeID)
    /// The frames of a connected server.
    case peerFrames(FrameBatch<PeerFrame>, from: ServerInstance)
    /// An event loop of this process has begun or ended to serve players, or sends frames.
    case gatewayUp(GatewayID)
    case gatewayDown(GatewayID)
    case gatewayFrames([GatewayFrame], from: GatewayID)
}

/// What a server needs to know of its cluster after a change.
package struct ClusterChange {
    /// Every view since the last change, in order. A room continues from one view to the next only if none
    /// is missing.
    var views: [View]
    /// The present members that drain according to gossip.
    var draining: Set<ServerInstance>
    var seesMajority: Bool
    var regions: [NodeID: String]
    /// Those that a joining server waits for (`BrokenPaths.awaitedBalancers`); nil until gossip has the
    /// cluster's members.
    var balancers: Set<NodeID>?
    var roster: ServerRoster

    package init(
        views: [View], draining: Set<ServerInstance>, seesMajority: Bool,
        regions: [NodeID: String] = [:], balancers: Set<NodeID>? = [],
        roster: ServerRoster = ServerRoster()
    ) {
        self.views = views
        self.draining = draining
        self.seesMajority = seesMajority
        self.regions = regions
        self.balancers = balancers
        self.roster = roster
    }
}
