/// The address of an HTTP server.
package struct HTTPEndpoint: Equatable, Sendable, CustomStringConvertible {
    enum Transport: Equatable {
        case unix(path: String)
        case tcp(host: String, port: Int)
    }

    let transport: Transport
    package let isTLS: Bool
    /// Precedes the path of each request. It is empty, or begins with a slash and ends without one.
    package let pathPrefix: String

    package static let forms = "http://HOST[:PORT], https://HOST[:PORT] or unix:///PATH"
    /// The size of `sun_path` without the terminating zero.
    private static let socketPathBytesMax = 107

    package init(host: String, port: Int, isTLS: Bool = false) {
        transport = .tcp(host: host, port: port)
        self.isTLS = isTLS
        pathPrefix = ""
    }

    /// Returns nil for other schemes, and for a URL with a user, a query or a fragment.
    package init?(_ url: String) {
        guard url.utf8.allSatisfy({ (0x21...0x7e).contains($0) && !"?#".utf8.contains($0) }),
            let scheme = ["unix://", "http://", "https://"].first(where: url.hasPrefix)
        else { return nil }
        let rest = url.dropFirst(scheme.count)
        isTLS = scheme == "https://"
        if scheme == "unix://" {
            guard rest.hasPrefix("/"), (2...Self.socketPathBytesMax).contains(rest.count) else {
                return nil
            }
            transport = .unix(path: String(rest))
            pathPrefix = ""
            return
        }
        let authority = rest.prefix { $0 != "/" }
        guard let tcp = Self.tcp(authority, defaultPort: isTLS ? 443 : 80) else { return nil }
        transport = tcp
        var path = rest.dropFirst(authority.count)
        while path.hasSuffix("/") { path.removeLast() }
        pathPrefix = String(path)
    }

    private static func tcp(_ authority: Substring, defaultPort: Int) -> Transport? {
        let host: Substring
        let rest: Substring
        if authority.hasPrefix("[") {
            host = authority.dropFirst().prefix { $0.isHexDigit || $0 == ":" || $0 == "." }
            guard host.contains(":"), authority[host.endIndex...].hasPrefix("]") else { return nil }
            rest = authority[host.endIndex...].dropFirst()
        } else {
            host = authority.prefix { $0.isLetter || $0.isNumber || "-._".contains($0) }
            rest = authority[host.endIndex...]
        }
        guard !host.isEmpty else { return nil }
        guard !rest.isEmpty else { return .tcp(host: String(host), port: defaultPort) }
        let digits = rest.dropFirst()
        guard rest.hasPrefix(":"), digits.allSatisfy(\.isNumber), let port = UInt16(digits),
            port > 0
        else { return nil }
        return .tcp(host: String(host), port: Int(port))
    }

    /// The name or IP address; nil for a Unix socket.
    package var host: String? {
        guard case .tcp(let host, _) = transport else { return nil }
        return host
    }

    /// The value of the `Host` header.
    package var authority: String {
        guard case .tcp(let host, let port) = transport else { return "localhost" }
        let name = host.contains(":") ? "[\(host)]" : host
        return port == (isTLS ? 443 : 80) ? name : "\(name):\(port)"
    }

    package var description: String {
        if case .unix(let path) = transport { return "unix://\(path)" }
        return "\(isTLS ? "https" : "http")://\(authority)\(pathPrefix)"
    }
}
