internal import CSodium
internal import Core
package import JSON
internal import Platform

/// Signs the tokens of simulated users with HS256, as a site does.
package struct UserSigner: Sendable {
    package var issuer: String?
    package var audience: String?
    private let secret: [UInt8]
    private let header: String

    private static let lifetimeSeconds: Int64 = 3_600

    /// Takes the first secret for HS256 from a key set, or from a single key (RFC 7517). Nil if there is none.
    package init?(keys: JSONValue) {
        let key = (keys["keys"]?.array ?? [keys]).first {
            $0["kty"] == "oct" && [nil, "HS256"].contains($0["alg"]?.string)
        }
        guard let secret = key?["k"]?.string.flatMap(Base64.decodeAnyForm) else { return nil }
        var header: JSONValue = ["alg": "HS256"]
        header["kid"] = key?["kid"]
        self.secret = secret
        self.header = Base64URL.encode(header.bytes)
    }

    /// - Parameter pool: the claim `hokm`.
    package func token(of user: String, name: String, pool: JSONValue? = nil) -> String {
        let now = SystemClock.seconds
        var claims: JSONValue = [
            "sub": .string(user), "name": .string(name), "iat": .int(now),
            "exp": .int(now + Self.lifetimeSeconds),
        ]
        claims["hokm"] = pool
        claims["iss"] = issuer.map(JSONValue.string)
        claims["aud"] = audience.map(JSONValue.string)
        let content = "\(header).\(Base64URL.encode(claims.bytes))"
        var state = crypto_auth_hmacsha256_state()
        var code = [UInt8](repeating: 0, count: crypto_auth_hmacsha256_bytes())
        crypto_auth_hmacsha256_init(&state, secret, secret.count)
        crypto_auth_hmacsha256_update(&state, content, UInt64(content.utf8.count))
        crypto_auth_hmacsha256_final(&state, &code)
        return "\(content).\(Base64URL.encode(code))"
    }
}
