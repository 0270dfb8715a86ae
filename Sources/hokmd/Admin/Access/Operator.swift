internal import JSON

/// The person or program that sent a request to the admin port.
package struct Operator: Hashable, Sendable {
    package enum Role: String, Sendable {
        /// May read every report.
        case look
        /// May also carry out actions.
        case operate
    }

    /// The name of the operator's token; nil if the token has none, or the port requires no token.
    package var name: String?
    package var role = Role.operate

    /// The value of `operator` in the status.
    func json(hasTokens: Bool) -> JSONValue {
        [
            "name": name.map { .string($0) } ?? .null, "role": .string(role.rawValue),
            "tokens": .bool(hasTokens),
        ]
    }
}
