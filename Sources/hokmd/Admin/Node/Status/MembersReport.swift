internal import Calls
import Core
import Gossip
package import Monitoring

/// The answer to `/v1/members`: the members of the cluster as gossip knows them.
package struct MembersReport: CallAnswer, Codable {
    package struct Member: Codable, Sendable {
        package var node: String
        package var status: ReportedStatus
        package var modes: [String]
        package var state: String
        package var zone: String
        package var version: String
        /// `HOST:PORT`, like the other addresses.
        package var gossip: String?
        package var link: String?
        package var players: String?
        package var admin: String?
        package var rooms: Int
        package var connections: Int
        package var machine: String?
    }

    package var cluster: String
    package var ownName: String
    package var quorum: Bool
    package var members: [Member]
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
