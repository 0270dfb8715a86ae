internal import Gateway
internal import Link
internal import NIOHTTP1
internal import PlayerProtocol
internal import URLs

/// An HTTP request in the form that the routes use.
struct AdminRequest: Equatable, Sendable {
    enum Method: Equatable, Sendable {
        case get, head, post, put, delete, options, other

        var changesState: Bool { self == .post || self == .put || self == .delete }
    }

    var method: Method
    /// Without the query.
    var path: String
    /// As sent, without the question mark.
    private var queryText: String
    /// Header fields by lower-case name, in the order in which they arrived.
    var headers: [String: [String]]
    var body: [UInt8]

    init(
        _ method: Method, _ target: String, headers: [String: [String]] = [:], body: [UInt8] = []
    ) {
        self.method = method
        let parts = target.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
        path = String(parts[0])
        queryText = parts.count > 1 ? String(parts[1]) : ""
        self.headers = headers
        self.body = body
    }

    init(_ head: HTTPRequestHead, body: [UInt8]) {
        let method: Method =
            switch head.method {
            case .GET: .get
            case .HEAD: .head
            case .POST: .post
            case .PUT: .put
            case .DELETE: .delete
            case .OPTIONS: .options
            default: .other
            }
        var headers: [String: [String]] = [:]
        for field in head.headers {
            headers[field.name.lowercased(), default: []].append(field.value)
        }
        self.init(method, head.uri, headers: headers, body: body)
    }

    /// Whether the request only checks this node's health, as load balancers and probes do. HAProxy
    /// sends `OPTIONS /` if its configuration names no path.
    var isHealthCheck: Bool {
        switch path {
        case "/healthz", "/readyz": method == .get || method == .head || method == .options
        case "/", "*": method == .options
        default: false
        }
    }

    /// Whether the path belongs to the API for sites.
    var isAboutMatches: Bool {
        path == AdminPath.matches.rawValue || path.hasPrefix(AdminPath.match.text(name: ""))
            || path == AdminPath.removeUser.rawValue || path == AdminPath.eraseUser.rawValue
    }

    var acceptsGzip: Bool { FileRequest.acceptsGzip(headers["accept-encoding"] ?? []) }

    /// The value of the header field; nil if the field is missing or repeated.
    func header(_ name: String) -> String? {
        guard let values = headers[name], values.count == 1 else { return nil }
        return values[0]
    }

    /// The value of a query parameter. By default a `+` stays what it is, because times contain it.
    func parameter(_ name: String, plusIsSpace: Bool = false) -> String? {
        let text = plusIsSpace ? String(queryText.map { $0 == "+" ? " " : $0 }) : queryText
        for pair in text.split(separator: "&") {
            let parts = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            if parts[0] == name { return parts.count > 1 ? PercentEncoding.decode(parts[1]) : "" }
        }
        return nil
    }

    /// The names of the first few query parameters that have no effect: unknown ones, and repeats.
    /// A route reads a parameter exactly if it refuses an overlong value, so this needs no list.
    var ignoredParameters: [String] {
        let overlong = String(repeating: "x", count: AdminLimits.parameterBytesMax + 1)
        var seen: Set<Substring> = []
        return queryText.split(separator: "&").prefix(Self.examinedParametersMax).compactMap {
            let name = $0.prefix { $0 != "=" }
            var probe = self
            probe.queryText = "\(name)=\(overlong)"
            let isRepeat = !seen.insert(name).inserted
            guard isRepeat || (try? AdminRoute(probe)) != nil else { return nil }
            return String(decoding: name.utf8.filter { (0x21...0x7E).contains($0) }, as: UTF8.self)
        }
    }

    /// Twice as many as any route reads.
    private static let examinedParametersMax = 12

    /// A query with these parameters of the request. Others are ignored, so that they do not make
    /// equal queries differ in the cache.
    func query(_ topic: NodeQuery.Topic, _ names: String...) throws(AdminRequestError) -> NodeQuery
    {
        var query = NodeQuery(topic)
        for name in names {
            guard let value = parameter(name), !value.isEmpty else { continue }
            guard value.utf8.count <= AdminLimits.parameterBytesMax else {
                throw .invalid("\(name) may have at most \(AdminLimits.parameterBytesMax) bytes")
            }
            query.parameters[name] = value
        }
        guard names.contains("range") else { return query }
        let ranges = topic == .nodeHistory ? ["live", "24h"] : ["live", "24h", "7d", "35d"]
        let range = query.parameters["range"] ?? "24h"
        guard ranges.contains(range) else {
            throw .invalid("range must be one of \(ranges.joined(separator: ", "))")
        }
        query.parameters["range"] = range
        return query
    }

    /// The query for a list of matches.
    func matchesQuery() throws(AdminRequestError) -> NodeQuery {
        var query = try query(.matches, "since", "limit", "cursor", "state")
        // Without this check, an unset variable would list the matches of all users. Forms write a space as `+`.
        if let user = parameter("user", plusIsSpace: true) {
            guard (1...SignedUser.textBytesMax).contains(user.utf8.count) else {
                throw .invalid("user must have 1 to \(SignedUser.textBytesMax) bytes")
            }
            query.parameters["user"] = user
        }
        // The empty text is the pool of the users whose tokens name none.
        if let pool = parameter("pool", plusIsSpace: true) {
            guard pool.utf8.count <= SignedUser.textBytesMax else {
                throw .invalid("pool may have at most \(SignedUser.textBytesMax) bytes")
            }
            query.parameters["pool"] = pool
        }
        switch query.parameters["state"] {
        case nil, "ended": query.parameters["state"] = nil
        case "running", "waiting", "playing":
            guard query.parameters["since"] == nil else {
                throw .invalid("since is only for ended matches")
            }
            query.topic = .runningMatches
        default: throw .invalid("state must be one of ended, running, waiting, playing")
        }
        return query
    }

    func roomsLimit() throws(AdminRequestError) -> Int {
        guard let text = parameter("limit") else { return AdminLimits.roomsMax }
        guard let limit = Int(text), (1...AdminLimits.roomsMax).contains(limit) else {
            throw .invalid("limit must be from 1 to \(AdminLimits.roomsMax)")
        }
        return limit
    }

    func forwards() throws(AdminRequestError) -> Bool {
        guard let forwards = Bool(parameter("forward") ?? "false") else {
            throw .invalid("forward must be true or false")
        }
        return forwards
    }
}

/// Why a request has no route.
enum AdminRequestError: Error, Equatable, Sendable {
    case notFound
    /// The path exists, but only for these methods.
    case method(String)
    case invalid(String)

    var response: AdminResponse {
        switch self {
        case .notFound: AdminResponse(404, error: "not_found", reason: "no such path")
        case .method(let methods):
            AdminResponse(
                405, error: "invalid", reason: "only \(methods)", headers: ["Allow": methods])
        case .invalid(let reason): AdminResponse(400, error: "invalid", reason: reason)
        }
    }
}
