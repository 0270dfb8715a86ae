internal import Game
public import Link
internal import NIOHTTP1

/// Maps the requests of the player port to responses.
public struct Routes: Sendable {
    public var site: WebSite
    public var origins: OriginPolicy
    /// Whether `/v1/echo` is available.
    public var echo: Bool
    /// Returns why this node cannot serve players, or `nil` if it can. Called on an event loop, so
    /// it MUST NOT block.
    public var notReadyReason: @Sendable () -> String?
    /// Returns why this process needs a restart, or `nil` if it works. It MUST NOT block either.
    public var unhealthyReason: @Sendable () -> String? = { nil }
    /// Returns the recent load report of each server, for `/v1/lobby`. It MUST NOT block either.
    public var loads: @Sendable () -> [NodeReport.Load] = { [] }

    public static let subprotocol = "hokm.v1"
    /// How many proxies in a row may each name a host. Parsing an international name is slow.
    private static let proxiesMax = 8

    /// - Parameter files: the files by path; `/` is the page.
    public init(
        files: [String: WebFile] = [:], origins: OriginPolicy = OriginPolicy(), echo: Bool = false,
        notReadyReason: @escaping @Sendable () -> String? = { nil }
    ) {
        site = WebSite(files: files)
        self.origins = origins
        self.echo = echo
        self.notReadyReason = notReadyReason
    }

    enum Service: Equatable {
        case play
        /// Returns the client's messages: from this gateway, or from the server that owns the given
        /// room code.
        case echo(RoomCode?)
    }

    enum Answer: Equatable {
        case respond(HTTPResponse)
        /// Send this 101 response and switch to WebSocket.
        case upgrade(Service, HTTPResponse)
        /// A refused upgrade. It is a case of its own because it is counted.
        case refuse(HTTPResponse, GatewayCounters.Event)
    }

    /// - Parameters:
    ///   - isFromProxy: whether a trusted proxy sent the request. Only then are `X-Forwarded-Host`
    ///     and `X-Forwarded-Proto` used.
    ///   - isSecured: whether the connection uses TLS.
    func answer(
        _ head: HTTPRequestHead, isFromProxy: Bool = false, isSecured: Bool = false
    ) -> Answer {
        let whole = Self.path(of: head.uri)
        let isBelowBase = whole.utf8.starts(with: "\(site.basePath)/".utf8)
        // Health checks also work at the root, where engines and load balancers send them.
        let path =
            isBelowBase ? String(Substring(whole.utf8.dropFirst(site.basePath.utf8.count))) : whole
        var hosts = head.headers["host"]
        // HAProxy's health check (`option httpchk`) sends `GET /readyz HTTP/1.1` without a `Host`
        // header.
        let mayLackHost = head.version.minor == 0 || Self.isHealthCheck(path, head.method)
        guard hosts.count == 1 || hosts.isEmpty && mayLackHost else {
            return .refuse(
                HTTPResponse(.badRequest, text: "needs one Host", closes: true), .badRequests)
        }
        if Self.isHealthCheck(path, head.method) {
            if let reason = unhealthyReason() {
                return .respond(HTTPResponse(.unavailable, text: reason, headers: Self.noStore))
            }
            return .respond(path == "/healthz" ? Self.health : readiness)
        }
        guard isBelowBase else { return .respond(outsideBase(whole, target: head.uri)) }
        if isFromProxy {
            hosts += head.headers[canonicalForm: "x-forwarded-host"].prefix(Self.proxiesMax).map(
                String.init)
        }
        switch path {
        case "/v1/play": return upgrade(head, to: .play, hosts: hosts)
        case "/v1/echo" where echo:
            guard let text = Self.parameter("room", in: head.uri) else {
                return upgrade(head, to: .echo(nil), hosts: hosts)
            }
            guard let room = RoomCode(text) else {
                let response = HTTPResponse(.badRequest, text: "bad room", closes: true)
                return .refuse(response, .refusedUpgrade)
            }
            return upgrade(head, to: .echo(room), hosts: hosts)
        case "/v1/lobby" where head.method == .GET || head.method == .HEAD:
            return .respond(LobbyReport.response(from: loads()))
        case "/v1/lobby": return .respond(Self.methodNotAllowed("GET, HEAD"))
        case "/healthz", "/readyz":
            return .respond(Self.methodNotAllowed("GET, HEAD, OPTIONS"))
        default: break
        }
        guard let file = site.all[path] else { return .respond(Self.notFound) }
        guard head.method == .GET || head.method == .HEAD else {
            return .respond(Self.methodNotAllowed("GET, HEAD"))
        }
        let request = FileRequest(
            head, hosts: hosts, isFromProxy: isFromProxy, isSecured: isSecured)
        return .respond(file.response(to: request))
    }

    /// The page finds its socket and its files by relative URLs, so its path must end in a slash.
    private func outsideBase(_ path: String, target: String) -> HTTPResponse {
        guard path == site.basePath else { return Self.notFound }
        let location = "\(path)/\(Substring(target.utf8.drop { $0 != Self.queryMark }))"
        return HTTPResponse(
            .permanentRedirect, headers: [HTTPResponse.Header("Location", location)])
    }

    private func upgrade(
        _ head: HTTPRequestHead, to service: Service, hosts: [String]
    ) -> Answer {
        guard head.method == .GET else { return .respond(Self.methodNotAllowed("GET")) }
        let origins = head.headers["origin"]
        guard origins.allSatisfy({ self.origins.allows(origin: $0, hosts: hosts) }) else {
            return .refuse(
                HTTPResponse(
                    .forbidden, text: "pages of this origin may not connect; see allow-origin",
                    closes: true), .refusedOrigin)
        }
        let request: UpgradeRequest
        do throws(UpgradeRequest.Refusal) {
            request = try UpgradeRequest(head)
        } catch {
            return .refuse(Self.response(to: error), .refusedUpgrade)
        }
        var headers = [
            HTTPResponse.Header("Upgrade", "websocket"),
            HTTPResponse.Header("Sec-WebSocket-Accept", request.accept),
        ]
        if service == .play, !request.subprotocols.isEmpty {
            guard request.subprotocols.contains(Self.subprotocol) else {
                let refusal = UpgradeRequest.Refusal.malformed(
                    "the subprotocol must be \(Self.subprotocol)")
                return .refuse(Self.response(to: refusal), .refusedUpgrade)
            }
            headers.append(HTTPResponse.Header("Sec-WebSocket-Protocol", Self.subprotocol))
        }
        return .upgrade(service, HTTPResponse(.switchingProtocols, headers: headers))
    }

    private static func response(to refusal: UpgradeRequest.Refusal) -> HTTPResponse {
        switch refusal {
        case .malformed(let reason):
            return HTTPResponse(.badRequest, text: reason, closes: true)
        case .notWebSocket, .version:
            return HTTPResponse(
                .upgradeRequired, text: "WebSocket version 13 is required",
                headers: [
                    HTTPResponse.Header("Upgrade", "websocket"),
                    HTTPResponse.Header("Sec-WebSocket-Version", "13"),
                ], closes: true)
        }
    }

    private static func methodNotAllowed(_ methods: String) -> HTTPResponse {
        HTTPResponse(
            .methodNotAllowed, text: "only \(methods)",
            headers: [HTTPResponse.Header("Allow", methods)])
    }

    /// Whether the request may be the health check of a load balancer. `OPTIONS /` is what HAProxy
    /// sends if no path is configured.
    private static func isHealthCheck(_ path: String, _ method: HTTPMethod) -> Bool {
        switch path {
        case "/healthz", "/readyz": method == .GET || method == .HEAD || method == .OPTIONS
        case "/", "*": method == .OPTIONS
        default: false
        }
    }

    private static let noStore = [HTTPResponse.Header("Cache-Control", "no-store")]
    private static let notFound = HTTPResponse(.notFound, text: "not found")
    private static let health = HTTPResponse(.ok, text: "ok", headers: noStore)

    private var readiness: HTTPResponse {
        guard let reason = notReadyReason() else {
            return HTTPResponse(.ok, text: "ready", headers: Self.noStore)
        }
        return HTTPResponse(.unavailable, text: reason, headers: Self.noStore)
    }

    /// Returns the path of a request target, without the query. A request to a proxy also has a
    /// scheme and an authority, which are removed (RFC 9112 section 3.2.2).
    static func path(of target: String) -> String {
        var rest = target.utf8[...]
        let slash = UInt8(ascii: "/")
        if rest.first != slash,
            let scheme = ["http://", "https://"].first(where: { target.lowercased().hasPrefix($0) })
        {
            rest = rest.dropFirst(scheme.count).drop { $0 != slash && $0 != queryMark }
        }
        let path = rest.prefix { $0 != queryMark && $0 != fragmentMark }
        return path.isEmpty ? "/" : String(Substring(path))
    }

    /// Returns the value of a parameter in the query, or `nil` if there is none.
    static func parameter(_ name: String, in target: String) -> Substring? {
        let start = (name + "=").utf8
        let query = target.utf8.drop { $0 != queryMark }.dropFirst().prefix { $0 != fragmentMark }
        return query.split(separator: UInt8(ascii: "&")).first { $0.starts(with: start) }
            .map { Substring($0.dropFirst(start.count)) }
    }

    private static let queryMark = UInt8(ascii: "?")
    private static let fragmentMark = UInt8(ascii: "#")
}
