internal import NIOHTTP1

/// The parts of a request that decide how a file is sent.
package struct FileRequest {
    /// The names under which the browser may have reached this server.
    let hosts: [String]
    /// The origin in the browser's address bar, or `nil` if the request has no valid host.
    let origin: WebOrigin?
    /// The value of `v` in the query.
    let version: Substring?
    let acceptsGzip: Bool
    private let cachedTags: [Substring]

    /// - Parameter hosts: the `Host` header, followed by a trusted proxy's `X-Forwarded-Host`.
    init(_ head: HTTPRequestHead, hosts: [String], isFromProxy: Bool, isSecured: Bool) {
        self.hosts = hosts
        // A proxy that does not send the scheme is assumed to end TLS, as all our examples do.
        let forwarded = head.headers[canonicalForm: "x-forwarded-proto"].first
        let isHTTPS = isFromProxy ? forwarded != "http" : isSecured
        origin = (hosts.dropFirst().first ?? hosts.first).flatMap {
            WebOrigin(isHTTPS ? .https : .http, authority: $0)
        }
        version = Routes.parameter("v", in: head.uri)
        acceptsGzip = Self.acceptsGzip(head.headers["accept-encoding"])
        cachedTags = head.headers[canonicalForm: "if-none-match"]
    }

    /// Whether the client has the representation with this entity tag.
    func hasCached(_ tag: String) -> Bool {
        cachedTags.contains { $0 == "*" || $0 == tag || $0 == "W/" + tag }
    }

    /// Reads the values of `Accept-Encoding`, where the weight 0 means "not acceptable" (RFC 9110
    /// section 12.5.3).
    package static func acceptsGzip(_ values: [String]) -> Bool {
        let codings = values.flatMap { $0.split(separator: ",") }
        let offers = codings.map { $0.lowercased().split { $0 == ";" || $0.isWhitespace } }
        let offer = offers.first { $0.first == "gzip" } ?? offers.first { $0.first == "*" }
        guard let offer else { return false }
        return !offer.contains { $0.hasPrefix("q=") && Double($0.dropFirst(2)) == 0 }
    }
}
