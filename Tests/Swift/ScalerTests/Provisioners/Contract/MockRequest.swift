import JSON

/// A request that a `MockServer` received.
struct MockRequest: Sendable {
    var method: String
    /// The path and the query, as they were sent.
    var target: String
    var headers: [(String, String)]
    var body: [UInt8] = []

    var path: String { Self.unescape(target.prefix { $0 != "?" }) }

    var query: [String: String] {
        var query: [String: String] = [:]
        for pair in target.drop(while: { $0 != "?" }).dropFirst().split(separator: "&") {
            let key = pair.prefix { $0 != "=" }
            query[Self.unescape(key)] = Self.unescape(pair.dropFirst(key.count + 1))
        }
        return query
    }

    /// The body; null if it is not JSON.
    var json: JSONValue { (try? JSONValue.parse(body, depthMax: 64)) ?? .null }

    func header(_ name: String) -> String? {
        headers.first { $0.0.lowercased() == name.lowercased() }?.1
    }

    private static func unescape(_ text: Substring) -> String {
        let parts = text.split(separator: "%", omittingEmptySubsequences: false)
        var bytes = Array(parts[0].utf8)
        for part in parts.dropFirst() {
            bytes.append(UInt8(part.prefix(2), radix: 16) ?? 0)
            bytes += part.dropFirst(2).utf8
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}
