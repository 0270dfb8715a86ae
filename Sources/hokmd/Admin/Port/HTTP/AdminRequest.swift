internal import AdminRoutes
internal import Gateway
internal import NIOHTTP1
internal import URLs

/// An HTTP request in the form that the routes use.
struct AdminRequest: Equatable, Sendable {
    enum Method: Equatable, Sendable {
        case get, head, post, put, delete, options, other

        var changesState: Bool { self == .post || self == .put || self == .delete }

        /// Whether a request with this method goes to a route with that one.
        func selects(_ method: AdminRoute.Method) -> Bool {
            switch method {
            case .get: self == .get || self == .head
            case .post: self == .post
            case .put: self == .put
            case .delete: self == .delete
            }
        }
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

    /// The names of the first few query parameters that are not among these, or are repeats.
    func parameters(besides known: [String]) -> [String] {
        var unread = Set(known)
        return queryText.split(separator: "&").prefix(Self.examinedParametersMax).compactMap {
            let name = $0.prefix { $0 != "=" }
            guard unread.remove(String(name)) == nil else { return nil }
            return String(decoding: name.utf8.filter { (0x21...0x7E).contains($0) }, as: UTF8.self)
        }
    }

    /// Twice as many as any route reads.
    private static let examinedParametersMax = 12
}
