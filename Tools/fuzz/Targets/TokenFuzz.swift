import CSodium
internal import Core
import Gateway
import PlayerProtocol

/// Uses the bytes as a key set, as a token, and as the header and the claims of a signed token.
enum TokenFuzz {
    private static let secret = Array("0123456789abcdef0123456789abcdef".utf8)
    private static let ownKeys = try? VerificationKeys(
        jwks: Array(#"{"kty":"oct","k":"\#(Base64URL.encode(secret))"}"#.utf8))

    static func verify(_ bytes: [UInt8]) {
        if let keys = try? VerificationKeys(jwks: bytes) { forge(with: bytes, for: keys) }
        if let keys = try? VerificationKeys(jwks: bytes, isPublished: true) {
            precondition(!keys.hasSecret, "a published secret was accepted")
        }
        guard let ownKeys else { preconditionFailure("a valid key was refused") }
        let text = String(decoding: bytes, as: UTF8.self)
        if holder(of: text, ownKeys) != nil {
            let message = text.split(separator: ".").dropLast().joined(separator: ".")
            precondition(text == signed(message), "a token without its signature was accepted")
        }
        let claims = Base64URL.encode(Array(#"{"sub":"u","exp":2e9}"#.utf8))
        _ = holder(of: signed("\(Base64URL.encode(bytes)).\(claims)"), ownKeys)
        guard
            let user = holder(of: signed("\(header("HS256")).\(Base64URL.encode(bytes))"), ownKeys)?
                .user
        else { return }
        let sizes = [user.id, user.pool, user.party].map { $0?.utf8.count ?? 0 }
        precondition(
            !user.id.isEmpty && sizes.allSatisfy { $0 <= SignedUser.textBytesMax },
            "a server would close the link that carries this user")
    }

    /// No key set may accept a part of its own text as a signature.
    private static func forge(with bytes: [UInt8], for keys: VerificationKeys) {
        let authenticator = Authenticator(mode: .required, keys: keys)
        for (algorithm, count) in [("HS256", 32), ("EdDSA", 64), ("ES256", 64), ("RS256", 256)] {
            let token = "\(header(algorithm)).e30.\(Base64URL.encode(Array(bytes.suffix(count))))"
            do throws(RefusedToken) {
                _ = try authenticator.verify(token, unixSeconds: 0)
            } catch {
                if [.signature, .algorithm, .unknownKey].contains(error.cause) { continue }
            }
            preconditionFailure("a forged signature was accepted")
        }
    }

    private static func holder(of token: String, _ keys: VerificationKeys) -> TokenHolder? {
        try? Authenticator(mode: .required, keys: keys).verify(token, unixSeconds: 1_800_000_000)
    }

    private static func header(_ algorithm: String) -> String {
        Base64URL.encode(Array(#"{"alg":"\#(algorithm)"}"#.utf8))
    }

    private static func signed(_ message: String) -> String {
        var mac = [UInt8](repeating: 0, count: 32)
        crypto_auth_hmacsha256(&mac, Array(message.utf8), UInt64(message.utf8.count), secret)
        return "\(message).\(Base64URL.encode(mac))"
    }
}
