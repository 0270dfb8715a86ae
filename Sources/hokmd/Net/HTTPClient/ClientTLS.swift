internal import Core

/// How a client reaches a server with an `https` address, and how they authenticate each other.
package struct ClientTLS: Equatable, Sendable {
    /// A PEM file with the only trusted authorities; nil to trust the system's authorities.
    package var authorityFile: String?
    /// A PEM file with the client's certificate, for a server that asks for one.
    package var certificateFile: String?
    /// A PEM file with that certificate's key; nil if it is in `certificateFile`.
    package var keyFile: String?
    /// The name that the server's certificate must have; nil for the host of its address.
    package var serverName: String?
    /// Whether the variable `HTTPS_PROXY` applies.
    package var allowsProxy = true
    private(set) var verifies = true

    package init(
        authorityFile: String? = nil, certificateFile: String? = nil, keyFile: String? = nil,
        serverName: String? = nil
    ) {
        self.authorityFile = authorityFile
        self.certificateFile = certificateFile
        self.keyFile = keyFile
        self.serverName = serverName
    }

    /// Accepts any certificate, so a request may contain a secret only on loopback. It uses no proxy.
    package static var unverified: ClientTLS {
        var tls = ClientTLS()
        tls.verifies = false
        tls.allowsProxy = false
        return tls
    }

    /// A proxy could read a request without TLS, such as one for a cloud's credentials. At a loopback or
    /// link-local address, it would reach another server than this machine does.
    func mayUseProxy(for endpoint: HTTPEndpoint) -> Bool {
        guard allowsProxy, endpoint.isTLS, let host = endpoint.host else { return false }
        guard let address = Address(host: host, port: 0) else {
            return host.lowercased() != "localhost"
        }
        return !address.isLoopback && !address.isLinkLocal
    }
}
