package import Gossip
package import Link

/// One member, as a row of the status table.
package struct NodeSummary: Codable {
    package struct LastReport: Codable {
        var rooms: Int
        var players: Int
        var connections: Int

        package init(rooms: Int, players: Int, connections: Int) {
            self.rooms = rooms
            self.players = players
            self.connections = connections
        }
    }

    package var node: String
    package var status: ReportedStatus
    /// `joining`, `warming`, `ready`, `draining`, or `standby` for a server that is ready but takes
    /// no rooms before the scaler tells it to.
    package var state: String
    package var modes: [String]
    package var zone: String
    package var version: String
    package var rooms: Int
    package var players: Int
    package var connections: Int
    /// The share of the available CPU time, from 0 to 1, as in the metric `cpu` of a policy.
    package var cpu: Double?
    package var memoryBytes: Int?
    var uptimeSeconds: Int?
    var commitP99Seconds: Double?
    /// Bytes per second.
    var networkIn: Int?
    var networkOut: Int?
    var diskRead: Int?
    var diskWrite: Int?
    var connectionsMax: Int?
    /// For a member that does not answer: the age and the content of its last report.
    package var silentSeconds: Int?
    package var before: LastReport?
    /// Nil if the member announces none.
    package var machine: String?
}

package enum ReportedStatus: String, Codable, CaseIterable {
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
    package init(_ member: ClusterMember, load: NodeReport.Load?, status: NodeReport.Status?) {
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
        let metrics = status?.metrics
        self.init(
            node: member.name, status: ReportedStatus(member.status), state: state,
            modes: modes.filter { member.modes.contains($0.0) }.map(\.1), zone: member.zone,
            version: member.version, rooms: load?.rooms ?? 0, players: load?.players ?? 0,
            connections: status?.connections ?? 0,
            cpu: status?.cpuPermille.map { Double($0) / 1_000 }, memoryBytes: status?.memoryBytes,
            uptimeSeconds: metrics?.uptimeSeconds, commitP99Seconds: metrics?.commitP99Seconds,
            networkIn: metrics?.network?.read, networkOut: metrics?.network?.written,
            diskRead: metrics?.disk?.read, diskWrite: metrics?.disk?.written,
            connectionsMax: metrics?.connectionsMax,
            machine: FailureDomain.machine.name(of: member.metadata))
    }
}
