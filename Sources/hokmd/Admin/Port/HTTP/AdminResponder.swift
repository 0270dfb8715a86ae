internal import AdminRoutes
internal import Calls
internal import JSON

/// Answers admin requests: checks access, finds the call, and has the source answer it. It handles
/// no sockets.
struct AdminResponder: Sendable {
    var configuration: AdminConfiguration
    /// Nil if the port requires no token.
    var tokens: CurrentTokens?
    var source: any AdminSource
    var router: AdminRouter
    var actions: AuditedActions
    let cache = ResponseCache()
    let issuedTokens = IssuedTokens()

    /// - Parameters:
    ///   - isFirst: whether this is the connection's first request.
    ///   - onAccess: called if the request has access to more than what is open to every client.
    func reply(
        to request: AdminRequest, from peer: AdminPeer, isFirst: Bool, onAccess: () -> Void
    ) -> AdminReply {
        let accessGuard = AdminGuard(
            host: configuration.host, tokens: tokens?.tokens ?? [],
            isLocked: configuration.isLocked, issuedTokens: issuedTokens.tokens(at: .now))
        let entries = router.entries(at: request.path)
        let entry = entries.first { request.method.selects($0.route.method) }
        let access = (entry ?? entries.first)?.route.access ?? .everyReader
        switch accessGuard.verdict(on: request, needing: access, from: peer) {
        case .refused(let response, let owner):
            let requester = Requester(address: peer.address, name: owner?.name)
            actions.refused(response.status, path: request.path, of: requester)
            return .ready(response)
        case .allowed where request.isHealthCheck:
            return healthCheck(request)
        case .allowed(let owner):
            let requester = Requester(address: peer.address, name: owner?.name)
            if request.path != "/" { onAccess() }
            if owner != nil, tokens != nil { actions.loggedIn(requester) }
            guard let entry else {
                return entries.isEmpty ? page(request) : .ready(.only(entries.map(\.route.method)))
            }
            let reply = reply(to: request, with: entry, for: requester, isFirst: isFirst)
            guard entry.route.showsOperator else { return reply }
            let json = (owner ?? Operator()).json(hasTokens: tokens != nil)
            return reply.map { $0.adding("operator", json) }
        }
    }

    private func healthCheck(_ request: AdminRequest) -> AdminReply {
        if let reason = configuration.unhealthyReason() {
            return .ready(AdminResponse(503, text: reason))
        }
        guard request.path != "/healthz" else { return .ready(AdminResponse(200, text: "ok")) }
        return .later {
            let reason = await source.notReadyReason()
            return AdminResponse(reason == nil ? 200 : 503, text: reason ?? "ready")
        }
    }

    /// Answers a request for one of the port's own pages, which are no calls.
    private func page(_ request: AdminRequest) -> AdminReply {
        let reply: AdminReply
        switch request.path {
        case "/healthz", "/readyz": return .ready(.only([.get], also: ["OPTIONS"]))
        case "/": reply = .ready(request.acceptsGzip ? Dashboard.compressed : Dashboard.plain)
        case "/metrics":
            let type = "text/plain; version=0.0.4; charset=utf-8"
            let nodes = request.parameter("nodes") ?? "all"
            guard nodes == "all" || nodes == "own" else {
                return .ready(AdminResponse(AdminRefusal(.invalid, "nodes must be all or own")))
            }
            reply = .later {
                AdminResponse(
                    200, contentType: type,
                    body: await source.metricsPage(asksOthers: nodes == "all"))
            }
        default: return .ready(AdminResponse(AdminRefusal(.notFound, "no such path")))
        }
        guard request.method.selects(.get) else { return .ready(.only([.get])) }
        return reply.map {
            $0.naming(ignored: request.parameters(besides: request.path == "/" ? [] : ["nodes"]))
        }
    }

    private func reply(
        to request: AdminRequest, with entry: AdminRouter.Entry, for requester: Requester,
        isFirst: Bool
    ) -> AdminReply {
        let parsed: AdminRouter.Parsed
        do { parsed = try AdminRouter.parse(request, as: entry.type) } catch {
            return .ready(AdminResponse(error))
        }
        let requester = Requester(
            address: requester.address, name: requester.name, claimed: parsed.claimed)
        let compute: @Sendable () async -> AdminResponse = {
            do throws(AdminRefusal) {
                let reply = try await answer(parsed.call, on: entry.route, for: requester)
                return AdminResponse(reply, on: entry.route)
            } catch {
                let response = AdminResponse(error)
                return entry.route.access == .site ? response.withRetryAfter : response
            }
        }
        let seconds: Int? =
            switch parsed.call.reuse {
            case .never: nil
            case .forDashboards: isFirst ? nil : 1
            case .always(let seconds): seconds
            }
        let reply = seconds.map {
            cache.reply(for: parsed.call.requestTarget, lifetime: .seconds($0), compute: compute)
        }
        return (reply ?? .later(compute)).map { $0.naming(ignored: parsed.ignored) }
    }

    private func answer(_ call: any RoutedCall, on route: AdminRoute, for requester: Requester)
        async throws(AdminRefusal) -> CallReply
    {
        guard let fields = call.auditFields.map({ $0 + requester.fields }) else {
            return try await source.answer(call, by: nil)
        }
        let reply = try await actions.perform(fields) { () throws(AdminRefusal) in
            if call is IssueToken { return try issueToken() }
            return try await source.answer(call, by: requester.name ?? requester.claimed)
        }
        if route.isInTimeline {
            await source.recordAction(Dictionary(fields.map { ($0.key, $0.value) }) { $1 })
            cache.removeAll()
        }
        return reply
    }

    private func issueToken() throws(AdminRefusal) -> CallReply {
        guard tokens == nil else {
            throw .conflict("this node has an admin-token-file: use your token in it")
        }
        return ActionReport(issuedTokens.issue(at: .now)).reply
    }
}
