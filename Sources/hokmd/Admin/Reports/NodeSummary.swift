package import JSON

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
