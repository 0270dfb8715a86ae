internal import JSON
internal import Link

/// Answers admin requests: checks access, finds the route, and gets the data from the source. It
/// handles no sockets.
struct AdminResponder: Sendable {
    var configuration: AdminConfiguration
    /// Nil if the port requires no token.
    var tokens: CurrentTokens?
    var source: any AdminSource
    var cluster: any ClusterSource
    /// Returns the metrics in Prometheus' text format.
    var metrics: @Sendable () async -> [UInt8]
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
            host: configuration.host, tokens: tokens?.tokens(at: .now) ?? [],
            isLocked: configuration.isLocked, issuedTokens: issuedTokens.tokens(at: .now))
        switch accessGuard.verdict(on: request, from: peer) {
        case .refused(let response, let owner):
            let requester = Requester(address: peer.address, name: owner?.name)
            actions.refused(response.status, path: request.path, of: requester)
            return .ready(response)
        case .allowed(let owner):
            let requester = Requester(address: peer.address, name: owner?.name)
            if request.isHealthCheck {
                if let reason = configuration.unhealthyReason() {
                    return .ready(AdminResponse(503, text: reason))
                }
            } else if request.path != "/" {
                onAccess()
            }
            if owner != nil, tokens != nil { actions.loggedIn(requester) }
            do throws(AdminRequestError) {
                let route = try AdminRoute(request)
                let ignored = request.ignoredParameters
                let reply = reply(for: route, to: requester, isFirst: isFirst)
                    .map { $0.naming(ignored: ignored) }
                if request.isAboutMatches { return reply.map(\.withRetryAfter) }
                guard route == .report(.status) else { return reply }
                let json = (owner ?? Operator()).json(hasTokens: tokens != nil)
                return reply.map { $0.adding("operator", json) }
            } catch {
                return .ready(error.response)
            }
        }
    }

    private func reply(for route: AdminRoute, to requester: Requester, isFirst: Bool) -> AdminReply
    {
        let compute: @Sendable () async -> AdminResponse = { await answer(route, to: requester) }
        guard let lifetime = Self.cacheLifetime(of: route, isFirst: isFirst) else {
            return .later(compute)
        }
        return cache.reply(for: route, lifetime: lifetime, compute: compute)
    }

    /// How long a response is reused; nil if it is computed for this request alone.
    private static func cacheLifetime(of route: AdminRoute, isFirst: Bool) -> Duration? {
        switch route {
        // Commands and scripts connect for each request, and act on the present state. Dashboards
        // keep their connections.
        case .report(.status), .query(NodeQuery(.scaling), _), .query(NodeQuery(.rollout), _):
            isFirst ? nil : .seconds(1)
        // A site that reconciles must find a result that it has just received.
        case .query(let query, _) where query.isForStore || query.topic == .runningMatches: nil
        // The live figures get a new point every 5 seconds.
        case .query(let query, _): query.isLive ? .seconds(5) : .seconds(10)
        case .dashboard, .metrics, .health, .readiness, .scalingTrace, .report, .match, .perform:
            nil
        }
    }

    private func answer(_ route: AdminRoute, to requester: Requester) async -> AdminResponse {
        switch route {
        case .dashboard(let isCompressed):
            return isCompressed ? Dashboard.compressed : Dashboard.plain
        case .metrics:
            return AdminResponse(
                200, contentType: "text/plain; version=0.0.4; charset=utf-8", body: await metrics())
        case .health: return AdminResponse(200, text: "ok")
        case .readiness:
            guard let reason = await source.notReadyReason() else {
                return AdminResponse(200, text: "ready")
            }
            return AdminResponse(503, text: reason)
        case .report(let report): return await answer(report: report)
        case .query(let query, let node): return await answer(query, about: node)
        case .match(let match): return await match.response(from: cluster, actions, to: requester)
        case .scalingTrace:
            guard let trace = await source.scalingTrace() else {
                return AdminResponse(404, error: "not_found", reason: "this node runs no scaler")
            }
            return AdminResponse(
                200, contentType: "text/csv; charset=utf-8", body: Array(trace.utf8))
        case .perform(let action, let claimed):
            var requester = requester
            requester.claimed = claimed
            return await perform(action, for: requester)
        }
    }

    private func answer(report: AdminReport) async -> AdminResponse {
        do throws(AdminRefusal) {
            return AdminResponse(object: try await source.report(report).encodedJSON)
        } catch { return AdminResponse(error) }
    }

    private func answer(_ query: NodeQuery, about node: String?) async -> AdminResponse {
        do throws(AdminRefusal) {
            let answer = try await cluster.answer(query, about: node)
            return AdminResponse(object: answer.json).adding("answered_by", .string(answer.node))
        } catch {
            guard query.topic == .scaling, error.code != .invalid else {
                return AdminResponse(error)
            }
            return await answer(report: .scaling)
        }
    }

    private func perform(_ action: AdminAction, for requester: Requester) async -> AdminResponse {
        do throws(AdminRefusal) {
            let fields = action.fields + requester.fields
            let done = try await actions.perform(fields) { () throws(AdminRefusal) in
                guard action == .issueToken, tokens == nil else {
                    return try await source.perform(action, by: requester.name ?? requester.claimed)
                }
                return issuedTokens.issue(at: .now)
            }
            await cluster.recordAction(Dictionary(fields.map { ($0.key, $0.value) }) { $1 })
            cache.removeAll()
            return AdminResponse(report: ActionReport(done: done))
        } catch {
            return AdminResponse(error)
        }
    }
}
