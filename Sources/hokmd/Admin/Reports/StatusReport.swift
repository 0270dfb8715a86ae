package import JSON

/// A node and its cluster as this node sees them, short enough for one screen.
package struct StatusReport: AdminReport {
    package var cluster: String
    /// The node that sent the report.
    package var node: String
    package var version: String
    package var mode: String
    package var uptimeSeconds: Int
    /// Why the node is not ready; nil if it is.
    package var notReadyReason: String?
    /// Whether this node sees a majority of the voters.
    package var hasQuorum: Bool
    package var view: ViewSummary?
    package var nodes: [NodeSummary] = []
    package var rooms = RoomsSummary()
    /// Human players with a seat on all nodes, and how many seats there are.
    package var players = 0
    package var capacity = 0
    /// Players' connections to all nodes of the cluster.
    package var connections = 0
    /// Players who are waiting for a table.
    package var queue = 0
    package var scaler: ScalerSummary?
    /// The addresses on which this node listens. They contain the actual ports, also if port 0 was
    /// configured.
    package var addresses: Addresses
    package var alarms: [Alarm] = []

    package init(
        cluster: String, node: String, version: String, mode: String, uptimeSeconds: Int,
        notReadyReason: String?, hasQuorum: Bool, addresses: Addresses
    ) {
        self.cluster = cluster
        self.node = node
        self.version = version
        self.mode = mode
        self.uptimeSeconds = uptimeSeconds
        self.notReadyReason = notReadyReason
        self.hasQuorum = hasQuorum
        self.addresses = addresses
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("cluster", cluster)
        writer.member("self", node)
        writer.member("version", version)
        writer.member("mode", mode)
        writer.member("uptime_seconds", uptimeSeconds)
        writer.member("ready", flag: notReadyReason == nil)
        writer.member("unready_reason", notReadyReason)
        writer.member("quorum", flag: hasQuorum)
        writer.member("view", report: view)
        writer.member("nodes", reports: nodes)
        writer.member("rooms", report: rooms)
        writer.member("players", players)
        writer.member("capacity", capacity)
        writer.member("connections", connections)
        writer.member("queue", queue)
        writer.member("scaler", report: scaler)
        writer.member("addresses", report: addresses)
        writer.member("alarms", reports: alarms)
        writer.endObject()
    }
}

/// The current view: the servers that may own rooms, and the voters.
package struct ViewSummary: AdminReport {
    package var number: UInt64
    package var serving: [String]
    package var draining: [String]
    package var voters: [String]

    package init(number: UInt64, serving: [String], draining: [String] = [], voters: [String]) {
        self.number = number
        self.serving = serving
        self.draining = draining
        self.voters = voters
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("number", number)
        writer.member("serving", list: serving)
        writer.member("draining", list: draining)
        writer.member("voters", list: voters)
        writer.endObject()
    }
}

/// One node, as a row of the status table.
package struct NodeSummary: AdminReport {
    package var node: String
    package var status: MemberReport.Status
    package var state: MemberReport.State
    package var modes: [String]
    package var zone: String
    package var version: String
    package var rooms: Int
    package var players: Int
    package var connections: Int
    /// The share of the available CPU time, from 0 to 1, as in the metric `cpu` of a policy; nil if
    /// unknown.
    package var cpu: Double?
    package var memoryBytes: Int?

    package init(
        node: String, status: MemberReport.Status, state: MemberReport.State, modes: [String],
        zone: String, version: String, rooms: Int, players: Int, connections: Int,
        cpu: Double? = nil, memoryBytes: Int? = nil
    ) {
        self.node = node
        self.status = status
        self.state = state
        self.modes = modes
        self.zone = zone
        self.version = version
        self.rooms = rooms
        self.players = players
        self.connections = connections
        self.cpu = cpu
        self.memoryBytes = memoryBytes
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("node", node)
        writer.member("status", status.rawValue)
        writer.member("state", state.rawValue)
        writer.member("modes", list: modes)
        writer.member("zone", zone)
        writer.member("version", version)
        writer.member("rooms", rooms)
        writer.member("players", players)
        writer.member("connections", connections)
        writer.key("cpu")
        if let cpu { writer.double(cpu) } else { writer.null() }
        writer.member("memory_bytes", memoryBytes)
        writer.endObject()
    }
}
