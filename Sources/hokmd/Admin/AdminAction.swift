/// An action that an operator can request.
package enum AdminAction: Hashable, Sendable {
    /// Moves a node's rooms and players to other nodes, so that it can be stopped. Nil means the
    /// node that receives the request.
    case drain(node: String?)
    /// Shows a line of text to every player in a room.
    case announce(String)
    /// Removes a failed member that will not return.
    case forget(node: String)
    /// Continues a cluster without these voters, which were its majority.
    case recover(lost: [String])
    /// Accepts an additional cluster key, given as a line of a key file. The line is secret and
    /// never logged.
    case addKey(String)
    /// Encrypts with an accepted key from now on.
    case useKey(id: String)
    /// Stops accepting a key. Players keep the seats that they got under it.
    case removeKey(id: String)
    /// Stops accepting a leaked key for any purpose. Players who return with a token made with it
    /// lose their seats.
    case revokeKey(id: String)
    case setLogLevel(String)
    /// Puts another policy in force without changing the policy file; nil returns to the file's
    /// policy. `until` is an RFC 3339 time, and `by` the operator's name.
    case switchPolicy(String?, until: String? = nil, by: String? = nil)
    case rollout(RolloutOrder)

    /// The action's name in the audit log.
    package var name: String {
        switch self {
        case .drain: "drain"
        case .announce: "announce"
        case .forget: "forget"
        case .recover: "recover"
        case .addKey: "keys add"
        case .useKey: "keys use"
        case .removeKey: "keys remove"
        case .revokeKey: "keys remove --now"
        case .setLogLevel: "log-level"
        case .switchPolicy: "policy switch"
        case .rollout(let order): "rollout \(order.verb.rawValue)"
        }
    }

    /// The action's fields in the audit log.
    var fields: [(key: String, value: String)] {
        var fields = [(key: "action", value: name)]
        if let subject { fields.append(("subject", subject)) }
        if case .switchPolicy(_, let until?, _) = self { fields.append(("until", until)) }
        if case .rollout(let order) = self, let strategy = order.strategy {
            fields.append(("strategy", strategy))
        }
        return fields
    }

    /// The same action with its operator's name, if the scaler stores that name.
    func attributed(to name: String?) -> AdminAction {
        switch self {
        case .switchPolicy(let policy, let until, _):
            return .switchPolicy(policy, until: until, by: name)
        case .rollout(var order):
            order.by = name
            return .rollout(order)
        default: return self
        }
    }

    /// What the action applies to, as the logs may show it; nil if there is nothing to add or it is
    /// secret.
    package var subject: String? {
        switch self {
        case .drain(let node): node
        case .announce(let text): text
        case .forget(let node): node
        case .recover(let lost): lost.isEmpty ? nil : lost.joined(separator: ",")
        case .addKey: nil
        case .useKey(let id), .removeKey(let id), .revokeKey(let id): id
        case .setLogLevel(let level): level
        case .switchPolicy(let policy, _, _): policy
        case .rollout(let order): order.version
        }
    }
}
