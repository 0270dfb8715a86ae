import Core
import Gossip
import Monitoring

/// The answer to `/v1/members`: the members of the cluster as gossip knows them.
struct MembersReport: Codable {
    struct Member: Codable {
        var node: String
        var status: ReportedStatus
        var modes: [String]
        var state: String
        var zone: String
        var version: String
        /// `HOST:PORT`, like the other addresses.
        var gossip: String?
        var link: String?
        var players: String?
        var admin: String?
        var rooms: Int
        var connections: Int
        var machine: String?
    }

    var cluster: String
    var ownName: String
    var quorum: Bool
    var members: [Member]
}

extension MembersReport.Member {
    init(_ member: ClusterMember, _ summary: NodeSummary) {
        // The documented format of this report has no state `warming`.
        self.init(
            node: summary.node, status: summary.status, modes: summary.modes,
            state: summary.state == "warming" ? "joining" : summary.state, zone: summary.zone,
            version: summary.version, gossip: member.address.description,
            link: member.linkAddress?.description, players: member.playerAddress?.description,
            admin: member.adminAddress?.description, rooms: summary.rooms,
            connections: summary.connections, machine: summary.machine)
    }
}
