internal import AdminRoutes
package import NIOCore

/// Where and how the admin port listens.
package struct AdminConfiguration: Sendable {
    /// A host name, an IPv4 or an IPv6 address.
    package var host: String
    /// 0 selects a free port.
    package var port: Int
    package var tokenFile: String?
    /// Creates the TLS handlers of a connection, on its event loop; nil for no TLS.
    package var secure: Secure?
    /// A socket that listens on the address already. The server closes it.
    package var descriptor: CInt?
    /// Whether the port answers health checks only, because it lacks the tokens that it requires.
    package var isLocked = false
    /// Records actions if this node has no audit log of its own.
    package var remoteAudit: (any AuditSink)?
    /// Returns why this process needs a restart; nil if it works. It MUST NOT block.
    package var unhealthyReason: @Sendable () -> String? = { nil }
    var connectionsMax = AdminLimits.connectionsMax
    var requestTimeMax = AdminLimits.requestTimeMax

    package typealias Secure = @Sendable (any Channel) throws -> [any ChannelHandler]

    package init(
        host: String, port: Int, tokenFile: String? = nil, secure: Secure? = nil
    ) {
        self.host = host
        self.port = port
        self.tokenFile = tokenFile
        self.secure = secure
    }
}
