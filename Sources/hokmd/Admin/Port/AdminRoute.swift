internal import Core
internal import Game
internal import Link

/// The paths of the admin port. This is their only list: the node and the commands both use it, and
/// the compiler leads from a new case to each switch that must handle it.
package enum AdminPath: String, CaseIterable, Sendable {
    case dashboard = "/"
    case metrics = "/metrics"
    case health = "/healthz"
    case readiness = "/readyz"
    case status = "/v1/status"
    case members = "/v1/members"
    case rooms = "/v1/rooms"
    case room = "/v1/rooms/*"
    case keys = "/v1/keys"
    case logLevel = "/v1/log-level"
    case scaling = "/v1/scaling"
    case scalingTrace = "/v1/scaling/trace"
    case history = "/v1/history"
    case nodeHistory = "/v1/nodes/*/history"
    case events = "/v1/events"
    case costs = "/v1/costs"
    case policies = "/v1/policies"
    case rollout = "/v1/rollout"
    case matches = "/v1/matches"
    case matchRecord = "/v1/matches/*/record"
    case match = "/v1/matches/*"
    case removeUser = "/v1/users/remove"
    case eraseUser = "/v1/users/erase"
    case webhooks = "/v1/webhooks"
    case backup = "/v1/backup"
    case drain = "/v1/drain"
    case announce = "/v1/announce"
    case forget = "/v1/forget"
    case leave = "/v1/leave"
    case recover = "/v1/recover"
    case invite = "/v1/invite"
    case token = "/v1/token"
    case addKey = "/v1/keys/add"
    case useKey = "/v1/keys/use"
    case removeKey = "/v1/keys/remove"
    case switchPolicy = "/v1/policy/switch"
    case startRollout = "/v1/rollout/start"
    case pauseRollout = "/v1/rollout/pause"
    case resumeRollout = "/v1/rollout/resume"
    case undoRollout = "/v1/rollout/undo"
    case testWebhook = "/v1/webhooks/test"
    case resendWebhook = "/v1/webhooks/resend"
    case giveUpWebhook = "/v1/webhooks/give-up"

    /// The path with this name in place of its `*`.
    package func text(name: String) -> String {
        rawValue.split(separator: "*", omittingEmptySubsequences: false).joined(separator: name)
    }

    /// What stands in place of the `*`, or "" if there is none; nil if the text is another path.
    fileprivate func name(in text: String) -> String? {
        let ends = rawValue.split(separator: "*", omittingEmptySubsequences: false)
        guard ends.count == 2 else { return text == rawValue ? "" : nil }
        let rest = text.dropFirst(ends[0].count)
        guard text.hasPrefix(ends[0]), rest.hasSuffix(ends[1]) else { return nil }
        let name = rest.dropLast(ends[1].count)
        return ends[1].isEmpty || !name.contains("/") ? String(name) : nil
    }
}

/// A report that the node makes from its own state.
package enum AdminReport: Hashable, Sendable {
    case status
    case members
    /// This node's rooms in the order of their codes, and with `forwards` those of the other servers too.
    case rooms(limit: Int, forwards: Bool = false)
    /// The room with this code. With `forwards`, its owner is asked for its state.
    case room(String, forwards: Bool = false)
    case keys
    case logLevel
    /// The summary that every node has from the load reports, for when no scaler answers.
    case scaling
}

/// An action that an operator can request.
package enum AdminAction: Hashable, Sendable {
    package enum RolloutVerb: String, Sendable {
        case start, pause, resume, undo
    }

    /// Moves a server's rooms to other servers, so that it can be stopped. Nil means the
    /// node that receives the request.
    case drain(node: String?)
    /// Shows a line of text to every player in a room.
    case announce(String)
    /// Removes a failed member that will not return.
    case forget(node: String)
    /// Hands this node's vote and data over for good, and then stops the node.
    case leave
    /// Continues a cluster without these voters, which were its majority.
    case recover(lost: [String])
    /// Goes on with a database that the store has refused.
    case recoverDatabase
    /// Issues an invitation for one new node. The answer is secret and never logged.
    case invite(expires: String?)
    /// Issues a token for the dashboard of a port without a token file. The answer is secret and never logged.
    case issueToken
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
    /// policy. `until` is an RFC 3339 time.
    case switchPolicy(String?, until: String? = nil)
    /// Only `start` has a version. Without a strategy it uses that of the policy file.
    case rollout(RolloutVerb, version: String? = nil, strategy: String? = nil)
    /// Sends a test event to the site.
    case testWebhook
    /// Sends stored events to the site again: those of one match, or those since an RFC 3339 time.
    case resendWebhook(id: String?, since: String?)
    /// Ends the delivery of one match's result, or of all events before an RFC 3339 time.
    case giveUpWebhook(id: String?, before: String?)
    /// Takes a user from all tables, and refuses the user's earlier tokens.
    case removeUser(String)
    /// Takes a user's ID and name out of the stored results and events.
    case eraseUser(String)

    /// The action's name in the audit log.
    package var name: String { entry.name }

    /// The action's fields in the audit log.
    var fields: [(key: String, value: String)] {
        [("action", name)] + entry.details.compactMap { key, value in value.map { (key, $0) } }
    }

    /// `subject` is what the action applies to. A secret must not be among the details.
    private var entry: (name: String, details: KeyValuePairs<String, String?>) {
        switch self {
        case .drain(let node): ("drain", ["subject": node])
        case .announce(let text): ("announce", ["subject": text])
        case .forget(let node): ("forget", ["subject": node])
        case .leave: ("leave", [:])
        case .recover(let lost):
            ("recover", ["subject": lost.isEmpty ? nil : lost.joined(separator: ",")])
        case .recoverDatabase: ("recover --database", [:])
        case .invite(let expires): ("invite", ["expires": expires])
        case .issueToken: ("token", [:])
        case .addKey: ("keys add", [:])
        case .useKey(let id): ("keys use", ["subject": id])
        case .removeKey(let id): ("keys remove", ["subject": id])
        case .revokeKey(let id): ("keys remove --now", ["subject": id])
        case .setLogLevel(let level): ("log-level", ["subject": level])
        case .switchPolicy(let policy, let until):
            ("policy switch", ["subject": policy, "until": until])
        case .rollout(let verb, let version, let strategy):
            ("rollout \(verb.rawValue)", ["subject": version, "strategy": strategy])
        case .testWebhook: ("webhooks test", [:])
        case .resendWebhook(let id, let since):
            ("webhooks resend", ["subject": id, "since": since])
        case .giveUpWebhook(let id, let before):
            ("webhooks give-up", ["subject": id, "before": before])
        case .removeUser(let user): ("users remove", ["subject": Self.hash(ofUser: user)])
        case .eraseUser(let user): ("users erase", ["subject": Self.hash(ofUser: user)])
        }
    }

    /// No erasure can change the audit log, so that must not have a user's ID.
    private static func hash(ofUser user: String) -> String {
        "blake2b:" + ShortHash.bytes(of: Array(user.utf8)).hexText
    }
}

/// What a request asks for, with its validated parameters.
enum AdminRoute: Hashable, Sendable {
    case dashboard(isCompressed: Bool)
    case metrics
    case health
    case readiness
    case scalingTrace
    case report(AdminReport)
    /// A query about one node, or about the cluster, that another node may have to answer.
    case query(NodeQuery, node: String? = nil)
    case match(MatchRoute)
    /// `claimed` is the name that the client gave itself.
    case perform(AdminAction, claimed: String? = nil)

    /// Throws the error to respond with if no route matches.
    init(_ request: AdminRequest) throws(AdminRequestError) {
        if request.isHealthCheck {
            self = request.path == AdminPath.health.rawValue ? .health : .readiness
            return
        }
        let matches = AdminPath.allCases.lazy.compactMap { path in
            path.name(in: request.path).map { (path, $0) }
        }
        guard let (path, name) = matches.first else { throw .notFound }
        self = try Self.route(to: path, name: name, request)
        if case .match = self { return }
        if case .perform(let action, _) = self {
            let fields = try ActionFields(request)
            let claimed = try fields.line("by", "a name", bytesMax: AdminLimits.nameBytesMax)
            self = .perform(action, claimed: claimed)
        } else if request.method != .get, request.method != .head {
            throw .method("GET, HEAD")
        }
    }

    private static func route(
        to path: AdminPath, name: String, _ request: AdminRequest
    ) throws(AdminRequestError) -> AdminRoute {
        func body() throws(AdminRequestError) -> ActionFields { try ActionFields(request) }
        switch path {
        case .dashboard: return .dashboard(isCompressed: request.acceptsGzip)
        case .metrics: return .metrics
        case .health, .readiness: throw .method("GET, HEAD, OPTIONS")
        case .status: return .report(.status)
        case .members: return .report(.members)
        case .rooms:
            return .report(
                .rooms(limit: try request.roomsLimit(), forwards: try request.forwards()))
        case .room: return .report(.room(name, forwards: try request.forwards()))
        case .keys: return .report(.keys)
        case .logLevel:
            guard request.method != .get, request.method != .head else { return .report(.logLevel) }
            guard request.method == .post else { throw .method("GET, HEAD, POST") }
            return .perform(.setLogLevel(try body().required("level")))
        case .scaling: return .query(try request.query(.scaling, "changes", "before", "limit"))
        case .scalingTrace: return .scalingTrace
        case .history: return .query(try request.query(.history, "range", "minutes", "before"))
        case .nodeHistory: return .query(try request.query(.nodeHistory, "range"), node: name)
        case .events: return .query(try request.query(.events, "range", "kind"))
        case .costs: return .query(try request.query(.costs, "days"))
        case .policies: return .query(NodeQuery(.policies))
        case .rollout: return .query(NodeQuery(.rollout))
        case .matches: return .query(try request.matchesQuery())
        case .matchRecord: return .match(try MatchRoute(request, name: name, wantsRecord: true))
        case .match: return .match(try MatchRoute(request, name: name))
        case .removeUser: return .perform(.removeUser(try body().user()))
        case .eraseUser: return .perform(.eraseUser(try body().user()))
        case .webhooks: return .query(NodeQuery(.webhooks))
        case .backup: return .query(try request.query(.backup, "cursor"))
        case .drain: return .perform(.drain(node: try body().optional("node")))
        case .announce: return .perform(.announce(try body().announcement()))
        case .forget: return .perform(.forget(node: try body().required("node")))
        case .leave: return .perform(.leave)
        case .recover: return .perform(try body().recovery())
        case .invite:
            return .perform(.invite(expires: try body().line("expires", "a time")))
        case .token: return .perform(.issueToken)
        case .addKey: return .perform(.addKey(try body().required("key")))
        case .useKey: return .perform(.useKey(id: try body().required("id")))
        case .removeKey:
            let id = try body().required("id")
            return .perform(try body().flag("now") ? .revokeKey(id: id) : .removeKey(id: id))
        case .switchPolicy: return .perform(try body().policySwitch())
        case .startRollout: return .perform(try body().rollout(.start))
        case .pauseRollout: return .perform(try body().rollout(.pause))
        case .resumeRollout: return .perform(try body().rollout(.resume))
        case .undoRollout: return .perform(try body().rollout(.undo))
        case .testWebhook: return .perform(.testWebhook)
        case .resendWebhook:
            let id = try body().line("id", "an ID")
            return .perform(.resendWebhook(id: id, since: try body().line("since", "a time")))
        case .giveUpWebhook:
            let id = try body().line("id", "an ID")
            return .perform(.giveUpWebhook(id: id, before: try body().line("before", "a time")))
        }
    }
}
