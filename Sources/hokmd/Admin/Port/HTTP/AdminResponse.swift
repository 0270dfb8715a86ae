internal import AdminRoutes
internal import Calls
internal import JSON
internal import NIOHTTP1

/// A complete HTTP response.
struct AdminResponse: Equatable, Sendable {
    var status: Int
    var contentType: String
    var headers: HTTPHeaders = [:]
    var body: [UInt8]

    init(_ status: Int, contentType: String, body: [UInt8], headers: HTTPHeaders = [:]) {
        self.status = status
        self.contentType = contentType
        self.body = body
        self.headers = headers
    }

    init(report: some Encodable) { self.init(object: report.encodedJSON) }

    /// A JSON object, with a line feed for people who use curl.
    init(_ status: Int = 200, object: [UInt8]) {
        self.init(status, contentType: "application/json", body: object + [UInt8(ascii: "\n")])
    }

    init(_ status: Int, text: String) {
        self.init(status, contentType: "text/plain; charset=utf-8", body: Array("\(text)\n".utf8))
    }

    init(_ status: Int, error: String, reason: String, headers: HTTPHeaders = [:]) {
        self.init(report: ErrorReport(error: error, reason: reason))
        self.status = status
        self.headers = headers
    }

    init(_ refusal: AdminRefusal) {
        let status =
            switch refusal.code {
            case .invalid: 400
            case .notFound: 404
            case .conflict: 409
            case .unsupported: 501
            case .unavailable, .noScaler, .unaudited: 503
            }
        self.init(status, error: refusal.code.rawValue, reason: refusal.reason)
    }

    init(_ reply: CallReply, on route: AdminRoute) {
        guard route.contentType == "application/json" else {
            self.init(200, contentType: route.contentType, body: reply.body)
            return
        }
        self.init(reply.isCreated ? 201 : 200, object: reply.body)
        if route.method == .get, let node = reply.node {
            self = adding("answered_by", .string(node))
        }
    }

    /// The response to a request whose path exists only for these methods.
    static func only(_ methods: [AdminRoute.Method], also others: [String] = []) -> AdminResponse {
        let names = methods.flatMap { $0 == .get ? ["GET", "HEAD"] : [$0.rawValue] }
        let list = (names + others).joined(separator: ", ")
        return AdminResponse(
            405, error: "invalid", reason: "only \(list)", headers: ["Allow": list])
    }

    /// The response, which tells a program when to repeat a request that may succeed later.
    var withRetryAfter: AdminResponse {
        var response = self
        if status == 503 { response.headers.add(name: "Retry-After", value: "1") }
        return response
    }

    /// A refusal would break the programs that send such parameters, for example to avoid a cache.
    func naming(ignored parameters: [String]) -> AdminResponse {
        guard !parameters.isEmpty else { return self }
        var response = self
        response.headers.add(name: "Ignored-Parameters", value: parameters.joined(separator: ", "))
        return response
    }

    /// The response with one more member in its JSON object, which is not parsed for this.
    func adding(_ key: String, _ value: JSONValue) -> AdminResponse {
        guard status == 200, let end = body.lastIndex(of: UInt8(ascii: "}")) else { return self }
        let member = JSONValue.object([.init(key, value)]).bytes.dropFirst().dropLast()
        let isEmpty = body[..<end].last == UInt8(ascii: "{")
        var response = self
        response.body.insert(contentsOf: (isEmpty ? [] : [UInt8(ascii: ",")]) + member, at: end)
        return response
    }
}

/// A response that is ready, or a function that returns it. A ready response is written without a
/// change of threads, which would cost more than all other work on the request.
enum AdminReply: Sendable {
    case ready(AdminResponse)
    case later(@Sendable () async -> AdminResponse)

    func map(_ change: @escaping @Sendable (AdminResponse) -> AdminResponse) -> AdminReply {
        switch self {
        case .ready(let response): .ready(change(response))
        case .later(let response): .later { change(await response()) }
        }
    }
}

/// The body of the response to a request that failed.
package struct ErrorReport: Codable, Sendable {
    package var error: String
    package var reason: String
}
