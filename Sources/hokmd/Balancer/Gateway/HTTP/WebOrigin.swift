internal import Core

/// The origin of a web page: scheme, host and port, in the normalised form that browsers compare
/// (WHATWG URL standard, sections 3.5 "Host parsing" and 4.7 "Origin").
public struct WebOrigin: Hashable, Sendable, CustomStringConvertible {
    public enum Scheme: String, CaseIterable, Sendable {
        case http, https

        var defaultPort: UInt16 { self == .http ? 80 : 443 }
    }

    public let scheme: Scheme
    /// The host in lower case. International names are in Punycode, and IPv6 addresses are in
    /// brackets.
    public let host: String
    public let port: UInt16

    /// Parses an origin such as `https://play.example`. Also accepts what people write in settings:
    /// upper case, the default port, a slash at the end.
    ///
    /// - Returns: `nil` for `null`, other schemes, and URLs with a path.
    public init?(_ text: some StringProtocol) {
        let parts = text.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
        guard parts.count == 2, let scheme = Scheme(rawValue: parts[0].lowercased()),
            parts[1].hasPrefix("//")
        else { return nil }
        let authority = parts[1].dropFirst(2)
        self.init(scheme, authority: authority.hasSuffix("/") ? authority.dropLast() : authority)
    }

    /// Parses the value of a `Host` header, for a page that was loaded with this scheme.
    public init?(_ scheme: Scheme, authority: some StringProtocol) {
        var name = String(authority)
        var digits = ""
        // A colon within brackets is part of an IPv6 address.
        if let colon = name.lastIndex(of: ":"), !name[colon...].contains("]") {
            digits = String(name[colon...].dropFirst())
            name = String(name[..<colon])
        }
        guard let host = Self.canonical(host: name),
            digits.utf8.allSatisfy({ (0x30...0x39).contains($0) }),
            let port = digits.isEmpty ? scheme.defaultPort : UInt16(digits)
        else { return nil }
        self.scheme = scheme
        self.host = host
        self.port = port
    }

    /// The origin as browsers write it, without the default port.
    public var description: String { "\(scheme)://\(authority)" }

    /// The host, followed by the port if that is not the scheme's default.
    var authority: String { port == scheme.defaultPort ? host : "\(host):\(port)" }

    private static func canonical(host: String) -> String? {
        if host.hasPrefix("["), host.hasSuffix("]") {
            let text = String(host.dropFirst().dropLast())
            guard text.contains(":"), let address = Address(host: text, port: 0) else { return nil }
            return address.isIPv4 ? "[::ffff:\(address.host)]" : "[\(address.host)]"
        }
        // DNS names have at most 253 characters. The check also limits the time spent in
        // `Punycode`.
        guard host.unicodeScalars.count <= 253 else { return nil }
        let name = host.lowercased()
        let labels = name.split(separator: ".", omittingEmptySubsequences: false)
        let ascii = labels.map(Punycode.label).joined(separator: ".")
        guard (1...253).contains(ascii.utf8.count), ascii.utf8.allSatisfy(isNameByte) else {
            return nil
        }
        return ascii
    }

    private static func isNameByte(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"),
            UInt8(ascii: "."), UInt8(ascii: "-"), UInt8(ascii: "_"):
            true
        default: false
        }
    }
}

/// Decides which web pages may open a player's connection (RFC 6455 section 10.2).
///
/// Programs other than browsers send no `Origin` header and are always allowed.
public struct OriginPolicy: Sendable {
    private let allowed: Set<WebOrigin>
    private let allowsAll: Bool

    /// - Parameter allowed: the allowed origins, in addition to the host that a request names; `*`
    ///   allows all.
    public init(allowed: [String] = []) {
        self.allowed = Set(allowed.compactMap { WebOrigin($0) })
        allowsAll = allowed.contains("*")
    }

    /// - Parameter hosts: the names under which the browser may have reached this server. The comparison uses the
    ///   scheme of the page's origin, because a proxy may have changed the request's scheme.
    func allows(origin: String, hosts: [String]) -> Bool {
        guard !allowsAll else { return true }
        guard let origin = WebOrigin(origin) else { return false }
        return allowed.contains(origin)
            || hosts.contains { WebOrigin(origin.scheme, authority: $0) == origin }
    }
}
