import JSON

/// The answer to `/v1/scaling`: the scaler's instances, its decisions and the policy behind them.
struct ScalingReport: Codable {
    /// A server that the scaler launched or found.
    struct Instance: Codable {
        var instance: String
        /// The member's name in the cluster; nil until the server has joined.
        var node: String?
        /// `launching`, `ready`, `draining`, `stopping`.
        var state: String
        var ageSeconds: Int
    }

    /// A policy that an operator selected in place of the one that the file selects.
    struct Override: Codable {
        var policy: String
        var replaces: String
        var since: String
        var until: String?
        var by: String?
    }

    /// Whether the cluster has an active scaler.
    var active: Bool
    /// The node with the active scaler.
    var acting: String?
    var policy: PolicySummary?
    var instances: [Instance] = []
    /// Newest first.
    var decisions: [DecisionReport] = []
    /// Whether there are older changes than those in `decisions`.
    var more = false
    var override: Override?
}

/// The scaler's part of the status.
struct ScalerSummary: Codable {
    /// The node with the active scaler; nil if there is none.
    var acting: String?
    var policy: PolicySummary?
    var instances: Int
    var lastDecision: DecisionReport?
    /// The latest decision that changed the number of servers.
    var lastAction: DecisionReport?
}

/// The scaling policy in force.
struct PolicySummary: Codable {
    /// The name of the policy that is selected in the file, such as `predictive`.
    var name: String?
    var file: String
    var loadedAt: String
    /// Why a newer version of the file was refused; nil if none was.
    var refusal: String?
    /// The scaler whose file decides.
    var node: String?
}

/// A decision of the scaler, including decisions to change nothing.
struct DecisionReport: Codable {
    /// What became of a decision that changed the number of servers.
    struct Outcome: Codable {
        /// `starting`, `ready`, `failed`, `draining`, `gone`, `superseded`.
        var state: String
        /// The time from the decision to that state, or until now while the change is under way.
        var seconds: Double
        var roomsMoved: Int?
        /// Why a launch failed.
        var reason: String?
    }

    /// The metrics that a decision was based on: a JSON object with their names as keys.
    struct Figures {
        var values: [(name: String, value: Double)] = []

        subscript(name: String) -> Double? { values.first { $0.name == name }?.value }
    }

    var at: String
    var ageSeconds: Int
    /// `add`, `remove`, `none`.
    var action: String
    var count: Int
    var rule: String?
    var reason: String
    var figures = Figures()
    /// The number of all servers before and after the decision; nil if unknown.
    var from: Int?
    var to: Int?
    var result: Outcome?

    /// Unlike other members, the last three are left out if the numbers of servers are unknown.
    func encode(to encoder: any Encoder) throws {
        var object = encoder.container(keyedBy: CodingKeys.self)
        try object.encode(at, forKey: .at)
        try object.encode(ageSeconds, forKey: .ageSeconds)
        try object.encode(action, forKey: .action)
        try object.encode(count, forKey: .count)
        try object.encode(rule, forKey: .rule)
        try object.encode(reason, forKey: .reason)
        try object.encode(figures, forKey: .figures)
        guard let from, let to else { return }
        try object.encode(from, forKey: .from)
        try object.encode(to, forKey: .to)
        try object.encode(result, forKey: .result)
    }
}

extension DecisionReport.Figures: Codable {
    init(from decoder: any Decoder) throws {
        // The decoder leaves keys unchanged only in a dictionary that it decodes itself.
        let figures = try decoder.singleValueContainer().decode([String: Double?].self)
        values = figures.compactMap { name, value in value.map { (name, $0) } }
    }

    func encode(to encoder: any Encoder) throws {
        var object = encoder.container(keyedBy: JSONName.self)
        for (name, value) in values {
            try object.encode(value, forKey: JSONName(stringValue: name))
        }
    }
}
