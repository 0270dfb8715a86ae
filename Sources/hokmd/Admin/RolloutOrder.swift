/// What an operator tells the scaler to do about a rollout.
package struct RolloutOrder: Hashable, Sendable {
    /// The last part of the route, and the name of the command.
    package enum Verb: String, CaseIterable, Sendable {
        case start, pause, resume, undo
    }

    package var verb: Verb
    /// The version to start. Other verbs have none.
    package var version: String?
    /// Nil for the strategy of the policy file.
    package var strategy: String?
    /// The operator's name.
    package var by: String?

    /// The parameters of the query to the acting scaler, which validates them.
    package var parameters: [String: String] {
        ["action": verb.rawValue, "version": version, "strategy": strategy, "by": by]
            .compactMapValues { $0 }
    }
}
