import CSodium
import FoundationEssentials
import JSON
import TestSupport
import Testing

@testable import Gateway

/// Keys and tokens that PyJWT made, and a signer for its HS256 key.
struct TokenFixture {
    static let now = 1_800_000_000
    static let secret = Array("0123456789abcdef0123456789abcdef".utf8)

    private let file: JSONValue

    init() throws {
        let path = Checkout.root + "/Tests/Fixtures/Tokens/pyjwt.json"
        file = try JSONValue.parse(Array(try Data(contentsOf: URL(filePath: path))))
    }

    func token(_ name: String) throws -> String { try #require(file["tokens"]?[name]?.string) }

    /// The key with this `kid`, with some members replaced.
    func key(_ id: String, _ changes: [String: JSONValue?] = [:]) throws -> JSONValue {
        var key = try #require(file["keys"]?.array?.first { $0["kid"]?.string == id })
        for (name, value) in changes { key[name] = value }
        return key
    }

    /// - Parameter keys: nil for the keys of all algorithms.
    func authenticator(
        _ keys: [JSONValue]? = nil, mode: AuthMode = .required, issuer: String? = nil,
        audience: String? = nil
    ) throws -> Authenticator {
        let set = keys.map { JSONValue.object([.init("keys", .array($0))]) } ?? file
        return Authenticator(
            mode: mode, keys: try VerificationKeys(jwks: set.bytes), issuer: issuer,
            audience: audience)
    }

    static func encoded(_ bytes: some Sequence<UInt8>) -> String {
        Data(bytes).base64EncodedString().replacing("+", with: "-").replacing("/", with: "_")
            .replacing("=", with: "")
    }

    static func signed(
        _ claims: String = #"{"sub":"u1","exp":2e9}"#, header: String = #"{"alg":"HS256"}"#,
        secret: [UInt8] = secret
    ) -> String {
        let message = "\(encoded(header.utf8)).\(encoded(claims.utf8))"
        var mac = [UInt8](repeating: 0, count: 32)
        crypto_auth_hmacsha256(&mac, Array(message.utf8), UInt64(message.utf8.count), secret)
        return "\(message).\(encoded(mac))"
    }
}

extension Authenticator {
    /// Nil if the token is valid at the fixture's time.
    func refusal(of token: String?) -> AuthRefusal? {
        do throws(RefusedToken) {
            _ = try admit(token, unixSeconds: TokenFixture.now)
            return nil
        } catch { return error.cause }
    }
}
