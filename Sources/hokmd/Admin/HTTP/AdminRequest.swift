internal import NIOHTTP1

/// An HTTP request in the form that the routes use.
struct AdminRequest: Equatable, Sendable {
    enum Method: Equatable, Sendable {
        case get, head, post, options, other
    }

    var method: Method
    /// Without the query.
    var path: String
    /// As sent, without the question mark.
    var query: String
    /// Header fields by lower-case name, in the order in which they arrived.
    var headers: [String: [String]]
    var body: [UInt8]

    init(
        _ method: Method, _ target: String, headers: [String: [String]] = [:], body: [UInt8] = []
    ) {
        self.method = method
        let parts = target.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
        path = String(parts[0])
        query = parts.count > 1 ? String(parts[1]) : ""
        self.headers = headers
        self.body = body
    }

    init(_ head: HTTPRequestHead, body: [UInt8]) {
        let method: Method =
            switch head.method {
            case .GET: .get
            case .HEAD: .head
            case .POST: .post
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

    /// The value of the header field; nil if the field is missing or repeated.
    func header(_ name: String) -> String? {
        guard let values = headers[name], values.count == 1 else { return nil }
        return values[0]
    }

    /// The value of a query parameter. A `+` stays what it is, because times contain it.
    func parameter(_ name: String) -> String? {
        for pair in query.split(separator: "&") {
            let parts = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            if parts[0] == name { return parts.count > 1 ? Self.decoded(parts[1]) : "" }
        }
        return nil
    }

    /// Decodes percent encoding (RFC 3986 section 2.1). A `%` without two hex digits is kept.
    private static func decoded(_ text: Substring) -> String {
        var rest = text.utf8
        var bytes: [UInt8] = []
        while let byte = rest.popFirst() {
            let digits = rest.prefix(byte == UInt8(ascii: "%") ? 2 : 0)
                .compactMap { Character(Unicode.Scalar($0)).hexDigitValue }
            guard digits.count == 2 else {
                bytes.append(byte)
                continue
            }
            bytes.append(UInt8(digits[0] * 16 + digits[1]))
            rest.removeFirst(2)
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}
