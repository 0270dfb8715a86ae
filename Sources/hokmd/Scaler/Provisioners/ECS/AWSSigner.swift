internal import CSodium
internal import Core
internal import HTTPClient
internal import Policy

/// Signs requests with AWS Signature Version 4.
struct AWSSigner {
    let credentials: AWSCredentials
    let region: String
    let service: String

    private static let algorithm = "AWS4-HMAC-SHA256"

    /// Adds the time, the session token and a signature that covers the body and all headers.
    func sign(_ request: inout EngineRequest, for endpoint: HTTPEndpoint, at now: Moment) {
        precondition(request.query.isEmpty, "the JSON protocol of AWS has no queries")
        let time = Moment(seconds: now.seconds).text.filter { $0 != "-" && $0 != ":" }
        request.headers += [("Host", endpoint.authority), ("X-Amz-Date", time)]
        if let token = credentials.token { request.headers.append(("X-Amz-Security-Token", token)) }

        let headers = request.headers.map { ($0.0.lowercased(), $0.1) }.sorted { $0 < $1 }
        let names = headers.map(\.0).joined(separator: ";")
        let path = (endpoint.pathPrefix + request.path)
            .split(separator: "/", omittingEmptySubsequences: false)
            .map { EngineRequest.escape(String($0)) }.joined(separator: "/")
        let canonical = [
            request.method, path, "", headers.map { "\($0.0):\($0.1)\n" }.joined(), names,
            Self.digest(request.body),
        ].joined(separator: "\n")

        let scopeParts = [String(time.prefix(8)), region, service, "aws4_request"]
        let scope = scopeParts.joined(separator: "/")
        let text = [Self.algorithm, time, scope, Self.digest(Array(canonical.utf8))]
        var key = Array("AWS4\(credentials.secret)".utf8)
        for part in scopeParts + [text.joined(separator: "\n")] { Self.derive(&key, part) }
        let fields = "Credential=\(credentials.keyID)/\(scope), SignedHeaders=\(names)"
        request.headers.append(
            ("Authorization", "\(Self.algorithm) \(fields), Signature=\(key.hexText)"))
        request.secrets.append(credentials.secret)
    }

    /// SHA-256, as 64 hexadecimal digits.
    static func digest(_ bytes: [UInt8]) -> String {
        var hash = [UInt8](repeating: 0, count: crypto_hash_sha256_bytes())
        crypto_hash_sha256(&hash, bytes, UInt64(bytes.count))
        return hash.hexText
    }

    /// Replaces the key by the HMAC-SHA256 of the text under that key.
    private static func derive(_ key: inout [UInt8], _ text: String) {
        var state = crypto_auth_hmacsha256_state()
        crypto_auth_hmacsha256_init(&state, key, key.count)
        crypto_auth_hmacsha256_update(&state, text, UInt64(text.utf8.count))
        sodium_memzero(&key, key.count)
        key = [UInt8](repeating: 0, count: crypto_auth_hmacsha256_bytes())
        crypto_auth_hmacsha256_final(&state, &key)
    }
}
