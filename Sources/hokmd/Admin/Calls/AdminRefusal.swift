internal import Link
internal import YAML

/// Why a call was refused, in one line for people.
package struct AdminRefusal: Error, Equatable, Sendable {
    package enum Code: String, Equatable, Sendable {
        /// The request is malformed.
        case invalid
        /// The named node, key or room does not exist.
        case notFound = "not_found"
        /// The present state does not allow it.
        case conflict
        /// Temporarily impossible: there is no quorum, or the node is not ready.
        case unavailable
        /// No scaler runs in the cluster.
        case noScaler = "no_scaler"
        /// This mode or version does not support it.
        case unsupported
        /// The audit log can't be written, so no action is allowed.
        case unaudited
    }

    package var code: Code
    package var reason: String

    package init(_ code: Code, _ reason: String) {
        self.code = code
        self.reason = reason
    }

    package static func invalid(_ reason: String) -> Self { Self(.invalid, reason) }
    package static func conflict(_ reason: String) -> Self { Self(.conflict, reason) }
    package static func unavailable(_ reason: String) -> Self { Self(.unavailable, reason) }

    package static func noMember(_ name: String) -> Self {
        Self(.notFound, "there is no member \(quoted(name))")
    }

    init(_ failure: QueryFailure, of name: String) {
        switch failure {
        case .noRoute: self = .unavailable("\(name) is out of reach: no server has a link to it")
        case .busy: self = .unavailable("too many queries are under way")
        case .noAnswer: self = .unavailable("\(name) did not answer")
        }
    }
}
