internal import CCurl

/// An absolute URL with a host, as libcurl splits it.
package struct URLParts: Sendable {
    /// In lower case.
    package let scheme: String
    /// An IPv6 address is without its brackets.
    package let host: String
    package let port: Int?
    /// Whether a user or a password precedes the host.
    package let hasUser: Bool
    /// As it was written, or a slash if the URL has no path.
    package let path: String
    /// The path and the query.
    package let target: String

    package init?(_ text: String) {
        guard text.utf8.allSatisfy({ $0 > 0x20 }), let url = curl_url() else { return nil }
        defer { curl_url_cleanup(url) }
        func part(_ which: CURLUPart) -> String? {
            var value: UnsafeMutablePointer<CChar>?
            curl_url_get(url, which, &value, 0)
            defer { curl_free(value) }
            return value.map { String(cString: $0) }
        }
        let flags = UInt32(CURLU_NON_SUPPORT_SCHEME | CURLU_PATH_AS_IS)
        guard curl_url_set(url, CURLUPART_URL, text, flags) == CURLUE_OK,
            let scheme = part(CURLUPART_SCHEME), let name = part(CURLUPART_HOST),
            // libcurl also accepts one slash or three before the host.
            text.drop(while: { $0 != "/" }).prefix(while: { $0 == "/" }) == "//"
        else { return nil }
        self.scheme = scheme.lowercased()
        host = name.filter { !"[]".contains($0) } + (part(CURLUPART_ZONEID).map { "%\($0)" } ?? "")
        port = part(CURLUPART_PORT).flatMap { Int($0) }
        hasUser = part(CURLUPART_USER) != nil || part(CURLUPART_PASSWORD) != nil
        path = part(CURLUPART_PATH) ?? "/"
        target = path + (part(CURLUPART_QUERY).map { "?\($0)" } ?? "")
    }

    /// The host, and the port if the URL has one.
    package var authority: String { Self.authority(host: host, port: port) }

    /// A host and a port as a URL has them.
    package static func authority(host: String, port: Int?) -> String {
        (host.contains(":") ? "[\(host)]" : host) + (port.map { ":\($0)" } ?? "")
    }
}
