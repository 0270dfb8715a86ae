package import URLs

/// The address of an HTTP server.
package struct HTTPEndpoint: Equatable, Sendable, CustomStringConvertible {
    /// The name or IP address; nil for a Unix socket.
    package private(set) var host: String?
    private(set) var port = 80
    private(set) var socketPath: String?
    package private(set) var isTLS = false
    /// Precedes the path of each request. It is empty, or begins with a slash and ends without one.
    package var pathPrefix = ""

    package static let forms = "http://HOST[:PORT], https://HOST[:PORT] or unix:///PATH"
    /// The size of `sun_path` without the terminating zero.
    private static let socketPathBytesMax = 107

    package init(host: String, port: Int, isTLS: Bool = false) {
        self.host = host
        self.port = port
        self.isTLS = isTLS
    }

    /// The server of a URL, without its path. Returns nil for a URL with another scheme or a user.
    package init?(serverOf url: URLParts) {
        guard ["http", "https"].contains(url.scheme), !url.hasUser, url.port != 0,
            url.host.allSatisfy({
                $0.isASCII && ($0.isLetter || $0.isNumber || "-._:".contains($0))
            })
        else { return nil }
        let isTLS = url.scheme == "https"
        self.init(host: url.host, port: url.port ?? (isTLS ? 443 : 80), isTLS: isTLS)
    }

    /// Returns nil for other schemes, and for a URL with a user, a query or a fragment.
    package init?(_ text: String) {
        guard text.utf8.allSatisfy({ (0x21...0x7e).contains($0) && !"?#".utf8.contains($0) })
        else { return nil }
        if text.hasPrefix("unix:///") {
            let path = text.dropFirst("unix://".count)
            guard (2...Self.socketPathBytesMax).contains(path.count) else { return nil }
            socketPath = String(path)
            return
        }
        guard let url = URLParts(text), let server = HTTPEndpoint(serverOf: url) else { return nil }
        self = server
        pathPrefix = url.path
        while pathPrefix.hasSuffix("/") { pathPrefix.removeLast() }
    }

    var scheme: String { isTLS ? "https" : "http" }

    /// The value of the `Host` header.
    var authority: String {
        URLParts.authority(host: host ?? "localhost", port: port == (isTLS ? 443 : 80) ? nil : port)
    }

    package var description: String {
        socketPath.map { "unix://\($0)" } ?? "\(scheme)://\(authority)\(pathPrefix)"
    }
}
