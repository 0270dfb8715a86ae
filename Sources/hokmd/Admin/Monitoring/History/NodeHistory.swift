internal import JSON

/// The figures of this node over the last hour and the last day, in memory.
struct NodeHistory: Sendable {
    private var hour = SeriesRing(Self.series, stepSeconds: 5, stepsMax: 720)
    private(set) var day = SeriesRing(Self.series, stepSeconds: 60, stepsMax: 1_440)

    private static let series: [SeriesRing<NodeSummary>.Series] = [
        .init("players", .mean) { Double($0.players) },
        .init("rooms", .mean) { Double($0.rooms) },
        .init("connections", .mean) { Double($0.connections) },
        .init("cpu", .mean, scale: 1e3) { $0.cpu },
        .init("memory_bytes", .maximum) { $0.memoryBytes.map(Double.init) },
        .init("commit_p99_seconds", .maximum, scale: 1e4) { $0.commitP99Seconds },
        .init("network_in", .mean) { $0.networkIn.map(Double.init) },
        .init("network_out", .mean) { $0.networkOut.map(Double.init) },
    ]

    mutating func add(_ node: NodeSummary, uptime: Duration) {
        hour.add(node, uptime: uptime)
        day.add(node, uptime: uptime)
    }

    /// - Parameter startedAt: the node's start in seconds since 1970.
    func json(isLive: Bool, source: String, startedAt: Int) -> [UInt8] {
        let (ring, range) = isLive ? (hour, HistoryRange.live) : (day, .day)
        var writer = JSONWriter(reserving: 32 << 10)
        writer.beginObject()
        writer.member("range", encoding: range.rawValue)
        writer.member("source", encoding: source)
        ring.write(to: &writer, startedAt: startedAt)
        writer.endObject()
        return writer.bytes
    }
}
