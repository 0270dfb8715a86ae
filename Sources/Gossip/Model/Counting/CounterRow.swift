/// The declaration of a `Counter`: its metric, and its name in histories.
public struct CounterRow: Sendable {
    /// The part of a node that counts. A node without that part lacks the metric.
    public enum Part: Sendable {
        case gateway, server, gossip, scaler
        /// Each node derives the count from the reports of all, so it has no metric.
        case cluster
    }

    public let part: Part
    public let metric: String
    public let help: String
    /// Set if the metric has several counters.
    public let label: (name: String, value: String)?
    /// The name under `totals` in `/v1/history`; nil if the count stays on its node.
    public private(set) var historyName: String?

    init(_ part: Part, _ name: String, _ help: String, by label: (String, String)? = nil) {
        self.part = part
        metric = "hokmd_\(name)_total"
        self.help = help
        self.label = label
    }

    /// The reason if the row counts what the player port has refused.
    public var refusalReason: String? {
        part == .gateway && label?.name == "reason" ? label?.value : nil
    }

    /// Has reports carry the count, and histories keep it under this name.
    func kept(_ name: String) -> Self {
        var row = self
        row.historyName = name
        return row
    }

    static func gateway(_ name: String, _ help: String) -> Self {
        Self(.gateway, "gateway_\(name)", help)
    }

    static func server(_ name: String, _ help: String) -> Self { Self(.server, name, help) }

    static func gossip(_ name: String, _ help: String) -> Self {
        Self(.gossip, "gossip_\(name)", help)
    }

    static func scaler(_ name: String, _ help: String) -> Self {
        Self(.scaler, "scaler_\(name)", help)
    }

    // MARK: Metrics with a label

    static func refusal(_ reason: String) -> Self {
        let help = "Connections and messages that the player port refused, by reason."
        return Self(.gateway, "gateway_refusals", help, by: ("reason", reason))
    }

    static func resume(_ outcome: String) -> Self {
        let help = "Attempts to return to a seat, by outcome."
        return Self(.gateway, "gateway_resumes", help, by: ("outcome", outcome))
    }

    static func answer(_ outcome: String) -> Self {
        let help = "Moves and requests for a seat, by whether they were served within a second."
        return Self(.gateway, "gateway_answers", help, by: ("outcome", outcome))
    }

    static func visitorBack(_ time: String) -> Self {
        let help = "Visitors whose previous visit was at most this long ago."
        return Self(.gateway, "visitors_returned", help, by: ("within", time))
    }

    static func matchEnd(_ outcome: String) -> Self {
        let help = "Matches that ended here, by outcome."
        return Self(.server, "matches_ended", help, by: ("outcome", outcome))
    }

    static func droppedPacket(_ reason: String) -> Self {
        let help = "Packets that were dropped, by reason."
        return Self(.gossip, "gossip_packets_dropped", help, by: ("reason", reason))
    }

    static func overflow(_ queue: String) -> Self {
        let help = "Items dropped because a queue was full."
        return Self(.gossip, "gossip_overflows", help, by: ("queue", queue))
    }

    static func rolloutEnd(_ outcome: String) -> Self {
        Self(.scaler, "rollouts_ended", "Rollouts that have ended.", by: ("outcome", outcome))
    }
}
