internal import Gossip

/// Why an action was refused, in one line for people.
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
}

extension AdminRefusal {
    package init(_ failure: QueryFailure, of member: ClusterMember) {
        let name = member.name
        switch failure {
        case .noRoute:
            self.init(.unavailable, "\(name) is out of reach: no server has a link to it")
        case .busy: self.init(.unavailable, "too many queries are under way")
        case .noAnswer: self.init(.unavailable, "\(name) did not answer")
        }
    }
}

extension AdminRefusal.Code {
    init(_ refusal: NodeAnswer.Refusal) {
        switch refusal {
        case .invalid: self = .invalid
        case .notFound: self = .notFound
        case .conflict: self = .conflict
        case .unavailable: self = .unavailable
        case .unsupported: self = .unsupported
        }
    }
}
