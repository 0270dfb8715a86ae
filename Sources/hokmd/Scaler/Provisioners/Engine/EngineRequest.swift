internal import HTTPClient
internal import JSON
internal import URLs

/// An HTTP request to an engine.
struct EngineRequest: Sendable {
    var method: String
    /// Sent as it is: use `PercentEncoding` for its variable parts.
    var path: String
    var query: [(String, String)]
    var headers: [(String, String)]
    var body: [UInt8]
    /// Whether the request may be repeated although the engine may have carried it out.
    var isIdempotent: Bool
    /// Texts that must not appear in an error, besides the credentials in `headers`.
    var secrets: [String] = []
    var awsKey: HTTPClient.AWSKey?
    /// The request's name in errors.
    var label: String

    init(
        _ method: String, _ path: String, query: [(String, String)] = [],
        headers: [(String, String)] = [], json: JSONValue? = .none, isIdempotent: Bool? = nil
    ) {
        self.method = method
        self.path = path
        self.query = query
        self.headers = headers
        body = json?.bytes ?? []
        self.isIdempotent = isIdempotent ?? ["GET", "HEAD", "PUT", "DELETE"].contains(method)
        label = "\(method) \(path)"
    }

    /// Some engines quote the request in their error messages, credentials included.
    var allSecrets: [String] {
        let credentials = headers.filter { name, _ in
            name.lowercased().split(separator: "-").contains {
                ["authorization", "auth", "token"].contains($0)
            }
        }
        // The last word, because `Bearer` and the like precede the secret.
        return secrets + credentials.compactMap { $0.1.split(separator: " ").last.map(String.init) }
    }

    /// The path and the query.
    var target: String {
        let pairs = query.map { "\(PercentEncoding.encode($0.0))=\(PercentEncoding.encode($0.1))" }
        return pairs.isEmpty ? path : "\(path)?\(pairs.joined(separator: "&"))"
    }
}
