internal import Game
public import Link
internal import NIOCore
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
    /// Returns the answer to the ACME challenge with this token; nil if there is none.
    public var challenges: @Sendable (_ token: String) async -> [UInt8]? = { _ in nil }
    package var replays: @Sendable (ReplayRequest) async -> ReplayRequest.Answer = { _ in .notFound
    }
    /// Set for the port `redirect`, which serves nothing else but challenges.
    var redirect: RedirectTarget?

    public static let subprotocol = "hokm.v1"
    /// How many proxies in a row may each name a host. Parsing an international name is slow.
    private static let proxiesMax = 8
    /// RFC 8555 section 8.3.
    private static let challengePath = "/.well-known/acme-challenge/"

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
        case refuse(HTTPResponse, Counter)
        /// Send the result of `response(toChallenge:)`.
        case challenge(token: String)
        /// Send the answer of `replays`.
        case replay(ReplayRequest)
    }

    /// A request of a load balancer or an engine.
    enum HealthCheck { case liveness, readiness }

    /// - Parameters:
    ///   - isFromProxy: whether a trusted proxy sent the request. Only then are `X-Forwarded-Host`
    ///     and `X-Forwarded-Proto` used.
    ///   - isSecured: whether the connection uses TLS.
    func answer(
        _ head: HTTPRequestHead, isFromProxy: Bool = false, isSecured: Bool = false
    ) -> Answer {
        let whole = Self.path(of: head.uri)
        if head.method == .GET, whole.hasPrefix(Self.challengePath) {
            return .challenge(token: String(whole.dropFirst(Self.challengePath.count)))
        }
        if let redirect { return .respond(redirect.response(to: head)) }
        let check = healthCheck(head)
        var hosts = head.headers["host"]
        // HAProxy's health check (`option httpchk`) sends `GET /readyz HTTP/1.1` without a `Host`
        // header.
        let mayLackHost = head.version.minor == 0 || check != nil
        guard hosts.count == 1 || hosts.isEmpty && mayLackHost else {
            return .refuse(
                HTTPResponse(.badRequest, text: "needs one Host", closes: true), .badRequests)
        }
        if let check {
            if let reason = unhealthyReason() {
                return .respond(HTTPResponse(.unavailable, text: reason, headers: Self.noStore))
            }
            return .respond(check == .liveness ? Self.health : readiness)
        }
        guard let path = belowBase(whole) else {
            return .respond(outsideBase(whole, target: head.uri))
        }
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
        case _ where path.hasPrefix(ReplayRequest.path):
            return ReplayRequest(head, path: path).map(Answer.replay) ?? .respond(Self.notFound)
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

    func response(toChallenge token: String) async -> HTTPResponse {
        guard let body = await challenges(token) else { return Self.notFound }
        let type = HTTPResponse.Header("Content-Type", "text/plain")
        return HTTPResponse(.ok, headers: [type] + Self.noStore, body: ByteBuffer(bytes: body))
    }

    /// The path without the base path; nil if it is outside.
    private func belowBase(_ path: String) -> String? {
        guard path.utf8.starts(with: "\(site.basePath)/".utf8) else { return nil }
        return String(Substring(path.utf8.dropFirst(site.basePath.utf8.count)))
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

    /// Health checks also work at the root, where engines and load balancers send them. `OPTIONS /` is what
    /// HAProxy sends if no path is configured.
    func healthCheck(_ head: HTTPRequestHead) -> HealthCheck? {
        let whole = Self.path(of: head.uri)
        return switch (belowBase(whole) ?? whole, head.method) {
        case ("/healthz", .GET), ("/healthz", .HEAD), ("/healthz", .OPTIONS): .liveness
        case ("/readyz", .GET), ("/readyz", .HEAD), ("/readyz", .OPTIONS): .readiness
        case ("/", .OPTIONS), ("*", .OPTIONS): .readiness
        default: nil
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
