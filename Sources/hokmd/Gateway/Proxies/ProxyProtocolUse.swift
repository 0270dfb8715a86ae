/// Whether connections from trusted proxies begin with a PROXY protocol header.
public enum ProxyProtocolUse: String, CaseIterable, Sendable {
    /// The first bytes decide. Without a header, the client's address comes from `X-Forwarded-For`.
    /// The gateway can't tell a proxy's header from one that the proxy only forwards.
    case optional
    /// The proxies forward TCP, or HTTP with a PROXY protocol header. A connection without the
    /// header is refused.
    case required
    /// The proxies use HTTP and name the client in `X-Forwarded-For`. A PROXY protocol header is
    /// refused.
    case never
}

extension GatewayLimits {
    /// A warning for the operator if these settings may let clients choose their address.
    public var proxyWarning: String? {
        guard !proxies.isEmpty, proxyProtocol == .optional else { return nil }
        return "proxy-protocol is optional: behind a proxy that only forwards TCP, a client can "
            + "name any address; set it to required, or to never for an HTTP proxy"
    }
}
