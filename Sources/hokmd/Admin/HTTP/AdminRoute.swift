internal import Link

/// The resource or action that a request addresses.
enum AdminRoute: Hashable, Sendable {
    case dashboard
    case metrics
    case health
    case readiness
    case status
    case members
    case rooms(limit: Int)
    case room(String)
    /// A query about one node, or about the cluster, that another node may have to answer.
    case query(NodeQuery, node: String? = nil)
    case scalingTrace
    case keys
    case logLevel
    /// `claimed` is the name that the client gave itself.
    case perform(AdminAction, claimed: String? = nil)

    /// Throws the error to respond with if no route matches.
    init(_ request: AdminRequest) throws(AdminRequestError) {
        if request.isHealthCheck {
            self = request.path == "/healthz" ? .health : .readiness
            return
        }
        let isPost = request.method == .post
        switch request.path {
        case "/": self = .dashboard
        case "/metrics": self = .metrics
        case "/healthz", "/readyz": throw .method("GET, HEAD, OPTIONS")
        case "/v1/status": self = .status
        case "/v1/members": self = .members
        case "/v1/rooms": self = .rooms(limit: try Self.limit(request))
        case "/v1/scaling": self = .query(try NodeQuery(.scaling, from: request))
        case "/v1/history": self = .query(try NodeQuery(.history, from: request))
        case "/v1/events": self = .query(try NodeQuery(.events, from: request))
        case "/v1/costs": self = .query(try NodeQuery(.costs, from: request))
        case "/v1/policies": self = .query(try NodeQuery(.policies, from: request))
        case "/v1/rollout": self = .query(NodeQuery(.rollout))
        case "/v1/scaling/trace": self = .scalingTrace
        case "/v1/keys": self = .keys
        case "/v1/log-level" where !isPost: self = .logLevel
        case let path where path.hasPrefix("/v1/rooms/"):
            self = .room(String(path.dropFirst("/v1/rooms/".count)))
        case let path where path.hasPrefix("/v1/nodes/"):
            let parts = path.split(separator: "/", omittingEmptySubsequences: false)
            guard parts.count == 5, parts[4] == "history" else { throw .notFound }
            self = .query(try NodeQuery(.nodeHistory, from: request), node: String(parts[3]))
        default:
            self = try Self.action(request)
            return
        }
        guard request.method == .get || request.method == .head else { throw .method("GET, HEAD") }
    }

    private static func action(_ request: AdminRequest) throws(AdminRequestError) -> AdminRoute {
        let verb = RolloutOrder.Verb.allCases.first { request.path == "/v1/rollout/\($0.rawValue)" }
        guard verb != nil || actionPaths.contains(request.path) else { throw .notFound }
        guard request.method == .post else { throw .method("POST") }
        let fields = try ActionFields(request.body)
        let action =
            if let verb { try rollout(verb, fields) } else { try action(at: request.path, fields) }
        return .perform(
            action,
            claimed: try fields.line("by", "a name", bytesMax: AdminLimits.nameBytesMax))
    }

    private static func action(
        at path: String, _ fields: ActionFields
    ) throws(AdminRequestError) -> AdminAction {
        switch path {
        case "/v1/drain": return .drain(node: try fields.optional("node"))
        case "/v1/announce":
            let bytesMax = AdminLimits.announcementBytesMax
            guard let text = try fields.line("text", "an announcement", bytesMax: bytesMax) else {
                throw .invalid("needs \"text\"")
            }
            return .announce(text)
        case "/v1/forget": return .forget(node: try fields.required("node"))
        case "/v1/recover":
            let names = try fields.line(
                "lost", "the list of names", bytesMax: AdminLimits.announcementBytesMax)
            return .recover(lost: names?.split(separator: ",").map(String.init) ?? [])
        case "/v1/log-level": return .setLogLevel(try fields.required("level"))
        case "/v1/policy/switch": return try policySwitch(fields)
        case "/v1/keys/add": return .addKey(try fields.required("key"))
        case "/v1/keys/use": return .useKey(id: try fields.required("id"))
        default:
            let id = try fields.required("id")
            return try fields.flag("now") ? .revokeKey(id: id) : .removeKey(id: id)
        }
    }

    private static let actionPaths: Set<String> = [
        "/v1/drain", "/v1/announce", "/v1/forget", "/v1/log-level", "/v1/policy/switch",
        "/v1/keys/add", "/v1/keys/use", "/v1/keys/remove", "/v1/recover",
    ]

    private static func policySwitch(_ fields: ActionFields) throws(AdminRequestError)
        -> AdminAction
    {
        // A misspelled key must not end a switch.
        guard fields.contains("policy") else {
            throw .invalid("needs \"policy\": a name, or null to go back to the file")
        }
        let bytesMax = AdminLimits.parameterBytesMax
        let policy = try fields.line("policy", "a policy's name", bytesMax: bytesMax)
        let until = try fields.line("until", "a time", bytesMax: bytesMax)
        guard policy != nil || until == nil else { throw .invalid("\"until\" needs a policy") }
        return .switchPolicy(policy, until: until)
    }

    private static func rollout(_ verb: RolloutOrder.Verb, _ fields: ActionFields)
        throws(AdminRequestError) -> AdminAction
    {
        let version = try fields.line("version", "a version", bytesMax: AdminLimits.versionBytesMax)
        let strategy = try fields.line(
            "strategy", "a strategy", bytesMax: AdminLimits.parameterBytesMax)
        guard verb != .start || version != nil else { throw .invalid("needs \"version\"") }
        // An undo must not seem to go back to a chosen version.
        guard verb == .start || version == nil && strategy == nil else {
            throw .invalid("only start takes \"version\" and \"strategy\"")
        }
        return .rollout(RolloutOrder(verb: verb, version: version, strategy: strategy))
    }

    private static func limit(_ request: AdminRequest) throws(AdminRequestError) -> Int {
        guard let text = request.parameter("limit") else { return AdminLimits.roomsMax }
        guard let limit = Int(text), (1...AdminLimits.roomsMax).contains(limit) else {
            throw .invalid("limit must be from 1 to \(AdminLimits.roomsMax)")
        }
        return limit
    }
}
