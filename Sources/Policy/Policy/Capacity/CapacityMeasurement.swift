package import JSON

/// The load of a server in one minute, and the limit of players that follows from it.
package struct CapacityMeasurement: Equatable, Sendable {
    /// `cpu` or `memory`.
    package let resource: Metric
    package let players: Double
    /// The used share of the resource, 0…1.
    package let usage: Double
    /// The players with which the usage would be `CapacityLearner.usageMax`; at least 1.
    package let limit: Double
    /// Counts only minutes with reports, so neither a stopped scaler nor a changed clock adds to it.
    var ageMinutes = 0

    /// The bounds of a number of players, as for a server's `capacity`.
    static let range = 1...1_000_000.0

    package var text: String {
        "a server reaches \(percent(CapacityLearner.usageMax)) of its "
            + "\(resource == .cpu ? "CPU" : "memory") at \(Int(limit)) players "
            + "(measured: \(percent(usage)) at \(Int(players)))"
    }
}

extension CapacityMeasurement {
    package var json: JSONValue {
        .fields([
            ("resource", .string(resource.name)), ("players", .double(players)),
            ("usage", .double(usage)), ("limit", .double(limit)),
            ("ageMinutes", .whole(ageMinutes)),
        ])
    }

    package init?(json: JSONValue) {
        guard let resource = json["resource"]?.string.flatMap({ Metric(name: $0) }),
            CapacityLearner.resources.contains(resource),
            let players = json["players"]?.double, Self.range.contains(players),
            let usage = json["usage"]?.double, (0...1).contains(usage),
            let limit = json["limit"]?.double, Self.range.contains(limit),
            let age = json["ageMinutes"]?.int, (0...CapacityLearner.ageMinutesMax).contains(age)
        else { return nil }
        self.init(resource: resource, players: players, usage: usage, limit: limit, ageMinutes: age)
    }
}
