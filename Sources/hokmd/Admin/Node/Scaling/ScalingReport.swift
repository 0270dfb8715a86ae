internal import Calls
import JSON

/// The answer to `/v1/scaling`: the scaler's instances, its decisions and the policy behind them.
package struct ScalingReport: CallAnswer, Codable {
    /// A server that the scaler launched or found.
    package struct Instance: Codable, Sendable {
        package var instance: String
        /// The member's name in the cluster; nil until the server has joined.
        package var node: String?
        /// `launching`, `ready`, `draining`, `stopping`.
        package var state: String
        package var ageSeconds: Int
    }

    /// A policy that an operator selected in place of the one that the file selects.
    package struct Override: Codable, Sendable {
        package var policy: String
        package var replaces: String
        package var since: String
        package var until: String?
        package var by: String?
    }

    /// Whether the cluster has an active scaler.
    package var active: Bool
    /// The node with the active scaler.
    package var acting: String?
    package var policy: PolicySummary?
    package var instances: [Instance] = []
    /// Newest first.
    package var decisions: [DecisionReport] = []
    /// Whether there are older changes than those in `decisions`.
    package var more = false
    package var override: Override?
}

/// The scaler's part of the status.
package struct ScalerSummary: Codable, Sendable {
    /// The node with the active scaler; nil if there is none.
    package var acting: String?
    package var policy: PolicySummary?
    package var instances: Int
    package var lastDecision: DecisionReport?
    /// The latest decision that changed the number of servers.
    package var lastAction: DecisionReport?
}

/// The scaling policy in force.
package struct PolicySummary: Codable, Sendable {
    /// The name of the policy that is selected in the file, such as `predictive`.
    package var name: String?
    package var file: String
    package var loadedAt: String
    /// Why a newer version of the file was refused; nil if none was.
    package var refusal: String?
    /// The scaler whose file decides.
    package var node: String?
}

/// A decision of the scaler, including decisions to change nothing.
package struct DecisionReport: Codable, Sendable {
    /// What became of a decision that changed the number of servers.
    package struct Outcome: Codable, Sendable {
        /// `starting`, `ready`, `failed`, `draining`, `gone`, `superseded`.
        package var state: String
        /// The time from the decision to that state, or until now while the change is under way.
        package var seconds: Double
        package var roomsMoved: Int?
        /// Why a launch failed.
        package var reason: String?
    }

    /// The metrics that a decision was based on: a JSON object with their names as keys.
    package struct Metrics: Sendable {
        package var values: [(name: String, value: Double)] = []

        package subscript(name: String) -> Double? { values.first { $0.name == name }?.value }
    }

    package var at: String
    package var ageSeconds: Int
    /// `add`, `remove`, `none`.
    package var action: String
    package var count: Int
    package var rule: String?
    package var reason: String
    package var figures = Metrics()
    /// The number of all servers before and after the decision; nil if unknown.
    package var from: Int?
    package var to: Int?
    package var result: Outcome?

    /// Unlike other members, the last three are left out if the numbers of servers are unknown.
    package func encode(to encoder: any Encoder) throws {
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

extension DecisionReport.Metrics: Codable {
    package init(from decoder: any Decoder) throws {
        // The decoder leaves keys unchanged only in a dictionary that it decodes itself.
        let metrics = try decoder.singleValueContainer().decode([String: Double?].self)
        values = metrics.compactMap { name, value in value.map { (name, $0) } }
    }

    package func encode(to encoder: any Encoder) throws {
        var object = encoder.container(keyedBy: JSONName.self)
        for (name, value) in values {
            try object.encode(value, forKey: JSONName(stringValue: name))
        }
    }
}
