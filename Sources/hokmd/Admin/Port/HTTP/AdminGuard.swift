internal import AdminRoutes
internal import Gateway

/// Decides which requests the admin port accepts. It does no I/O.
///
/// The main danger for a port on loopback is the operator's own browser, because any web page can
/// make it send requests there. So the `Host` must be this port's own: after DNS rebinding, a page
/// still sends its own host name. A request that changes something must have a JSON body and must
/// not come from another page: an HTML form can't send JSON, and a script needs a CORS permission,
/// which this port never grants.
struct AdminGuard: Sendable {
    /// The host in the port's configuration.
    var host: String
    /// Empty if the port requires no token.
    var tokens: [AdminToken]
    /// See `AdminConfiguration.isLocked`.
    var isLocked = false
    /// These count only while `tokens` is empty.
    var issuedTokens: [AdminToken] = []

    enum Verdict {
        /// The operator is nil if the request is open to every client.
        case allowed(Operator?)
        /// The operator is set if the token is valid, but its role does not allow the request.
        case refused(AdminResponse, Operator? = nil)
    }

    func verdict(on request: AdminRequest, needing access: AdminRoute.Access, from peer: AdminPeer)
        -> Verdict
    {
        // Health probes send any `Host` or none, and the response reveals only the node's health.
        guard !request.isHealthCheck else { return .allowed(nil) }
        guard !isLocked else {
            let reason =
                "the scaler of this server requires a token, but its admin-token-file is not on "
                + "this machine: give the server one, or ask another node"
            return .refused(AdminResponse(403, error: "forbidden", reason: reason))
        }
        if let refusal = refusal(ofOrigin: request) { return .refused(refusal) }
        // The dashboard's page contains no data.
        guard request.path != "/" else { return .allowed(nil) }
        guard !tokens.isEmpty else {
            return verdictWithoutTokens(on: request, needing: access, from: peer)
        }
        guard let given = Self.bearer(request),
            let owner = AdminToken.owner(of: given, among: tokens)
        else {
            return .refused(
                AdminResponse(
                    401, error: "unauthorized", reason: "needs the admin port's token",
                    headers: ["WWW-Authenticate": "Bearer"]))
        }
        guard let lack = Self.lack(of: owner.role, for: access) else { return .allowed(owner) }
        let reason = "this token has the role \(owner.role); \(lack)"
        return .refused(AdminResponse(403, error: "forbidden", reason: reason), owner)
    }

    /// Other users of the machine may only look.
    private func verdictWithoutTokens(
        on request: AdminRequest, needing access: AdminRoute.Access, from peer: AdminPeer
    ) -> Verdict {
        let holder = Self.bearer(request).flatMap { AdminToken.owner(of: $0, among: issuedTokens) }
        // An issued token must not prolong itself.
        if peer.isPrivileged || holder != nil && request.path != IssueToken.route.path {
            return .allowed(Operator())
        }
        if access == .everyReader { return .allowed(Operator(role: .look)) }
        let reason = "only root and the node's user may do this; use sudo, or set admin-token-file"
        return .refused(AdminResponse(403, error: "forbidden", reason: reason))
    }

    /// Why the role does not allow the request; nil if it does.
    private static func lack(of role: Operator.Role, for access: AdminRoute.Access) -> String? {
        switch (role, access) {
        case (.operate, _), (.site, .site), (.look, .everyReader), (.look, .look): nil
        case (.look, .site): "this needs the role site or operate"
        case (.site, .everyReader), (.site, .look): "this needs the role look or operate"
        case (_, .operateOnly): "this needs the role operate"
        }
    }

    /// The response to a request that another web page may have caused; nil for any other request.
    private func refusal(ofOrigin request: AdminRequest) -> AdminResponse? {
        guard let host = request.header("host") else {
            return AdminResponse(
                400, error: "invalid", reason: "exactly one Host header is required")
        }
        // With a token, requests from other pages fail anyway, and a remote node can be reached
        // under many names.
        guard !tokens.isEmpty || isOurs(host) else {
            return AdminResponse(
                421, error: "misdirected", reason: "this port answers to its own address only")
        }
        guard !isFromAnotherPage(request, host: host) else {
            return AdminResponse(
                403, error: "forbidden", reason: "web pages of other origins may not use this port")
        }
        if request.method.changesState, !request.body.isEmpty, !hasJSON(request) {
            return AdminResponse(
                415, error: "invalid", reason: "a body must be application/json")
        }
        return nil
    }

    private func isOurs(_ authority: String) -> Bool {
        let name = Self.hostName(of: authority)
        return name == host.lowercased() || Loopback.includes(name)
    }

    /// Browsers send where a request comes from (W3C Fetch Metadata); other programs do not.
    private func isFromAnotherPage(_ request: AdminRequest, host: String) -> Bool {
        let sites = request.headers["sec-fetch-site"] ?? []
        if sites.contains(where: { $0 != "same-origin" && $0 != "none" }) {
            // Other pages may link to this port, because following a link changes nothing.
            let isLink = request.header("sec-fetch-mode") == "navigate"
            if !isLink || request.method.changesState { return true }
        }
        return (request.headers["origin"] ?? []).contains { text in
            guard let origin = WebOrigin(text) else { return true }
            return WebOrigin(origin.scheme, authority: host) != origin
        }
    }

    private func hasJSON(_ request: AdminRequest) -> Bool {
        guard let type = request.header("content-type") else { return false }
        let media = type.prefix { $0 != ";" }.filter { $0 != " " }
        return media.lowercased() == "application/json"
    }

    private static func bearer(_ request: AdminRequest) -> String? {
        guard let value = request.header("authorization") else { return nil }
        let parts = value.split(separator: " ", maxSplits: 1)
        guard parts.count == 2, parts[0].lowercased() == "bearer" else { return nil }
        return String(parts[1])
    }

    /// The host in lower case, without the port and without the brackets of an IPv6 address.
    static func hostName(of authority: String) -> String {
        let lower = authority.lowercased()
        if lower.hasPrefix("[") { return String(lower.dropFirst().prefix { $0 != "]" }) }
        return String(lower.prefix { $0 != ":" })
    }
}

/// Recognizes this machine's loopback names and addresses, which no other machine can reach.
package enum Loopback {
    package static func includes(_ host: String) -> Bool {
        let host = host.lowercased()
        if host == "localhost" || host == "::1" { return true }
        // An IPv4-mapped address, as an IPv6 socket reports it (RFC 4291, section 2.5.5.2).
        let mapped = "::ffff:"
        let ipv4 = host.dropFirst(host.hasPrefix(mapped) ? mapped.count : 0)
        let parts = ipv4.split(separator: ".", omittingEmptySubsequences: false)
        return parts.count == 4 && parts[0] == "127" && parts.allSatisfy { UInt8($0) != nil }
    }
}
