import Core
import Gossip
import Link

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

/// One member, as a row of the status table.
struct NodeSummary: Codable {
    struct LastReport: Codable {
        var rooms: Int
        var players: Int
        var connections: Int
    }

    var node: String
    var status: ReportedStatus
    /// `joining`, `warming`, `ready`, `draining`, or `standby` for a server that is ready but takes
    /// no rooms before the scaler tells it to.
    var state: String
    var modes: [String]
    var zone: String
    var version: String
    var rooms: Int
    var players: Int
    var connections: Int
    /// The share of the available CPU time, from 0 to 1, as in the metric `cpu` of a policy.
    var cpu: Double?
    var memoryBytes: Int?
    var uptimeSeconds: Int?
    var commitP99Seconds: Double?
    /// Bytes per second.
    var networkIn: Int?
    var networkOut: Int?
    var diskRead: Int?
    var diskWrite: Int?
    var connectionsMax: Int?
    /// For a member that does not answer: the age and the content of its last report.
    var silentSeconds: Int?
    var before: LastReport?
    /// Nil if the member announces none.
    var machine: String?
}

enum ReportedStatus: String, Codable, CaseIterable {
    case alive, suspect, failed, left

    init(_ status: MemberStatus) {
        switch status {
        case .alive: self = .alive
        case .suspect: self = .suspect
        case .failed: self = .failed
        case .left: self = .left
        }
    }
}

extension NodeSummary {
    init(_ member: ClusterMember, load: NodeReport.Load?, status: NodeReport.Status?) {
        let state =
            switch member.state {
            case .joining: "joining"
            case .warming: member.isOnStandby ? "standby" : "warming"
            case .ready: "ready"
            case .draining: "draining"
            }
        // The names that the flag `--mode` uses.
        let modes: [(Metadata.Modes, String)] = [
            (.server, "server"), (.balancer, "balancer"), (.scaler, "scaler"),
        ]
        let figures = status?.figures
        self.init(
            node: member.name, status: ReportedStatus(member.status), state: state,
            modes: modes.filter { member.modes.contains($0.0) }.map(\.1), zone: member.zone,
            version: member.version, rooms: load?.rooms ?? 0, players: load?.players ?? 0,
            connections: status?.connections ?? 0,
            cpu: status?.cpuPermille.map { Double($0) / 1_000 }, memoryBytes: status?.memoryBytes,
            uptimeSeconds: figures?.uptimeSeconds, commitP99Seconds: figures?.commitP99Seconds,
            networkIn: figures?.network?.read, networkOut: figures?.network?.written,
            diskRead: figures?.disk?.read, diskWrite: figures?.disk?.written,
            connectionsMax: figures?.connectionsMax,
            machine: FailureDomain.machine.name(of: member.metadata))
    }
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
