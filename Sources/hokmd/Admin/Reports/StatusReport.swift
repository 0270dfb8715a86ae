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
    package var lastAlarm: EndedAlarm?
    package var overview = OverviewSummary()
    /// When the report was made, in nanoseconds since 1970.
    package var now: Int64?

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
        writer.member("last_alarm", report: lastAlarm)
        writer.member("now", now.map { RFC3339.text(nanoseconds: $0) })
        overview.writeMembers(to: &writer)
        writer.endObject()
    }
}
