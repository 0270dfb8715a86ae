/// The node behind the admin port: provides its reports and carries out operators' actions.
///
/// Every function MUST return within seconds: the port stops waiting after
/// `AdminLimits.answerTimeMax`. Reports contain no card, token or key.
package protocol AdminSource: Sendable {
    /// Why this node is not ready to do its work; nil if it is ready.
    func notReadyReason() async -> String?
    func status() async -> StatusReport
    func members() async -> MembersReport
    /// The rooms in the order of their codes, at most `limit` of them.
    func rooms(limit: Int) async -> RoomsReport
    /// The room with this code, on any server of the cluster.
    func room(_ code: String) async -> RoomReport?
    func scaling() async -> ScalingReport
    /// The load that the scaler has recorded, one line a minute, as CSV; nil if this node runs no
    /// scaler.
    func scalingTrace() async -> String?
    func keys() async -> KeysReport
    func logLevel() async -> String
    /// Carries out an action and returns one line that describes what was done. An action that
    /// takes longer than a few seconds is only started; `status` shows its progress.
    func perform(_ action: AdminAction) async throws(AdminRefusal) -> String
}

/// An action that an operator can request.
package enum AdminAction: Equatable, Sendable {
    /// Moves a node's rooms and players to other nodes, so that it can be stopped. Nil means the
    /// node that receives the request.
    case drain(node: String?)
    /// Shows a line of text to every player in a room.
    case announce(String)
    /// Removes a failed member that will not return.
    case forget(node: String)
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

    /// The action's name in the audit log.
    package var name: String {
        switch self {
        case .drain: "drain"
        case .announce: "announce"
        case .forget: "forget"
        case .addKey: "keys add"
        case .useKey: "keys use"
        case .removeKey: "keys remove"
        case .revokeKey: "keys remove --now"
        case .setLogLevel: "log-level"
        }
    }

    /// What the action applies to, as the logs may show it; nil if there is nothing to add or it is
    /// secret.
    package var subject: String? {
        switch self {
        case .drain(let node): node
        case .announce(let text): text
        case .forget(let node): node
        case .addKey: nil
        case .useKey(let id), .removeKey(let id), .revokeKey(let id): id
        case .setLogLevel(let level): level
        }
    }
}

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
