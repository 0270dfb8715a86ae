package import JSON
package import Link

/// One node, as a row of the status table.
package struct NodeSummary: AdminReport {
    /// The last report of a node that does not answer.
    package struct LastReport: AdminReport {
        var ageSeconds: Int
        var rooms: Int
        var players: Int
        var connections: Int

        package init(ageSeconds: Int, rooms: Int, players: Int, connections: Int) {
            (self.ageSeconds, self.rooms) = (ageSeconds, rooms)
            (self.players, self.connections) = (players, connections)
        }

        package func write(to writer: inout JSONWriter) {
            writer.beginObject()
            writer.member("rooms", rooms)
            writer.member("players", players)
            writer.member("connections", connections)
            writer.endObject()
        }
    }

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
    package var figures: NodeFigures?
    package var before: LastReport?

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
        writer.member("uptime_seconds", figures?.uptimeSeconds)
        writer.member("commit_p99_seconds", measured: figures?.commitP99Seconds)
        writer.member("network_in", figures?.network?.read)
        writer.member("network_out", figures?.network?.written)
        writer.member("disk_read", figures?.disk?.read)
        writer.member("disk_write", figures?.disk?.written)
        writer.member("connections_max", figures?.connectionsMax)
        writer.member("silent_seconds", before?.ageSeconds)
        writer.member("before", report: before)
        writer.endObject()
    }
}
